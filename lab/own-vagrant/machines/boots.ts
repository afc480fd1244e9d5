// A server that returns must get what `vagrant up` gives it at each boot: its synced folders, and the
// provisioners that always run. Otherwise lab would cause the failure that it reports.
import type { Machine } from '../../machines/machine.ts';
import { untilTakesCommands } from '../../machines/wake.ts';
import { parseMount } from '../../real-cluster/clients/mounts.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { KnownMachine } from './known-machines.ts';
import { runVagrant, upArguments } from './vagrant.ts';
import { ensureStillClosed } from './way-out.ts';

export interface Boots {
  /** Switches on a machine that is off, without waiting for it. */
  begin(machine: string): void;
  /** Waits until a machine answers, and has got all that belongs to its present boot. */
  complete(machine: Machine, timeoutMs: number, signal?: AbortSignal): Promise<void>;
  /** Ends Vagrant if it is still at work. */
  stop(): Promise<void>;
}

export function bootsOf(project: VagrantProject, machines: readonly KnownMachine[]): Boots {
  const stopping = new AbortController();
  const completeBoots = new Map(machines.map(({ name, bootId }) => [name, bootId]));
  const bootedByVagrant = new Set<string>();
  /** Vagrant locks a machine, so the work on each one is done in turn. */
  const queues = new Map<string, Promise<unknown>>();

  const inTurn = (name: string, work: () => Promise<unknown>): Promise<unknown> => {
    const done = (queues.get(name) ?? Promise.resolve()).then(work);
    // The next in turn gets the error.
    done.catch(() => undefined);
    queues.set(name, done);
    return done;
  };
  const vagrantUp = (name: string): Promise<unknown> =>
    runVagrant(project, upArguments(name), { signal: stopping.signal });

  async function complete(machine: Machine, timeoutMs: number, signal: AbortSignal): Promise<void> {
    const { name } = machine;
    await untilTakesCommands(machine, name, { timeoutMs, everyMs: 500, signal });
    const { stdout } = await machine.exec('cat /proc/sys/kernel/random/boot_id', { signal });
    if (stdout.trim() === completeBoots.get(name)) return;
    await ensureStillClosed(machine, signal);
    if (!bootedByVagrant.delete(name)) {
      // The machine has rebooted, or was fenced. Vagrant mounts nothing in a machine that runs.
      const mounts = machines.filter((each) => each.name === name).flatMap(mountCommandsOf);
      await machine.exec(['set -e', ...mounts].join('\n'), { signal });
      await vagrantUp(name);
    }
    completeBoots.set(name, stdout.trim());
  }

  return {
    begin: (name) => {
      bootedByVagrant.add(name);
      void inTurn(name, () => vagrantUp(name));
    },
    complete: async (machine, timeoutMs, signal = stopping.signal) => {
      const stop = (): void => {
        stopping.abort();
      };
      signal.addEventListener('abort', stop);
      try {
        await inTurn(machine.name, () => complete(machine, timeoutMs, stopping.signal));
      } finally {
        signal.removeEventListener('abort', stop);
      }
    },
    stop: async () => {
      stopping.abort();
      await Promise.allSettled(queues.values());
    },
  };
}

/** Returns the synced folders that are mounted from the host, as opposed to copied by rsync. */
export function sharedMountsOf({ mounts, syncedFolders }: KnownMachine) {
  const all = mounts.flatMap((line) => parseMount(line) ?? []);
  return all.filter(({ point }) => syncedFolders.includes(point));
}

function mountCommandsOf(machine: KnownMachine): string[] {
  return sharedMountsOf(machine).map(({ point, type, source, options }) => {
    const mount = ['mount', '-t', type, '-o', options.join(','), source, point].map(shellQuote);
    return `mountpoint -q ${shellQuote(point)} || ${mount.join(' ')}`;
  });
}
