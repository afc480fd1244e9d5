import { shortSeconds } from '../../lab/results/figures.ts';
import { phaseLabel } from '../../lab/results/phases.ts';
import { worstOutcome, type Tuning } from '../../lab/results/tuning.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { asSentence } from '../../lab/util/text/sentence.ts';
import { printable } from '../../lab/util/text/printable.ts';
import {
  hanging,
  paragraphs,
  screenOf,
  titled,
  verdictStyle,
  wrap,
  type Layout,
  type Screen,
} from '../shared/terminal-text.ts';
import {
  cautionsOf,
  changeText,
  gainText,
  headlineOf,
  outcomeText,
  provenSentences,
  scenarioText,
  verdictWord,
} from './words.ts';

export function renderTuning(tuning: Tuning, layout: Layout): string {
  const screen = screenOf(layout);
  const { width, paint } = screen;
  const sentences = (texts: readonly string[]): string[] => texts.flatMap((text) => wrap(text, width));
  const word = verdictWord(tuning);
  const [first = '', ...rest] = hanging(`${word}  `, headlineOf(tuning), width);
  const head = [paint(verdictStyle[tuning.verdict], word) + first.slice(word.length), ...rest];
  const continues =
    tuning.verdict === 'unknown' ? ['The same command continues, and repeats what has no result.'] : [];
  return paragraphs([
    [...head, ...sentences([...tuning.reasons, ...continues, ...provenSentences(tuning)])],
    tuning.verdict === 'unknown' ? [] : changeLines(tuning, screen),
    proofLines(tuning, screen),
    sentences(needsOf(tuning)),
    titled(
      'Tried, and left out',
      items(
        tuning.dropped.map((each) => `${changeText(each)}: ${each.why}`),
        width,
      ),
      paint,
    ),
    titled('The audit still finds', items(tuning.flaws.map(flawText), width), paint),
    ...remainingLines(tuning, screen),
    sentences(cautionsOf(tuning)),
    settingsLines(tuning),
  ]);
}

const items = (texts: readonly string[], width: number): string[] =>
  texts.flatMap((text) => hanging('  - ', text, width));

const flawText = ({ place, id, message, remedy }: Tuning['flaws'][number]): string =>
  `${place} ${id}: ${message} ${remedy}`;

/** Lays out a table whose last column wraps. */
function columns(rows: readonly (readonly [string, string, string])[], { width, paint }: Screen): string[] {
  const cells = rows.map((row) => row.map(printable));
  const [first = 0, second = 0] = [0, 1].map((n) => Math.max(...cells.map((row) => row[n]?.length ?? 0)));
  return cells.flatMap(([a = '', b = '', last = ''], n) => {
    const lines = hanging(`${a.padEnd(first)}  ${b.padEnd(second)}  `, last, width);
    return n === 0 ? lines.map((line) => paint('dim', line)) : lines;
  });
}

function changeLines({ changes }: Tuning, screen: Screen): string[] {
  if (changes.length === 0) return [];
  const rows = changes.map((each) => [changeText(each), gainText(each), each.risk ?? 'nothing'] as const);
  return columns([['change', 'gains', 'you give up'], ...rows], screen);
}

function proofLines(tuning: Tuning, screen: Screen): string[] {
  const rows = tuning.proof.map(
    (each) => [scenarioText(each, tuning), outcomeText(each.before), outcomeText(each.after)] as const,
  );
  return columns([['scenario', 'before', 'after'], ...rows], screen);
}

function needsOf({ instructions }: Tuning): string[] {
  const { needs = [], unpatched = [] } = instructions ?? {};
  const steps = `Before the patch, your servers need ${counted(needs.length, 'step')}, which the report lists.`;
  return [
    ...(needs.length === 0 ? [] : [`${steps} The cluster may not start otherwise.`]),
    ...unpatched.map(({ change, why }) => `Not in the patch: ${change}. ${asSentence(why)}`),
  ];
}

/** If the stall is too long, shows what it consists of, and what the user would have to give up. */
function remainingLines({ goal, proof, offers, verdict }: Tuning, { width, paint }: Screen): string[][] {
  const worst = worstOutcome(proof.flatMap(({ after }) => after));
  const seconds = worst?.stallSeconds ?? 0;
  if (worst === undefined || verdict === 'unknown' || seconds <= (goal.maxStallSeconds ?? Infinity))
    return [];
  const phases = worst.phases
    .filter((phase) => phase.seconds >= 0.1)
    .map(({ name, seconds: took, governedBy }) =>
      printable(
        `  ${phaseLabel(name).padEnd(16)}${shortSeconds(took).padStart(7)}  ${governedBy ?? ''}`,
      ).trimEnd(),
    );
  const risks = offers.map(
    (offer) => `${changeText(offer)}${offer.risk === null ? '' : `. Risk: ${offer.risk}`}`,
  );
  return [
    titled(`Where the ${shortSeconds(seconds)} of ${worst.scenario} go`, phases, paint),
    titled('Further changes, which give something up, and were not tried', items(risks, width), paint),
  ];
}

function settingsLines({ path, instructions }: Tuning): string[] {
  if (path !== null || instructions === null) return [];
  return [printable(`Settings: ${instructions.set.map((each) => `--set ${shellQuote(each)}`).join(' ')}`)];
}
