import {
  hasDamage,
  recoveryPointOf,
  recoveryTimeOf,
  type Attainment,
  type Figure,
} from '../../lab/results/clients/objectives.ts';
import { shortSeconds } from '../../lab/results/figures.ts';
import { maxStallIn, type RunRecord } from '../../lab/results/record.ts';
import { roundSeconds } from '../shared/figures.ts';

/** Shows milliseconds if the figure would otherwise look like an objective that it has missed. */
function figureInWords({ seconds, isLowerBound }: Figure, objectiveSeconds = NaN): string {
  const isClose = seconds > objectiveSeconds && seconds - objectiveSeconds < (seconds < 99 ? 0.05 : 0.5);
  const length = seconds === 0 || isClose ? roundSeconds(seconds) : shortSeconds(seconds);
  return isLowerBound ? `at least ${length}` : length;
}

/** States the recovery time and the recovery point of a measurement, each with its objective. */
export function objectiveSentences(record: RunRecord): string[] {
  if (record.kind === 'project') return [projectLimitSentence(record)];
  const time = recoveryTimeOf(record);
  const point = recoveryPointOf(record);
  const isLossFree = point.figure?.seconds === 0;
  const what = isLossFree ? '' : ' of lost writes';
  const withoutRpo = isLossFree ? '' : '; without --rpo, any loss fails';
  const damageSentence = `Writes were damaged, which misses the RPO of ${roundSeconds(point.objectiveSeconds ?? 0)}, and any other.`;
  return [
    sentenceOf('recovery time', 'RTO', time, '', '; no objective was set (--rto)'),
    hasDamage(record) && point.isMet === false
      ? damageSentence
      : sentenceOf('recovery point', 'RPO', point, what, withoutRpo),
  ];
}

/** lab does not know the timers of a Vagrant project, so only the user can set a limit. */
function projectLimitSentence(record: RunRecord): string {
  const maxStall = maxStallIn(record);
  return maxStall === undefined
    ? 'No limit for a stall was set (--max-stall).'
    : `The limit for a stall is ${shortSeconds(maxStall)} (--max-stall).`;
}

function sentenceOf(
  name: string,
  abbreviation: string,
  { figure, objectiveSeconds, isMet }: Attainment,
  unit: string,
  withoutObjective: string,
): string {
  const objective = `the ${abbreviation} of ${roundSeconds(objectiveSeconds ?? 0)}`;
  if (figure === undefined)
    return objectiveSeconds === undefined ? '' : `No ${name} was measured, so ${objective} is not confirmed.`;
  const found = `The ${name} was ${figureInWords(figure, objectiveSeconds)}${unit}`;
  if (objectiveSeconds === undefined) return `${found}${withoutObjective}.`;
  if (isMet === undefined) return `${found}, so ${objective} is not confirmed.`;
  return `${found}, which ${isMet ? 'meets' : 'misses'} ${objective}.`;
}

/** Returns a cell of a table, such as `6.5 s`. */
export function attainedInWords({ figure, objectiveSeconds }: Attainment): string {
  return figure === undefined ? 'not measured' : figureInWords(figure, objectiveSeconds);
}

/** Returns a cell of a table, such as `30 s, met`. */
export function objectiveInWords({ objectiveSeconds, isMet }: Attainment): string {
  if (objectiveSeconds === undefined) return 'not set';
  if (isMet === undefined) return `${roundSeconds(objectiveSeconds)}, not confirmed`;
  return `${roundSeconds(objectiveSeconds)}, ${isMet ? 'met' : 'missed'}`;
}
