import type { FaultContext } from '../../fault.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { waitFor } from '../../util/time/wait.ts';
import { guestNicName } from '../../machines/topology.ts';
import { labClock } from '../../util/time/lab-clock.ts';
import { InfrastructureError, ignoring } from '../../util/errors.ts';

/** A command that is repeated on a node until its output is accepted. */
export interface OutputCheck {
  /** What is awaited, as in "waited 30 s for heartbeat to stop on nfs01". */
  until: string;
  command: string;
  /** Gets the output without surrounding white space. */
  accepts: (output: string) => boolean;
  /** Time limit (default: 30 s). */
  withinMs?: number | undefined;
}

/**
 * Repeats a command until its output is accepted, and returns the output.
 * @throws TimeoutError with the last output
 */
export async function untilOutput(
  { lab, node, signal }: FaultContext,
  { until, command, accepts, withinMs = 30_000 }: OutputCheck,
): Promise<string> {
  return await waitFor(
    `${until} on ${node}`,
    async () => {
      const options = { timeoutMs: 20_000, signal, allowFailure: true };
      const { stdout } = await lab.machine(node).exec(command, options);
      const output = stdout.trim();
      return accepts(output) ? { done: true, value: output } : { done: false, state: output };
    },
    { timeoutMs: withinMs, everyMs: 200, signal },
  );
}

/** Waits until the kernel of the node reports carrier on a NIC, or its loss. */
export async function untilCarrier(
  context: FaultContext,
  nic: string,
  wanted: boolean,
  withinMs?: number,
): Promise<void> {
  await untilOutput(context, {
    until: `${nic} to ${wanted ? 'have' : 'lose'} carrier`,
    command: `cat ${nicSysfsPath(guestNicName(context.lab.topology, context.node, nic), 'carrier')}`,
    accepts: (output) => output === (wanted ? '1' : '0'),
    withinMs,
  });
}

/** Returns the path already quoted for a shell. */
export function nicSysfsPath(nic: string, file: 'carrier' | 'carrier_changes'): string {
  return shellQuote(`/sys/class/net/${nic}/${file}`);
}

/**
 * Longer than a healthy node is ever silent: clients write ten times a second, and servers send heartbeats
 * every second or two.
 */
export const defaultSilenceMs = 1500;

interface SilenceOptions {
  /** Counts only frames on this network. */
  network?: string;
  /** How messages refer to the sender, e.g. "eth1 of nfs01" (default: the node's name). */
  where?: string;
  forMs?: number | undefined;
}

/**
 * Waits until a node has sent no frame for a while.
 * @returns the time of its last frame on `labClock`, and a sentence such as "the fabric saw no frame from
 *   nfs01 for 1.5 s"
 * @throws TimeoutError if the node keeps sending, or has never sent a frame (its silence would then prove
 *   nothing)
 */
export async function untilSilent(
  { lab, node, signal }: Pick<FaultContext, 'lab' | 'node' | 'signal'>,
  timeoutMs: number,
  { network, where = node, forMs = defaultSilenceMs }: SilenceOptions = {},
): Promise<{ lastMs: number; sentence: string }> {
  return await waitFor(
    `${where} to stop sending`,
    async () => silenceOf(lab, where, await lab.network.lastFrameFromMs(node, network), forMs),
    { timeoutMs, everyMs: 100, signal },
  );
}

/** Judges whether a sender, whose last frame was seen at `lastMs`, has been silent for `forMs`. */
export function silenceOf(
  { network }: FaultContext['lab'],
  sender: string,
  lastMs: number | null,
  forMs: number,
): { done: true; value: { lastMs: number; sentence: string } } | { done: false; state: string } {
  if (lastMs === null) return { done: false, state: 'it never sent a frame' };
  const silentMs = labClock.nowMs() - lastMs;
  if (silentMs < forMs) return { done: false, state: `last frame ${silentMs.toFixed(0)} ms ago` };
  const observer = network.observer === 'fabric' ? 'the fabric' : 'the other guests';
  const sentence = `${observer} saw no frame from ${sender} for ${(silentMs / 1000).toFixed(1)} s`;
  return { done: true, value: { lastMs, sentence } };
}

/** A machine that runs answers within this time, even on a busy host. */
const answerMs = 8000;

/** For a machine whose console and frames lab cannot see. Returns a sentence. @throws TimeoutError */
export async function untilNoAnswer({ lab, node, signal }: FaultContext, timeoutMs: number): Promise<string> {
  const machine = lab.machine(node);
  const answers = async (): Promise<boolean> =>
    (await machine.exec(':', { timeoutMs: answerMs, signal }).catch(ignoring(InfrastructureError))) !== null;
  await waitFor(
    `${node} to stop answering`,
    async () => ((await answers()) ? { done: false, state: 'it answers' } : { done: true, value: true }),
    { timeoutMs, everyMs: 200, signal },
  );
  machine.disconnect();
  return `${node} no longer answers over SSH`;
}
