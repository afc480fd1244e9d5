import type { ClientResult, Window } from '../../../lab/results/record.ts';
import { moment } from '../../shared/figures.ts';
import { counted } from '../../../lab/util/counted.ts';
import { listed } from './words.ts';

/** Says when writes failed instead of hanging, because an application reacts differently to an error. */
export function errorSentences(window: Window, clients: readonly ClientResult[]): string[] {
  const failures = clients.flatMap(({ name, samples }) =>
    samples.error.flatMap((error, n) => {
      const endMs = samples.endMs[n] ?? 0;
      return error !== null && endMs >= window.startMs && endMs <= window.endMs ? { name, error, endMs } : [];
    }),
  );
  failures.sort((a, b) => a.endMs - b.endMs);
  return [...new Set(failures.map(({ error }) => error))].map((error) => {
    const own = failures.filter((each) => each.error === error);
    const who = listed([...new Set(own.map(({ name }) => name))].sort());
    const [from, to] = [own[0], own.at(-1)].map((each) => moment(each?.endMs ?? 0));
    return `${counted(own.length, 'write')} of ${who} failed with ${error}, ${from === to ? 'at' : `from ${from} to`} ${to}.`;
  });
}
