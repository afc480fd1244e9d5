import { whyUnsupported } from '../../stack/provider-support.ts';
import { HostError, InfrastructureError, messageOf, TimeoutError, ignoring } from '../../util/errors.ts';
import type { Fault, FaultContext } from '../../fault.ts';
import type { Progress } from '../../util/progress.ts';
import type { Lab, Provider } from '../../provider.ts';
import { pause, waitFor } from '../../util/time/wait.ts';

export interface ManualFaultOptions {
  /** Heals the fault after this time; without it, the fault stays. */
  holdMs?: number | undefined;
  progress: Progress;
  signal: AbortSignal;
}

/**
 * Injects a fault outside a scenario. Heals it again if its effect cannot be confirmed, or if the command is
 * interrupted.
 * @returns sentences that describe the proof that the fault took effect
 * @throws TimeoutError if there is no proof
 */
export async function injectManually(
  lab: Lab,
  fault: Fault,
  node: string,
  { holdMs, progress, signal }: ManualFaultOptions,
): Promise<string[]> {
  const context: FaultContext = {
    lab,
    node,
    consoleFromByte: await lab.consoleBytes(node),
    signal,
    tell: (_kind, text) => {
      progress.note(text);
    },
  };
  const what = `${fault.title} on ${node}`;
  const heal = async (): Promise<void> => {
    const uninterrupted = { ...context, signal: new AbortController().signal };
    await progress.step(`heal ${what}`, async () => {
      await fault.heal(uninterrupted);
      await fault.healed(uninterrupted);
    });
  };
  await waitForFirstFrame(lab, node, signal);
  let proof: string[];
  try {
    proof = await progress.step(`inject ${what}`, async () => {
      await fault.inject(context);
      return (await fault.proven(context)).proof;
    });
    if (holdMs === undefined) return proof;
    await progress.step(`wait ${(holdMs / 1000).toFixed(0)} s`, () => pause(holdMs, signal));
  } catch (error) {
    await heal().catch((second: unknown) => {
      throw new InfrastructureError(`${messageOf(error)}; then: ${messageOf(second)}`, 'run lab heal', error);
    });
    throw error;
  }
  await heal();
  return proof;
}

/**
 * Waits until the guests have captured a frame from the node; capturing starts on first use. Several faults
 * are proven by a node going silent, so it must be seen sending first. A timeout is ignored, because the node
 * may already be down.
 */
async function waitForFirstFrame({ network }: Lab, node: string, signal: AbortSignal): Promise<void> {
  if (network.observer !== 'guests') return;
  await waitFor(
    `network traffic from ${node}`,
    async () =>
      (await network.lastFrameFromMs(node)) === null
        ? { done: false, state: 'none yet' }
        : { done: true, value: undefined },
    { timeoutMs: 10_000, signal },
  ).catch(ignoring(TimeoutError));
}

/** @throws HostError if the provider does not support what the fault needs */
export function ensureSupported(provider: Pick<Provider, 'name' | 'capabilities'>, fault: Fault): void {
  const reason = whyUnsupported(provider, fault.needs);
  if (reason !== undefined)
    throw new HostError(
      `${reason}, which ${fault.name} needs`,
      'lab list providers shows what each one supports',
    );
}
