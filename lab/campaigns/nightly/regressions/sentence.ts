import type { CellJudgement, Judgement, NightFinding } from '../../../results/nights/judgement.ts';
import { counted, listed } from '../../../util/text/counted.ts';
import { changeText } from './words.ts';

export function verdictSentence(
  verdict: Judgement['verdict'],
  cells: readonly CellJudgement[],
  { finished, unusedBaselines }: { finished: boolean; unusedBaselines: readonly string[] },
): string {
  const cellsWith = (wanted: CellJudgement['verdict']): CellJudgement[] =>
    cells.filter((cell) => cell.verdict === wanted);
  const missing = cellsWith('not-run');
  const unknown = cellsWith('unknown');
  const gaps = joinNonEmpty(
    !finished && 'the night did not finish',
    missing.length > 0 && `${counted(missing.length, 'cell')} not run (${keysOf(missing)})`,
    unknown.length > 0 && `${counted(unknown.length, 'cell')} without a result (${keysOf(unknown)})`,
  );
  const caveats = joinNonEmpty(...unusedBaselines, knownFailuresText(cells));
  switch (verdict) {
    case 'regressed':
      return sentence(`Regressed: ${regressionText(cellsWith('regressed'), cells.length)}`, gaps, caveats);
    case 'incomplete':
      return sentence(`Incomplete: ${gaps}`, comparedText(cells), caveats);
    case 'first-night':
      return sentence(
        `First night: ${counted(cells.length, 'cell')} measured, without an earlier night to compare with`,
        caveats,
      );
    case 'unchanged':
      if (cells.length === 0) return 'Unchanged: this part of the night has nothing to run.';
      return sentence(`Unchanged: ${comparedText(cells)}`, caveats);
  }
}

function sentence(...parts: string[]): string {
  return `${joinNonEmpty(...parts)}.`;
}

function joinNonEmpty(...parts: (string | false)[]): string {
  return parts.filter(Boolean).join('; ');
}

function keysOf(cells: readonly CellJudgement[]): string {
  return listed(cells.map(({ cell }) => cell));
}

/** The kinds of finding, the most serious first. */
const bySeverity: readonly NightFinding['kind'][] = [
  'lost-write',
  'lost-lock',
  'verdict-rate',
  'new-error',
  'slower',
];

function regressionText(regressed: readonly CellJudgement[], cellCount: number): string {
  const rank = ({ kind }: NightFinding): number => bySeverity.indexOf(kind);
  const [worst] = regressed
    .flatMap((cell) => cell.findings.map((finding) => ({ ...cell, finding })))
    .filter(({ finding }) => finding.weight === 'regression')
    .sort((a, b) => rank(a.finding) - rank(b.finding) || (b.shift?.share ?? 0) - (a.shift?.share ?? 0));
  if (worst === undefined) return '';
  const others = regressed.length - 1;
  const more = others === 0 ? '' : `; ${others} more of ${counted(cellCount, 'cell')} regressed`;
  return `${worst.cell}: ${worst.finding.message}${suspectsText(worst.suspects)}${more}`;
}

function suspectsText(suspects: readonly string[]): string {
  return suspects.length === 0 ? '' : `; also changed: ${listed(suspects, 2)}`;
}

function comparedText(cells: readonly CellJudgement[]): string {
  const compared = cells.filter(({ verdict }) => verdict === 'unchanged' || verdict === 'improved');
  const improved = cells.filter(({ verdict }) => verdict === 'improved');
  const first = cells.filter(({ verdict }) => verdict === 'first-night');
  // `moved` means that a stall changed without counting as a regression. After an upgrade that change can be
  // large, so show the stall that grew most.
  const [moved] = compared
    .toSorted((a, b) => (b.shift?.seconds ?? 0) - (a.shift?.seconds ?? 0))
    .flatMap(({ cell, findings, suspects }) =>
      findings.flatMap(({ kind, message }) => (kind === 'moved' ? { cell, message, suspects } : [])),
    );
  const [largest] = compared
    .filter(({ verdict }) => verdict === 'unchanged')
    .flatMap(({ cell, shift }) => (shift === null ? [] : [{ cell, share: shift.share }]))
    .sort((a, b) => Math.abs(b.share) - Math.abs(a.share));
  // Runs in virtual time are compared exactly, so they have no p-value.
  const isVirtual = compared.some(({ shift }) => shift?.pValue === null);
  const hasNewRuns = compared.some(({ now, before }) => now.length > before.length);
  const shift =
    moved !== undefined
      ? `; ${moved.cell}: ${moved.message}${suspectsText(moved.suspects)}`
      : isVirtual
        ? `; ${improved.length > 0 ? 'except in improved cells, ' : ''}every stall and phase is the same to the millisecond${hasNewRuns ? ', in the runs that have an accepted counterpart' : ''}`
        : largest === undefined
          ? ''
          : `; largest change: ${changeText(largest.share)} (${largest.cell})`;
  return joinNonEmpty(
    compared.length > 0 && `no regression in ${compared.length} of ${counted(cells.length, 'cell')}${shift}`,
    improved.length > 0 && `improved: ${keysOf(improved)}`,
    first.length > 0 && `${counted(first.length, 'cell')} measured for the first time`,
  );
}

function knownFailuresText(cells: readonly CellJudgement[]): string {
  const failing = cells.filter(({ knownFailures }) => knownFailures.length > 0);
  if (failing.length === 0) return '';
  const losing = failing.filter(({ knownFailures }) =>
    knownFailures.some(({ kind }) => kind === 'lost-write'),
  );
  if (losing.length === 0) return `known failures in ${counted(failing.length, 'cell')}`;
  return `known failures in ${counted(failing.length, 'cell')}, with lost writes in ${losing.length}`;
}
