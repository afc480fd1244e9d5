import { isIP } from 'node:net';
import type { Journal } from '../../run/observe/journal.ts';
import type { Client } from './client.ts';
import { clientScript, type ClientMachine } from './client-machine.ts';

const lookUpEveryMs = 200;
/** The name of a load balancer may change with every lookup. */
const maxChanges = 50;

/** Returns an address of a host, as a client resolves it; undefined if it has none. */
export async function addressOn(
  machine: ClientMachine,
  host: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { stdout } = await machine.exec(clientScript('resolve-name.pl', host, lookUpEveryMs), { signal });
  return stdout.split(/\s/).find((word) => isIP(word) !== 0);
}

/** Notes when a name in the client's target begins to resolve differently there. */
export function watchNames(client: Client, journal: Journal): void {
  const hosts = new Set(client.endpoints.map(({ host }) => host));
  for (const host of hosts) if (isIP(host) === 0) watchName(host, client, journal);
}

function watchName(host: string, { name, keeper }: Client, journal: Journal): void {
  let known: string | undefined;
  let changes = 0;
  const onLine = (line: string, hostMs: number): void => {
    const [clientMs, ...addresses] = line.trim().split(' ');
    const before = known;
    known = addresses.join(', ') || 'no address';
    if (before === undefined || ++changes > maxChanges) return;
    const text = `${host} began to resolve to ${known} instead of ${before}`;
    journal.noteDatedBy({ source: 'probe', kind: 'name-changed', node: name, subject: host, text }, () => ({
      hostMs: keeper.monotonicClock.toHost(Number(clientMs))?.hostMs ?? hostMs,
      uncertaintyMs: lookUpEveryMs,
    }));
  };
  keeper.start(clientScript('resolve-name.pl', host, lookUpEveryMs), { onLine });
}
