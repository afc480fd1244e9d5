import type { FaultContext } from '../../fault.ts';
import { shellQuote } from '../../util/shell-quote.ts';
import { waitFor } from '../../util/wait.ts';
import { guestNameOf } from '../../machines/topology.ts';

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

/** Repeats a command until its output is accepted, and returns that. @throws TimeoutError with the last output */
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
    command: `cat ${sysfs(guestNameOf(context.lab.topology, context.node, nic), 'carrier')}`,
    accepts: (output) => output === (wanted ? '1' : '0'),
    withinMs,
  });
}

/** Path of a file that the kernel keeps about a NIC, quoted for a shell. */
export function sysfs(nic: string, file: 'carrier' | 'carrier_changes'): string {
  return shellQuote(`/sys/class/net/${nic}/${file}`);
}
