import type { Explanation, ExplainedWindow } from '../explain.ts';
import { phaseLabel } from '../../../lab/results/phases.ts';
import { printable } from '../../../lab/util/text/printable.ts';
import { aboutSeconds, capitalised, listed } from '../../shared/figures.ts';
import {
  hanging,
  paragraphs,
  screenOf,
  titled,
  verdictStyle,
  wrap,
  type Layout,
  type Screen,
} from '../../shared/terminal-text.ts';
import { differenceLines } from '../differences.ts';
import { timelineLines, type StoryRow } from '../story.ts';
import { ordinaryWriteSeconds, type ExplainedPart } from './parts.ts';
import { remedyLines, findingLines, testedOnSentence, setOptions, gainInWords } from '../advice-lines.ts';
import { shortSeconds } from '../../../lab/results/figures.ts';
import type { Saving } from '../../../lab/advice/saving.ts';
import type { Advice } from '../../../lab/results/advice.ts';

interface ExplainScreen extends Screen {
  /** Show what was observed, and by whom. */
  evidence: boolean;
}

/**
 * Renders an explanation for a terminal or a file.
 * @param options.evidence adds the evidence for each line, and everything else that the run recorded
 * @param options.command the command that explains this run
 * @param options.withHead false if the verdict is already on the screen
 */
export function renderExplanation(
  explanation: Explanation,
  options: Layout & { evidence?: boolean; command?: string; withHead?: boolean },
): string {
  const screen = { ...screenOf(options), evidence: options.evidence === true };
  const { paint, width, evidence } = screen;
  const { verdict, heading, startedAt, summary, conditions, windows, throughout, outages, findings } =
    explanation;
  const name = printable(heading);
  const inStories = outages.flatMap((each) => each.windows);
  const hint = `Evidence for each line: ${options.command ?? 'lab explain'} --evidence, or report.html of the run`;
  const sections = [
    [
      `${paint(verdictStyle[verdict], verdict.toUpperCase())}  ${paint('bold', name)}, ${printable(dateOf(startedAt))}`,
      ...wrap(summary, width),
    ],
    ...outages.map(({ title, rows }) => titled(printable(title), timelineLines(rows, screen), paint)),
    ...explanation.inspections.map((inspection) => differenceLines(inspection, screen)),
    ...windows.map((window) => windowLines(window, inStories.includes(window.name), screen)),
    titled('What the audit predicted', findingLines(findings, width), paint),
    titled('What you can change', changeLines(explanation, width), paint),
    lockLines(explanation, screen),
    titled('During the whole run', evidence ? indented(throughout, width) : [], paint),
    [...(evidence ? [] : [hint]), ...conditions].flatMap((sentence) => wrap(sentence, width)),
  ];
  return paragraphs(options.withHead === false ? sections.slice(1) : sections);
}

const longDate = new Intl.DateTimeFormat('en-GB', { dateStyle: 'long', timeZone: 'UTC' });

/** `18 December 2026, 15:00 UTC`; a time that is not ISO 8601 is left unchanged. */
function dateOf(iso: string): string {
  const time = /^\d{4}-\d\d-\d\dT(\d\d:\d\d):\d\d(?:\.\d+)?Z$/.exec(iso)?.[1];
  const date = new Date(iso);
  return time === undefined || Number.isNaN(date.getTime()) ? iso : `${longDate.format(date)}, ${time} UTC`;
}

function indented(sentences: readonly string[], width: number): string[] {
  return sentences.flatMap((sentence) => hanging('  ', sentence, width));
}

/**
 * If a stall began this late in its window or later, its timeline starts with "writes stop" instead of the
 * window's title.
 */
const immediateSeconds = 1;

/**
 * Renders a timeline from the beginning of the stall to the next write, followed by anything unusual.
 * @param hasStory true if the story of an outage already covers this window
 */
function windowLines(window: ExplainedWindow, hasStory: boolean, screen: ExplainScreen): string[] {
  const { name, title, stallSeconds, beganAfterSeconds, lead, parts, errors, host, prediction } = window;
  const { width, paint, evidence } = screen;
  const isOrdinary = (stallSeconds ?? Infinity) < ordinaryWriteSeconds && parts.at(-1)?.phase !== 'open';
  if ((hasStory || isOrdinary) && !evidence) return [];
  const heading = stallSeconds === null ? 'No write acknowledged' : `Stall of ${shortSeconds(stallSeconds)}`;
  const delaySeconds = beganAfterSeconds ?? 0;
  const first =
    delaySeconds < immediateSeconds
      ? { at: 0, event: title, note: '' }
      : { at: 0, event: 'writes stop', note: `${shortSeconds(delaySeconds)} after the window began` };
  const others = evidence
    ? [lead, ...window.budget, ...prediction, ...window.clients, ...errors, ...window.network, ...host]
    : [...errors, ...host, ...(window.isUnexpected ? prediction.slice(-1) : [])];
  return [
    paint('bold', printable(`${heading} (${name})`)),
    ...(parts.length > 1 && !isOrdinary
      ? timelineLines([first, ...rowsOf(parts, evidence)], screen)
      : indented(isOrdinary ? [] : [parts[0]?.sentence ?? lead], width)),
    ...indented([window.blameless, ...others].filter(Boolean), width),
  ];
}

