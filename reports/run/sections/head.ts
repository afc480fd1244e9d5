import { shortSeconds } from '../../../lab/results/figures.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import { circumstances, head, list, listing, paragraph } from '../../document/blocks.ts';
import type { Content, Text } from '../../document/model.ts';
import { cutAfter, joined, strong, styled, toned, unwrapped, verdictBadge } from '../../document/text.ts';
import { wallTime } from '../../shared/figures.ts';
import { cautionsOf } from '../explain.ts';
import { headingOf } from '../heading.ts';
import { provisoSentences } from '../provisos.ts';
import {
  brokenDetail,
  checksNotPassed,
  lockWaitSentence,
  shownVerdict,
  verdictSentence,
  summarySentences,
} from '../verdict.ts';
import { remedySection } from './advice.ts';

/**
 * The verdict and what happened. The last sentence is added to those of the verdict.
 * @param remedies come right after the causes
 */
function runHead(record: RunRecord, lastSentence: string, content: Content, remedies: Content = []): Content {
  const { lead, rest } = summarySentences(record);
  const [first = '', ...chain] = lead;
  const also = (sentences: readonly string[]): Content =>
    paragraph(sentences.join(' ').trim(), { look: 'also' });
  const provisos = provisoSentences(record).map((each) => also([each]));
  // A stand-in may be the cause of a failure. A pass only rests on it.
  const texts =
    record.verdict !== 'pass'
      ? [also(chain), provisos, remedies, also([...rest, lastSentence])]
      : [also([...chain, ...rest, lastSentence]), provisos];
  return head({
    verdict: verdictBadge(shownVerdict(record)),
    subject: strong(headingOf(record)),
    headline: keptTogether(record.faults[0]?.name ?? '', first),
    content: [texts, listing('output', brokenDetail(record)), content],
  });
}

/** A page would break a name such as `hard-halt` at its hyphen. */
function keptTogether(name: string, sentence: string): Text {
  if (name === '') return sentence;
  return sentence.split(name).map((part, i) => [i > 0 && styled('keep', name), part]);
}

/** @param withMessages false if the checks that did not pass get only their names */
export function summaryHead(record: RunRecord, withMessages: boolean): Content {
  const isBroken = record.broken !== null;
  const { named = [], quoted = [] } = Object.groupBy(checksNotPassed(record), ({ isInSummary }) =>
    isInSummary || !(withMessages || isBroken) ? 'named' : 'quoted',
  );
  const checkParagraph = (verdict: RunRecord['verdict'], text: Text): Content =>
    paragraph(text, { lead: toned(verdict, `${verdict}: `) });
  const names = (['fail', 'unknown'] as const).map((verdict) => {
    const own = named.filter((check) => check.verdict === verdict).map(({ name }) => name);
    return checkParagraph(verdict, joined(own, ', '));
  });
  const messages = quoted.map(({ name, verdict, message }) =>
    checkParagraph(verdict, cutAfter(2, `${name}: ${message}`)),
  );
  // An infrastructure failure makes most checks unknown, so their names say nothing.
  return runHead(
    record,
    '',
    [!isBroken && names, messages],
    record.verdict !== 'pass' && remedySection(record),
  );
}

export function pageHead(record: RunRecord): Content {
  const { broken, clients, measurement, startedAt, durationMs } = record;
  const checks = checksNotPassed(record).map(({ name, verdict, message }) => [
    verdictBadge(verdict),
    ' ',
    styled('message', [strong(name), ` ${message}`]),
  ]);
  const accelerator = record.accelerator === 'virtual' ? 'in virtual time' : `with ${record.accelerator}`;
  const kind = record.kind === 'project' ? 'a Vagrant project' : `${record.edition} edition`;
  const setup =
    record.kind === 'real' ? ['a real cluster'] : [record.title, kind, `${record.provider} ${accelerator}`];
  return runHead(record, broken === null ? lockWaitSentence(record) : '', [
    list(checks, { look: 'against' }),
    circumstances([...setup, wallTime(startedAt), `ran ${shortSeconds(durationMs / 1000)}`]),
    (clients.length > 0 || measurement !== undefined) && list(cautionsOf(record), { look: 'cautions' }),
  ]);
}

export function explanationHead(record: RunRecord): Content {
  return head({
    verdict: verdictBadge(shownVerdict(record)),
    subject: unwrapped([strong(headingOf(record)), `, ${dateOf(record.startedAt)}`]),
    headline: verdictSentence(record),
  });
}

/** `18 December 2026, 15:00 UTC`; a time that is not ISO 8601 is left unchanged. */
function dateOf(iso: string): string {
  const time = /^\d{4}-\d\d-\d\dT(\d\d:\d\d):\d\d(?:\.\d+)?Z$/.exec(iso)?.[1];
  const date = new Date(iso);
  if (time === undefined || Number.isNaN(date.getTime())) return iso;
  return `${date.toLocaleDateString('en-GB', { dateStyle: 'long', timeZone: 'UTC' })}, ${time} UTC`;
}
