import type { RunRecord } from '../../../lab/results/record.ts';
import { counted } from '../../../lab/util/counted.ts';
import { aboutSeconds, capitalised, shortSeconds } from '../../shared/figures.ts';
import { changesOf, ungovernedIn, type Ungoverned } from '../changes.ts';
import { ordinaryWriteSeconds } from './parts.ts';
import { listed } from './words.ts';
import { trialSentence } from '../trial-sentence.ts';

/** What could be changed to shorten the stalls of some windows. */
export function adviceSentences(
  record: Pick<RunRecord, 'windows' | 'settings' | 'locks' | 'events'>,
): string[] {
  return [
    ...changesOf(record).map(({ phase, change, savesSeconds, risk, source, trial }) => {
      const saves = savesSeconds === null ? '' : ` saves about ${aboutSeconds(savesSeconds)}`;
      return `${capitalised(phase)}: ${change}${saves}. Risk: ${risk} (${source}). ${trialSentence({ trial, change })}`;
    }),
    ...ungovernedSentences(ungovernedIn(record)),
  ];
}

/** Names the phases that no setting shortens, unless they took no longer than an ordinary write. */
export function ungovernedSentences({ phases, seconds }: Ungoverned): string[] {
  if (seconds < ordinaryWriteSeconds) return [];
  return [`No setting is known to shorten ${listed(phases)} (${shortSeconds(seconds)}).`];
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
