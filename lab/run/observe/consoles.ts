import type { Lab } from '../../provider.ts';
import { labClock } from '../../util/time/lab-clock.ts';
import type { Journal } from './journal.ts';
import { crashAndHaltIn, resetIn } from '../../software/linux/log.ts';

/** A node that sends no frame for this long is considered down. */
const silentMs = 3000;

/**
 * Remembers where each console ends. The returned function scans later output for panics and halts, which the
 * logs may miss.
 */
export async function watchConsoles(lab: Lab, journal: Journal): Promise<() => Promise<void>> {
  const fromBytes = new Map<string, number>();
  for (const { name } of lab.machines) fromBytes.set(name, await lab.consoleBytes(name));
  return async () => {
    for (const [node, fromByte] of fromBytes) {
      const { crash, halt } = crashAndHaltIn(await lab.console(node, 2000, fromByte));
      if (crash !== undefined || halt !== undefined)
        await recordCrashOrHalt(lab, journal, node, { crash, halt });
    }
  };
}

/**
 * Records a crash or a halt. Console lines have no usable time, so if the node has gone silent, the time of
 * its last frame is used.
 */
async function recordCrashOrHalt(
  lab: Lab,
  journal: Journal,
  node: string,
  { crash, halt }: Record<'crash' | 'halt', string | undefined>,
): Promise<void> {
  const { events, runStartMs } = journal;
  const lastMs = await lab.network.lastFrameFromMs(node).catch(() => null);
  const isRecorded = events.some(
    (event) =>
      event.kind === 'node-lost' &&
      event.subject === node &&
      runStartMs + event.atMs >= (lastMs ?? 0) - silentMs,
  );
  const lostMs = lastMs !== null && labClock.nowMs() - lastMs > silentMs && !isRecorded ? lastMs : undefined;
  // Unless the node has just gone silent, the crash may have happened at any time in the run.
  const uncertaintyMs = lostMs === undefined ? journal.nowMs() : silentMs;
  if (crash !== undefined && !events.some((event) => event.kind === 'kernel-crashed' && event.node === node))
    journal.note({ source: 'console', node, kind: 'kernel-crashed', text: crash }, lostMs, uncertaintyMs);
  if (lostMs === undefined) return;
  if (halt !== undefined)
    journal.note({ source: 'console', node, kind: 'halted-itself', text: halt }, lostMs, silentMs);
  journal.note(
    { source: 'console', node, kind: 'node-lost', subject: node, text: `the last frame of ${node}` },
    lostMs,
  );
}

export interface SelfResets {
  /** Returns the reset message of a node if it has reset itself since the previous call. */
  seen(node: string): Promise<string | undefined>;
  /** Ignores everything that the console of the node has printed so far. */
  forget(node: string): Promise<void>;
  /** Records the reset, once the node accepts commands again. */
  note(node: string, message: string): Promise<void>;
}

/** Finds nodes that reset themselves from now on. */
export async function watchSelfResets(lab: Lab, journal: Journal): Promise<SelfResets> {
  const fromBytes = new Map<string, number>();
  const forget = async (node: string): Promise<void> => {
    fromBytes.set(node, await lab.consoleBytes(node));
  };
  for (const { name } of lab.machines) await forget(name);
  const isRebootInjected = (node: string): boolean =>
    journal.events.findLast(
      (each) =>
        each.node === node &&
        each.effects?.power === 'rebooted' &&
        /^fault-(?:injected|healed)$/.test(each.kind),
    )?.kind === 'fault-injected';
  return {
    forget,
    seen: async (node) => {
      const reset = resetIn(await lab.console(node, 2000, fromBytes.get(node)));
      if (reset === undefined) return undefined;
      await forget(node);
      return reset.isReboot && isRebootInjected(node) ? undefined : reset.message;
    },
    // Use the new kernel's boot time as the time of the reset. It is slightly after the real reset, so the
    // node counts as active for too long rather than too briefly, and no overlap with another server is
    // missed.
    note: async (node, message) => {
      const { stdout } = await lab.machine(node).exec('cat /proc/uptime');
      const text = `${node} reset itself (${message})`;
      const bootedMs = labClock.nowMs() - 1000 * parseFloat(stdout);
      journal.note({ source: 'console', node, kind: 'reset-itself', subject: node, text }, bootedMs);
    },
  };
}
