import type { RunRecord } from '../../../lab/results/record.ts';
import { counted } from '../../../lab/util/counted.ts';
import { aboutSeconds, capitalised } from '../../shared/figures.ts';
import { changesOf } from '../changes.ts';
import { trialSentence } from '../trial-sentence.ts';

/** What could be changed to shorten the stalls of some windows. */
export function adviceSentences(
  record: Pick<RunRecord, 'windows' | 'settings' | 'locks' | 'events'>,
): string[] {
  return changesOf(record).map(({ phase, change, savesSeconds, risk, source, trial }) => {
    const saves = savesSeconds === null ? '' : ` saves about ${aboutSeconds(savesSeconds)}`;
    return `${capitalised(phase)}: ${change}${saves}. Risk: ${risk} (${source}). ${trialSentence({ trial, change })}`;
  });
}

/** Late heartbeats while nothing was broken: a sign that a shorter timer would be too short. */
export function lateHeartbeats({ events, faults }: Pick<RunRecord, 'events' | 'faults'>): string[] {
  // A silence is reported at its end, when the fault may be over. After a command or a fencing, a server may be down without a fault.
  const untilMs = events.find(({ kind }) =>
    /^(?:order|fenced|reset-itself|halted-itself|kernel-crashed)$/.test(kind),
  )?.atMs;
  const late = events.filter(
    ({ kind, atMs, ms = 0 }) =>
      kind === 'peer-late' &&
      atMs < (untilMs ?? Infinity) &&
      !faults.some(
        ({ injectedMs, healedMs }) =>
          injectedMs !== null && atMs >= injectedMs && atMs - ms <= (healedMs ?? Infinity),
      ),
  );
  const first = late[0];
  return first === undefined
    ? []
    : [
        `${counted(late.length, 'heartbeat')} came late while nothing was broken (“${first.text}”), so a shorter timer may declare a live server dead.`,
      ];
}
