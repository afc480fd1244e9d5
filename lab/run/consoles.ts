import type { Lab } from '../provider.ts';
import { isKernelCrash } from '../results/kernel-crash.ts';
import { labClock } from '../util/lab-clock.ts';
import type { Journal } from './journal.ts';

/** A node that is alive sends a frame sooner. */
const silentMs = 3000;

/**
 * Returns a function that records what only the consoles show between now and its call: a panic, or a server that halts itself, as
 * DRBD's handlers may make it do.
 */
export async function watchConsoles(lab: Lab, journal: Journal): Promise<() => Promise<void>> {
  const fromBytes = new Map<string, number>();
  for (const { name } of lab.machines) fromBytes.set(name, await lab.consoleBytes(name));
  return async () => {
    for (const [node, fromByte] of fromBytes) {
      const printed = (await lab.console(node, 2000, fromByte)).trim().split('\n');
      const lines = printed.map((line) => line.replace(/^.*?\[ *\d+\.\d+\] +/, '').trim());
      const crash = lines.find(isKernelCrash);
      const halt = lines.slice(-1).find((line) => /^reboot: (?:System halted|Power down)$/.test(line));
      if (crash !== undefined || halt !== undefined) await noteEnd(lab, journal, node, { crash, halt });
    }
  };
}

/** A console has no times of the run. If the node has been silent since, its last frame has. */
async function noteEnd(
  lab: Lab,
  journal: Journal,
  node: string,
  { crash, halt }: Record<'crash' | 'halt', string | undefined>,
): Promise<void> {
  const { events, zeroMs } = journal;
  const lastMs = await lab.network.lastFrameFromMs(node).catch(() => null);
  const isKnown = events.some(
    (event) =>
      event.kind === 'node-lost' && event.subject === node && zeroMs + event.atMs >= (lastMs ?? 0) - silentMs,
  );
  const lostMs = lastMs !== null && labClock.nowMs() - lastMs > silentMs && !isKnown ? lastMs : undefined;
  if (crash !== undefined && !events.some((event) => event.kind === 'kernel-crashed' && event.node === node))
    journal.note(
      { source: 'console', node, kind: 'kernel-crashed', text: crash },
      lostMs,
      lostMs === undefined ? journal.nowMs() : silentMs,
    );
  if (lostMs === undefined) return;
  if (halt !== undefined)
    journal.note({ source: 'console', node, kind: 'halted-itself', text: halt }, lostMs, silentMs);
  journal.note(
    { source: 'console', node, kind: 'node-lost', subject: node, text: `the last frame of ${node}` },
    lostMs,
  );
}
