import type { Lab } from '../provider.ts';
import { labClock } from '../util/lab-clock.ts';
import type { Journal } from './journal.ts';

/** The last words of a kernel that its watchdog resets, or that SBD or a handler of DRBD resets through sysrq. */
const lastWords = /softdog: Initiating system reboot|sysrq: Resetting/;

export interface SelfResets {
  /** Returns the last words of a node if it has reset itself since the previous call. */
  seen(node: string): Promise<string | undefined>;
  /** Records the reset, once the node takes commands again. */
  note(node: string, words: string): Promise<void>;
}

/** Finds nodes that reset themselves from now on. */
export async function watchSelfResets(lab: Lab, journal: Journal): Promise<SelfResets> {
  const fromBytes = new Map<string, number>();
  for (const { name } of lab.machines) fromBytes.set(name, await lab.consoleBytes(name));
  return {
    seen: async (node) => {
      const words = lastWords.exec(await lab.console(node, 2000, fromBytes.get(node)))?.[0];
      if (words !== undefined) fromBytes.set(node, await lab.consoleBytes(node));
      return words;
    },
    // A console has no times of the run. The start of the new kernel is a little later than the reset, so no overlap is missed.
    note: async (node, words) => {
      const { stdout } = await lab.machine(node).exec('cat /proc/uptime');
      journal.note(
        {
          source: 'console',
          node,
          kind: 'reset-itself',
          subject: node,
          text: `${node} reset itself (${words})`,
        },
        labClock.nowMs() - 1000 * parseFloat(stdout),
      );
    },
  };
}