function rowsOf(parts: readonly ExplainedPart[], withEvidence: boolean): StoryRow[] {
  return parts
    .filter(({ seconds }) => seconds !== null && seconds >= 0.05)
    .map(({ endsAfterSeconds, event, note, evidence }) => ({
      at: endsAfterSeconds ?? 0,
      event,
      note,
      quotes: withEvidence ? [evidence] : [],
    }));
}

function changeLines(explanation: Explanation, width: number): string[] {
  const { savings, ineffective, prevention } = explanation;
  const stallSavings = savings.filter(({ savesSeconds }) => savesSeconds !== 0);
  const rows = [
    ...stallSavings.map(savingRow),
    ...ineffective.map(({ setting, value, why }) => ({ name: setting, value, effect: `${why}.` })),
  ];
  const widest = (cells: readonly string[]): number => Math.max(0, ...cells.map(({ length }) => length));
  const nameWidth = widest(rows.map(({ name }) => printable(name)));
  const valueWidth = widest(rows.map(({ value }) => printable(value)));
  const lead = (name: string, value: string): string =>
    `  ${printable(name).padEnd(nameWidth)}  ${printable(value).padEnd(valueWidth)}  `;
  const edits = stallSavings.flatMap(({ advice: { lines = [] } }) => lines.map((line) => `Change ${line}`));
  const set = stallSavings.find(({ advice }) => advice.set !== undefined)?.advice.set;
  const tryIt =
    set === undefined ? [] : [`Try it: repeat the run with ${setOptions(set)} added, then run lab compare`];
  return [
    ...remedyLines(explanation.remedies, width - 2).map((line) => `  ${line}`),
    ...(prevention === undefined ? [] : indented([prevention.change], width)),
    ...rows.flatMap(({ name, value, effect }) => hanging(lead(name, value), effect, width)),
    ...indented([...edits, ...tryIt], width),
  ];
}

function savingRow({ advice, phase, range }: Saving): { name: string; value: string; effect: string } {
  const { change, setting, reason = '' } = advice;
  if (setting === undefined) return { name: phase, value: '', effect: `${change}. ${caveats(advice)}` };
  const gain = range === undefined ? `${reason}.` : savingText(advice, gainInWords(range));
  return {
    name: setting.name,
    value: `${setting.from} -> ${setting.to}`,
    effect: `${gain} ${caveats(advice)}`,
  };
}

function caveats(advice: Advice): string {
  return `${capitalised(advice.risk ?? '')}. ${testedOnSentence(advice)}`;
}

/**
 * Returns e.g. `saves about 7 s, with keepalive=1.` The caller prints the change's first setting; this adds
 * the others.
 */
function savingText({ set = [] }: Advice, gain: string): string {
  const others = set.slice(1);
  return `saves ${gain}${others.length === 0 ? '' : `, with ${listed(others)}`}.`;
}

/** How long no client could lock a file, by cause, and what would shorten that. */
function lockLines({ locking, savings }: Explanation, screen: ExplainScreen): string[] {
  if (locking === null) return [];
  const { width, paint, evidence } = screen;
  const length = `${locking.open ? 'at least ' : ''}${shortSeconds(locking.seconds)}`;
  const causes = locking.parts.flatMap(({ phase, seconds }) =>
    seconds === null || seconds < 0.05 ? [] : [`${phaseLabel(phase)} ${shortSeconds(seconds)}`],
  );
  const gains = savings
    .filter(({ savesLockSeconds }) => savesLockSeconds > 0)
    .map(({ advice, savesSeconds, savesLockSeconds }) => {
      const { name = '', to = '' } = advice.setting ?? {};
      const risk = savesSeconds === 0 ? ` ${caveats(advice)}` : '';
      return `${name}=${to} ${savingText(advice, `about ${aboutSeconds(savesLockSeconds)}`)}${risk}`;
    });
  const lines = evidence
    ? timelineLines(rowsOf(locking.parts, true), screen)
    : indented([`${capitalised(causes.join(', '))}.`], width);
  return titled(`Locks: unavailable for ${length}`, [...lines, ...indented(gains, width)], paint);
}
