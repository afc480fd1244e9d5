import { bootTimeoutMs, type Fault, type FaultContext, type FaultTimeLimits } from '../../fault.ts';
import { labClock } from '../../util/time/lab-clock.ts';
import { waitFor } from '../../util/time/wait.ts';
import { defaultSilenceMs, untilOutput, untilNoAnswer } from './node-polling.ts';
import { untilDown } from './until-down.ts';

/** A fault that takes a node down. It is healed once the node is powered on and has booted. */
export interface PowerFault extends Pick<Fault, 'name' | 'title' | 'effects' | 'inject'> {
  /** Waits for evidence other than the node's silence on the network, and returns a sentence about it. */
  evidence: (context: FaultContext, withinMs: number) => Promise<string>;
  /**
   * How long the node must be silent (default: 1.5 s). Use 0 if it reboots at once, because it may be back
   * within that time.
   */
  silentForMs?: number;
}

export type ProofTimeLimit = Pick<FaultTimeLimits, 'provenWithinMs'>;

export function powerFault(
  { name, title, effects = {}, inject, evidence, silentForMs = defaultSilenceMs }: PowerFault,
  { provenWithinMs = 30_000 }: ProofTimeLimit = {},
): Fault {
  /** When the fault was last injected, for each node. */
  const injectedAtMs = new Map<string, number>();
  return {
    name,
    title,
    effects,
    needs: ['power'],

    inject: async (context) => {
      injectedAtMs.set(context.node, labClock.nowMs());
      await inject(context);
    },

    proven: async (context) => {
      const seen = await evidence(context, provenWithinMs);
      if (context.lab.network.observer === 'none') return { proof: [seen] };
      const injectedMs = injectedAtMs.get(context.node) ?? Infinity;
      const { lastMs, sentence } = await untilDown(context, {
        injectedMs,
        silentForMs,
        timeoutMs: provenWithinMs,
      });
      const proof = silentForMs === 0 ? [seen] : [seen, sentence];
      return lastMs === undefined ? { proof } : { proof, lostMs: lastMs };
    },

    // Only power on a machine that is off, because powering on a running machine would reset it.
    heal: async ({ lab, node }) => {
      if ((await lab.powerState(node)) === 'off') await lab.power(node, 'on');
    },

    ended: runsAgain,

    healed: ({ lab, node, signal }) => lab.reachable(node, bootTimeoutMs, signal),
  };
}

/** Makes a fault after which the node reboots at once. It is healed when the node has a new boot id. */
export function restartFault(restart: Omit<PowerFault, 'silentForMs'>, limits?: ProofTimeLimit): Fault {
  const fault = powerFault({ ...restart, silentForMs: 0 }, limits);
  const command = 'cat /proc/sys/kernel/random/boot_id';
  let oldBootId: string | undefined;
  return {
    ...fault,
    inject: async (context) => {
      const { lab, node, signal } = context;
      oldBootId = (await lab.machine(node).exec(command, { signal })).stdout.trim();
      await fault.inject(context);
    },
    healed: async (context) => {
      await fault.healed(context);
      const accepts = (output: string): boolean => output !== '' && output !== oldBootId;
      await untilOutput(context, { until: 'a new boot id', command, accepts, withinMs: 10_000 });
    },
  };
}

export async function runsAgain({ lab, node }: FaultContext): Promise<string | undefined> {
  return (await lab.powerState(node)) === 'running' ? `${node} is running again` : undefined;
}

export async function untilPowerState(
  { lab, node, signal }: FaultContext,
  wanted: 'running' | 'paused' | 'off',
  timeoutMs: number,
): Promise<void> {
  await waitFor(
    `${node} to be ${wanted}`,
    async () => {
      const state = await lab.powerState(node);
      return state === wanted ? { done: true, value: true } : { done: false, state };
    },
    { timeoutMs, everyMs: 100, signal },
  );
}

/**
 * Waits until the kernel prints its final message, marks the node as unreachable, and returns the message as
 * evidence.
 */
export async function untilKernelStops(
  context: FaultContext,
  words: 'System halted' | 'Restarting system',
  timeoutMs: number,
): Promise<string> {
  const { lab, node, consoleFromByte, signal } = context;
  if (lab.network.observer === 'none') return await untilNoAnswer(context, timeoutMs);
  await waitFor(
    `the kernel of ${node} to stop`,
    async () => {
      const lines = await lab.console(node, 200, consoleFromByte);
      return lines.includes(words)
        ? { done: true, value: true }
        : { done: false, state: lines.split('\n').at(-1) ?? '' };
    },
    { timeoutMs, everyMs: 200, signal },
  );
  // Mark the node as unreachable only after the shutdown, so that lab can keep recording while the services
  // stop.
  lab.machine(node).setAway(words === 'System halted' ? 'it was halted' : 'it is rebooting');
  return `the console of ${node} prints "reboot: ${words}"`;
}
