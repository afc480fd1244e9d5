/** The sections that only `lab explain` has. */
import { ineffectiveSettings } from '../../../lab/advice/ineffective-settings.ts';
import { remediesOf } from '../../../lab/advice/remedies.ts';
import type { Saving } from '../../../lab/advice/saving.ts';
import { savingsOf } from '../../../lab/advice/savings.ts';
import { splitBrainAdvice } from '../../../lab/advice/split-brain.ts';
import type { Advice } from '../../../lab/results/advice.ts';
import { longestLockWait } from '../../../lab/results/clients/lock-wait.ts';
import { shortSeconds } from '../../../lab/results/figures.ts';
import { phaseLabel } from '../../../lab/results/phases.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import { indented, paragraph, paragraphs, section, timeline } from '../../document/blocks.ts';
import type { Content, TimelineRow } from '../../document/model.ts';
import { table } from '../../document/table.ts';
import { aboutSeconds, capitalised, listed } from '../../shared/figures.ts';
import { gainInWords, testedOnSentence } from '../advice-words.ts';
import { explainWindow, type ExplainedWindow } from '../explain.ts';
import { lockPartsOf, ordinaryWriteSeconds, type ExplainedPart } from '../explain/parts.ts';
import { throughoutSentences } from '../explain/throughout.ts';
import { storiesOf } from '../story.ts';
import { remedyBlocks, tryItParagraph } from './advice.ts';

/** Without evidence, a window is left out if the story of an outage covers it, or if it had no stall. */
export function windowSections(record: RunRecord, withEvidence: boolean): Content {
  const inStories = storiesOf(record).flatMap(({ windows }) => windows);
  return record.windows
    .map((window) => explainWindow(window, record))
    .filter((window) => withEvidence || !(inStories.includes(window.name) || isOrdinary(window)))
    .map((window) => windowSection(window, withEvidence));
}

const isOrdinary = ({ stallSeconds, parts }: ExplainedWindow): boolean =>
  (stallSeconds ?? Infinity) < ordinaryWriteSeconds && parts.at(-1)?.phase !== 'open';

/**
 * If a stall began this late in its window or later, its timeline starts with "writes stop" instead of the
 * window's title.
 */
const immediateSeconds = 1;

/** A timeline from the beginning of the stall to the next write, followed by anything unusual. */
function windowSection(window: ExplainedWindow, withEvidence: boolean): Content {
  const { name, title, stallSeconds, beganAfterSeconds, lead, parts, errors, host, prediction } = window;
  const heading = stallSeconds === null ? 'No write acknowledged' : `Stall of ${shortSeconds(stallSeconds)}`;
  const delaySeconds = beganAfterSeconds ?? 0;
  const first =
    delaySeconds < immediateSeconds
      ? { seconds: 0, event: title, note: '' }
      : { seconds: 0, event: 'writes stop', note: `${shortSeconds(delaySeconds)} after the window began` };
  const steps =
    parts.length > 1
      ? timeline(name, [first, ...rowsOf(parts, withEvidence)])
      : indented(paragraph(parts[0]?.sentence ?? lead));
  const others = withEvidence
    ? [lead, ...window.budget, ...prediction, ...window.clients, ...errors, ...window.network, ...host]
    : [...errors, ...host, ...(window.isUnexpected ? prediction.slice(-1) : [])];
  return section(`${heading} (${name})`, [
    !isOrdinary(window) && steps,
    indented(paragraphs([window.blameless, ...others])),
  ]);
}

function rowsOf(parts: readonly ExplainedPart[], withEvidence: boolean): TimelineRow[] {
  return parts
    .filter(({ seconds }) => seconds !== null && seconds >= 0.05)
    .map(({ endsAfterSeconds, event, note, evidence }) => ({
      seconds: endsAfterSeconds ?? 0,
      event,
      note,
      quotes: withEvidence ? [evidence] : [],
    }));
}

export function explainedChangeSection(record: RunRecord): Content {
  const savings = savingsOf(record).filter(({ savesSeconds }) => savesSeconds !== 0);
  const rows = [
    ...savings.map(savingRow),
    ...ineffectiveSettings(record).map(({ setting, value, why }) => [setting, value, `${why}.`]),
  ];
  const content = [
    remediesOf(record).map(remedyBlocks),
    paragraph(splitBrainAdvice(record)?.change),
    table('Changes', [{}, {}, { wraps: true }], rows),
    savings.map(({ advice: { lines = [] } }) => lines.map((line) => paragraph(`Change ${line}`))),
    tryItParagraph(savings),
  ];
  return section('What you can change', indented(content));
}

function savingRow({ advice, phase, range }: Saving): string[] {
  const { change, setting, reason = '' } = advice;
  if (setting === undefined) return [phase, '', `${change}. ${caveats(advice)}`];
  const gain = range === undefined ? `${reason}.` : savingText(advice, gainInWords(range));
  return [setting.name, `${setting.from} -> ${setting.to}`, `${gain} ${caveats(advice)}`];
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
export function lockSection(record: RunRecord, withEvidence: boolean): Content {
  const wait = longestLockWait(record);
  if (wait === undefined) return [];
  const parts = lockPartsOf(wait);
  const causes = parts.flatMap(({ phase, seconds }) =>
    seconds === null || seconds < 0.05 ? [] : [`${phaseLabel(phase)} ${shortSeconds(seconds)}`],
  );
  const gains = savingsOf(record)
    .filter(({ savesLockSeconds }) => savesLockSeconds > 0)
    .map(({ advice, savesSeconds, savesLockSeconds }) => {
      const { name = '', to = '' } = advice.setting ?? {};
      const risk = savesSeconds === 0 ? ` ${caveats(advice)}` : '';
      return `${name}=${to} ${savingText(advice, `about ${aboutSeconds(savesLockSeconds)}`)}${risk}`;
    });
  return section(`Locks: unavailable for ${wait.open ? 'at least ' : ''}${shortSeconds(wait.seconds)}`, [
    withEvidence
      ? timeline('Locks', rowsOf(parts, true))
      : indented(paragraph(`${capitalised(causes.join(', '))}.`)),
    indented(paragraphs(gains)),
  ]);
}

export function throughoutSection(record: RunRecord, withEvidence: boolean): Content {
  return withEvidence && section('During the whole run', indented(paragraphs(throughoutSentences(record))));
}
