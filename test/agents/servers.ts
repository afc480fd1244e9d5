// Two servers with the packages of a release of Debian, and a client. Each is a network namespace.
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { inNetwork, type Network } from '../drills/network.ts';
import { agentNeeds } from '../needs.ts';
import { packagedSystem, type Suite } from './packaged-system.ts';

export interface Servers extends Network {
  /** Runs a shell script in the system of server `n`, and returns its output. */
  inSystem: (n: number, script: string) => Promise<string>;
}

/** The client sees the files of a server in this folder. */
export const rootOf = (n: number): string => `/run/root${n}`;

/** Runs a test. What it changes in the systems is gone afterwards. */
export async function withServers(suite: Suite, test: (servers: Servers) => Promise<void>): Promise<void> {
  const system = await packagedSystem(suite);
  await inNetwork(2, agentNeeds, async (network) => {
    for (const n of [1, 2]) await network.sh(mountSystem(system, n));
    const inSystem: Servers['inSystem'] = (n, script) =>
      network.on(n, `chroot ${rootOf(n)} sh -ec ${shellQuote(script)}`);
    await test({ ...network, inSystem });
  });
}

function mountSystem(system: string, n: number): string {
  return [
    `mkdir ${rootOf(n)} /run/changes${n} /run/work${n}`,
    `cd ${shellQuote(system)}`,
    `mount -t overlay -o lowerdir=.,upperdir=/run/changes${n},workdir=/run/work${n} overlay ${rootOf(n)}`,
    `cd ${rootOf(n)}`,
    'mkdir -p dev proc tmp run/resource-agents var',
    'ln -s ../run var/run',
    'mount --rbind /dev dev',
    'mount -t proc proc proc',
  ].join('\n');
}
