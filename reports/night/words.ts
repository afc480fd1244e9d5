import { phaseLabel } from '../../lab/results/phases.ts';
import type { CellJudgement, NightFinding, Judgement } from '../../lab/results/judgement.ts';
import type { RunSummary } from '../../lab/results/run-summary.ts';
import { shortSeconds } from '../shared/figures.ts';
import type { CellView, Gap, RunView } from './view.ts';

/** A verdict as a word, and as a sign that needs no colour. */
interface VerdictWord {
  word: string;
  sign: string;
}

export const cellWords: Readonly<Record<CellJudgement['verdict'], VerdictWord>> = {
  regressed: { word: 'regressed', sign: '✕' },
  improved: { word: 'improved', sign: '▼' },
  unchanged: { word: 'unchanged', sign: '=' },
  'first-night': { word: 'first night', sign: '◇' },
  'not-run': { word: 'not run', sign: '○' },
  unknown: { word: 'unknown', sign: '?' },
};

export const nightWords: Readonly<Record<Judgement['verdict'], VerdictWord>> = {
  ...cellWords,
  incomplete: { word: 'incomplete', sign: '?' },
};

export const findingWords: Readonly<Record<NightFinding['kind'], string>> = {
  'lost-write': 'lost writes',
  'lost-lock': 'lost lock',
  'new-error': 'new error',
  'verdict-rate': 'failed runs',
  slower: 'slower',
  faster: 'faster',
  moved: 'changed',
  'outside-prediction': 'outside prediction',
  infrastructure: 'infrastructure failure',
  'not-run': 'not run',
};

/** `+28 %`, `-5 %`, `±0 %`. */
export function signedPercent(share: number): string {
  const whole = Math.round(share * 100);
  if (whole === 0) return '±0 %';
  return `${whole > 0 ? '+' : '-'}${Math.abs(whole)} %`;
}

/** `+16.1 s`, `-240 ms`, `±0 s`. */
export function signedSeconds(seconds: number): string {
  const text = shortSeconds(Math.abs(seconds));
  if (text === '0 ms') return '±0 s';
  return `${seconds > 0 ? '+' : '-'}${text}`;
}

/** Why a run measured nothing. */
export function whyNotMeasured(summary: RunSummary | null): string {
  if (summary === null) return 'its record is missing';
  if (summary.broken !== null) return summary.broken;
  const unknown = summary.failed.filter(({ verdict }) => verdict === 'unknown');
  return unknown.map(({ name, message }) => `${name}: ${message}`).join('; ') || 'no reason recorded';
}

/** `run 2`, or `run 2, attempt 2` after an infrastructure failure. */
export function runName({ attempt }: RunView): string {
  return `run ${attempt.repeat}${attempt.attempt > 1 ? `, attempt ${attempt.attempt}` : ''}`;
}

/** `median stall 77.2 s, was 61.2 s (+16.0 s, +26 %)`. */
export function stallChange({ medianSeconds, beforeSeconds, judged }: CellView): string {
  if (medianSeconds === null) return 'no stall measured';
  const stall = `median stall ${shortSeconds(medianSeconds)}`;
  if (beforeSeconds === null) return `${stall}, no earlier runs to compare with`;
  const { shift } = judged;
  const change = shift === null ? '' : ` (${signedSeconds(shift.seconds)}, ${signedPercent(shift.share)})`;
  return `${stall}, was ${shortSeconds(beforeSeconds)}${change}`;
}

/** What explains the verdict of a cell: its findings, the phase that changed most, and what else changed. */
export function detailsOf({ findings, judged: { phase, suspects } }: CellView): string[] {
  return [
    ...findings.map(({ kind, message }) => `${findingWords[kind]}: ${message}`),
    ...(phase === null ? [] : [phaseChange(phase)]),
    ...suspects.map((suspect) => `changed: ${suspect}`),
  ];
}

/** `largest change: detect failure, 10.2 s -> 27.1 s (deadtime=30)`. */
function phaseChange(phase: NonNullable<CellJudgement['phase']>): string {
  const { name, beforeSeconds, nowSeconds, governedBy } = phase;
  const setting = governedBy === null ? '' : ` (${governedBy})`;
  return `largest change: ${phaseLabel(name)}, ${shortSeconds(beforeSeconds)} -> ${shortSeconds(nowSeconds)}${setting}`;
}

/** `skipped: heartbeat-sarge/hard-halt, 2 runs: no time left`. */
export function gapText({ kind, name, runs, why }: Gap): string {
  return `${kind}: ${name}${runs === '' ? '' : `, ${runs}`}: ${why}`;
}
