import type { Change } from '../changes.ts';
import type { Explanation, ExplainedWindow } from '../explain.ts';
import { phaseLabel } from '../../../lab/results/phases.ts';
import { printable } from '../../../lab/util/printable.ts';
import { aboutSeconds, capitalised, shortSeconds } from '../../shared/figures.ts';
import { hanging, painter, verdictStyle, wrap, type Paint } from '../../shared/terminal-text.ts';
import { findingLines } from '../findings.ts';
import { timelineLines, type StoryRow } from '../story.ts';
import { ordinaryWriteSeconds, type ExplainedPart } from './parts.ts';
import { listed } from './words.ts';
import { trialSentence } from '../trial-sentence.ts';

interface Layout {
  width: number;
  paint: Paint;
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
  options: { colour: boolean; width: number; evidence?: boolean; command?: string; withHead?: boolean },
): string {
  const layout: Layout = {
    paint: painter(options.colour),
    width: Math.max(40, options.width),
    evidence: options.evidence === true,
  };
  const { paint, width, evidence } = layout;
  const { verdict, scenario, stack, startedAt, summary, conditions, windows, throughout, outages, findings } =
    explanation;
  const name = printable(`${scenario} on ${stack}`);
  const sections = [
    [
      `${paint(verdictStyle[verdict], verdict.toUpperCase())}  ${paint('bold', name)}, ${printable(dateOf(startedAt))}`,
      ...wrap(summary, width),
    ],
    ...outages.map(({ title, rows }) => titled(printable(title), timelineLines(rows, width, paint), paint)),
    ...windows.map((window) =>
      windowLines(
        window,
        outages.some((each) => each.windows.includes(window.name)),
        layout,
      ),
    ),
    titled('What the audit predicted', findingLines(findings, width), paint),
    titled('What you can change', changeLines(explanation, width), paint),
    lockLines(explanation, layout),
    titled('During the whole run', evidence ? indented(throughout, width) : [], paint),
    [
      ...(evidence
        ? []
        : wrap(
            `Evidence for each line: ${options.command ?? 'lab explain'} --evidence, or report.html of the run`,
            width,
          )),
      ...conditions.flatMap((sentence) => wrap(sentence, width)),
    ],
  ];
  return `${(options.withHead === false ? sections.slice(1) : sections)
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

const monthsAndDay = new Intl.DateTimeFormat('en-GB', { dateStyle: 'long', timeZone: 'UTC' });

/** `18 December 2026, 15:00 UTC`; what is not ISO 8601 is shown as it is. */
function dateOf(iso: string): string {
  const time = /^\d{4}-\d\d-\d\dT(\d\d:\d\d):\d\d(?:\.\d+)?Z$/.exec(iso)?.[1];
  const date = new Date(iso);
  return time === undefined || Number.isNaN(date.getTime())
    ? iso
    : `${monthsAndDay.format(date)}, ${time} UTC`;
}

function titled(title: string, lines: readonly string[], paint: Paint): string[] {
  return lines.length === 0 ? [] : [paint('bold', title), ...lines];
}

function indented(sentences: readonly string[], width: number): string[] {
  return sentences.flatMap((sentence) => hanging('  ', sentence, width));
}

/** A stall that began later than this is not the immediate effect of what opened its window. */
const immediateSeconds = 1;

/**
 * A timeline from the beginning of the stall to the next write, then whatever was unusual.
 * @param isTold the story of an outage has told it already
 */
function windowLines(window: ExplainedWindow, isTold: boolean, layout: Layout): string[] {
  const { name, title, stallSeconds, beganAfterSeconds, lead, parts, errors, host, prediction } = window;
  const { width, paint, evidence } = layout;
  const isOrdinary = (stallSeconds ?? Infinity) < ordinaryWriteSeconds && parts.at(-1)?.phase !== 'open';
  if ((isTold || isOrdinary) && !evidence) return [];
  const heading = paint(
    'bold',
    printable(
      stallSeconds === null
        ? `No write acknowledged (${name})`
        : `Stall of ${shortSeconds(stallSeconds)} (${name})`,
    ),
  );
  const late = beganAfterSeconds ?? 0;
  const first =
    late < immediateSeconds
      ? { at: 0, event: title, note: '' }
      : { at: 0, event: 'writes stop', note: `${shortSeconds(late)} after the window began` };
  const others = evidence
    ? [lead, ...window.budget, ...prediction, ...window.clients, ...errors, ...window.network, ...host]
    : [...errors, ...host, ...(window.isUnexpected ? prediction.slice(-1) : [])];
  return [
    heading,
    ...(parts.length > 1 && !isOrdinary
      ? timelineLines([first, ...rowsOf(parts, evidence)], width, paint)
      : indented([isOrdinary ? 'No write stalled.' : (parts[0]?.sentence ?? lead)], width)),
    ...indented(
      [window.blameless, ...others].filter((each) => each !== ''),
      width,
    ),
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
  const { changes, ineffective, prevention } = explanation;
  const ofStalls = changes.filter(({ savesSeconds }) => savesSeconds !== 0);
  const named = [
    ...ofStalls.map((change) =>
      change.setting === null
        ? { name: change.phase, value: '', effect: `${change.change}. ${caveats(change)}` }
        : {
            name: change.setting,
            value: `${change.from ?? ''} -> ${change.to ?? ''}`,
            effect: `${change.savesSeconds === null ? `${change.reason}.` : gainOf(change, change.savesSeconds)} ${caveats(change)}`,
          },
    ),
    ...ineffective.map(({ setting, value, why }) => ({ name: setting, value, effect: `${why}.` })),
  ];
  const widest = (cells: readonly string[]): number => Math.max(0, ...cells.map(({ length }) => length));
  const nameWidth = widest(named.map(({ name }) => printable(name)));
  const valueWidth = widest(named.map(({ value }) => printable(value)));
  const option = ofStalls.find((change) => change.option !== null)?.option;
  return [
    ...(prevention === '' ? [] : indented([prevention], width)),
    ...named.flatMap(({ name, value, effect }) =>
      hanging(
        `  ${printable(name).padEnd(nameWidth)}  ${printable(value).padEnd(valueWidth)}  `,
        effect,
        width,
      ),
    ),
    ...ofStalls.flatMap(({ lines = [] }) =>
      indented(
        lines.map((line) => `Change ${line}`),
        width,
      ),
    ),
    ...(option === undefined || option === null
      ? []
      : indented([`Try it: repeat the run with ${option} added, then run lab compare`], width)),
  ];
}

function caveats({ risk, ...change }: Change): string {
  return `${capitalised(risk)}. ${trialSentence(change)}`;
}

/** `saves about 7 s, with keepalive=1.` */
function gainOf({ change }: Change, seconds: number): string {
  const others = change.split(' ').slice(1);
  return `saves about ${aboutSeconds(seconds)}${others.length === 0 ? '' : `, with ${listed(others)}`}.`;
}

/** How long no client could lock a file, by cause, and what would shorten that. */
function lockLines({ locking, changes }: Explanation, layout: Layout): string[] {
  if (locking === null) return [];
  const { width, paint, evidence } = layout;
  const length = `${locking.open ? 'at least ' : ''}${shortSeconds(locking.seconds)}`;
  const causes = locking.parts.flatMap(({ phase, seconds }) =>
    seconds === null || seconds < 0.05 ? [] : [`${phaseLabel(phase)} ${shortSeconds(seconds)}`],
  );
  const gains = changes
    .filter(({ savesLockSeconds }) => savesLockSeconds > 0)
    .map((change) => {
      const risk = change.savesSeconds === 0 ? ` ${caveats(change)}` : '';
      return `${change.setting ?? ''}=${change.to ?? ''} ${gainOf(change, change.savesLockSeconds)}${risk}`;
    });
  return titled(
    `Locks: unavailable for ${length}`,
    [
      ...(evidence
        ? timelineLines(rowsOf(locking.parts, true), width, paint)
        : indented([`${capitalised(causes.join(', '))}.`], width)),
      ...indented(gains, width),
    ],
    paint,
  );
}
