import { shortestPauseMs } from '../../results/clients/pauses.ts';
import { inSeconds } from '../../results/figures.ts';
import type { Journal } from '../../run/observe/journal.ts';
import { clientScript } from './client-machine.ts';
import type { Client } from './client.ts';

const lookEveryMs = 100;

/** Notes when lab's own programs on a client stand still. */
export function watchPauses({ name, keeper }: Client, journal: Journal): void {
  const onLine = (line: string, hostMs: number): void => {
    const [endMs = 0, ms = 0] = line.split(' ').map(Number);
    const text = `lab's programs on ${name} stood still for ${inSeconds(ms)}`;
    journal.noteDatedBy({ source: 'probe', kind: 'client-paused', node: name, ms, text }, () => ({
      hostMs: keeper.monotonicClock.toHost(endMs)?.hostMs ?? hostMs,
      uncertaintyMs: lookEveryMs,
    }));
  };
  keeper.start(clientScript('watch-pauses.pl', lookEveryMs, shortestPauseMs), { onLine });
}
