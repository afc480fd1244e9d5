import type { RunRecord } from '../../../lab/results/record.ts';
import { counted } from '../../../lab/util/counted.ts';
import { aboutSeconds, capitalised, shortSeconds } from '../../shared/figures.ts';
import { changesOf, ungovernedIn } from '../changes.ts';
import { listed } from './words.ts';
import { trialSentence } from '../trial-sentence.ts';

/** What could be changed to shorten the stalls of some windows. */
export function adviceSentences(
  record: Pick<RunRecord, 'windows' | 'settings' | 'locks' | 'events'>,
): string[] {
  const { phases, seconds } = ungovernedIn(record);
  return [
    ...changesOf(record).map(({ phase, change, savesSeconds, risk, source, trial }) => {
      const saves = savesSeconds === null ? '' : ` saves about ${aboutSeconds(savesSeconds)}`;
      return `${capitalised(phase)}: ${change}${saves}. Risk: ${risk} (${source}). ${trialSentence({ trial, change })}`;
    }),
    ...(phases.length === 0
      ? []
      : [`No setting is known to shorten ${listed(phases)} (${shortSeconds(seconds)}).`]),
  ];
}

/** heartbeat reports a silence at its end, when the fault may be over. */
const silenceMs = (text: string): number => Number(/interval (\d+) ms/.exec(text)?.[1] ?? 0);

/** Late heartbeats while nothing was broken: a sign that a shorter timer would be too short. */
export function lateHeartbeats({ events, faults }: Pick<RunRecord, 'events' | 'faults'>): string[] {
  const late = events.filter(
    ({ kind, atMs, text }) =>
      kind === 'peer-late' &&
      !faults.some(
        ({ injectedMs, healedMs }) =>
          injectedMs !== null && atMs >= injectedMs && atMs - silenceMs(text) <= (healedMs ?? Infinity),
      ),
  );
  const first = late[0];
  return first === undefined
    ? []
    : [
        `${counted(late.length, 'heartbeat')} came late while nothing was broken (“${first.text}”), so a shorter timer may declare a live server dead.`,
      ];
}
