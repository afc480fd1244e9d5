// The evidence that follows the causes of a stall in a summary, from the latest back to the first.
import { chainOf, differenceBehind } from '../../lab/explain/before-that.ts';
import type { Departure } from '../../lab/explain/departures.ts';
import { runOf } from '../../lab/explain/evidence/run.ts';
import { firstTroubles, type FirstTrouble } from '../../lab/explain/first-trouble.ts';
import { mainOutage } from '../../lab/explain/main-outage.ts';
import type { Outage } from '../../lab/explain/outages.ts';
import { happeningsOf } from '../../lab/explain/story/happenings.ts';
import { shortSeconds } from '../../lab/results/figures.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { differenceInWords } from './differences.ts';
import { capitalised } from '../shared/figures.ts';
import { longWaitMs } from '../../lab/explain/evidence/events.ts';

const maxServers = 2;

/**
 * Tells what went wrong first in a run that has not passed, or whose stall no fault explains.
 * @param told the other sentences, which may quote a line already
 */
export function troubleSentences(record: RunRecord, told: readonly string[]): string[] {
  const main = mainOutage(record);
  const isExplained = main === undefined || main.isClean || main.trigger !== undefined;
  if (record.verdict === 'pass' && isExplained)
    return main?.isClean === false ? evidenceSentences(main, []) : [];
  const chain = chainOf(record).filter(({ text }) => isNew(text, told));
  const known = [...(main ? evidenceSentences(main, chain) : []), ...chainSentences(chain, record, told)];
  const troubles = firstTroubles(record)
    .slice(0, maxServers)
    .filter((each) => !isQuotedIn([...told, ...known], each) && !isNear(chain, each.node, each.atMs))
    .filter(({ atMs }) => chain.every((each) => each.atMs !== atMs));
  const firstMs = Math.min(...[...chain, ...troubles].map(({ atMs }) => atMs));
  return [
    ...known,
    ...troubles.map(
      (each) => `The first trouble on ${each.node}, ${whenText(each.atMs, main)}: ${quoted(each)}.`,
    ),
    ...triggerSentences(firstMs, record),
  ];
}

const isNew = (text: string, sentences: readonly string[]): boolean =>
  sentences.every((sentence) => !sentence.toLowerCase().includes(text.toLowerCase()));

function isQuotedIn(sentences: readonly string[], { text }: FirstTrouble): boolean {
  const quotes = sentences.join(' ').match(/(?<=“)[^”]+/g) ?? [];
  return quotes.some((quote) => quote.includes(text) || text.endsWith(quote));
}

/** The lines around the failure of a unit say no more than its own reason. */
function isNear(chain: readonly Departure[], node: string, atMs: number): boolean {
  return chain.some(
    (each) =>
      each.reason !== undefined &&
      each.of !== 'resource' &&
      each.node === node &&
      Math.abs(each.atMs - atMs) < 1000,
  );
}

function evidenceSentences(
  { evidence: { obstacle, line }, startMs }: Outage,
  chain: readonly Departure[],
): string[] {
  if (obstacle !== undefined) return [`The likeliest evidence: ${obstacle}.`];
  if (line === undefined || isNear(chain, line.node, line.atMs ?? NaN)) return [];
  if (chain.some(({ atMs, reason }) => atMs === line.atMs && reason !== undefined)) return [];
  const earlierSeconds = (startMs - (line.atMs ?? startMs)) / 1000;
  const earlier =
    earlierSeconds === Infinity ? ' before the run' : ` ${shortSeconds(earlierSeconds)} earlier`;
  return [`The likeliest evidence: ${line.node} logged “${line.text}”${earlierSeconds > 5 ? earlier : ''}.`];
}

function chainSentences(chain: readonly Departure[], record: RunRecord, told: readonly string[]): string[] {
  const main = mainOutage(record);
  const links = chain.map(({ text, reason, atMs }, n) => {
    const words = reason !== undefined && isNew(reason, told) ? `: “${reason}”` : '';
    // Without a cause, there is nothing for "that" to refer to.
    const followsCause = n > 0 || main?.causes.some(({ fromMs, event }) => atMs < (event?.atMs ?? fromMs));
    return followsCause === true
      ? `Before that, ${whenText(atMs, main)}, ${text}${words}.`
      : `${capitalised(whenText(atMs, main))}, ${text}${words}.`;
  });
  const last = chain.at(-1);
  const difference = last && differenceBehind(last, record);
  return difference === undefined
    ? links
    : [...links, `${last?.node ?? ''} differs from the healthy cluster (${differenceInWords(difference)}).`];
}

/** Names the last fault or command before the first trouble, unless the stall has named it. */
function triggerSentences(firstMs: number, record: RunRecord): string[] {
  const trigger = happeningsOf(runOf(record)).findLast(
    ({ category, atMs }) => category === 'trigger' && atMs <= firstMs,
  );
  const main = mainOutage(record);
  const namedMs = main?.trigger?.atMs ?? Infinity;
  if (firstMs >= (main?.startMs ?? Infinity) + longWaitMs || trigger === undefined || trigger.atMs >= namedMs)
    return [];
  return [`The trouble starts ${shortSeconds((firstMs - trigger.atMs) / 1000)} after ${trigger.text}.`];
}

function whenText(atMs: number, main: Outage | undefined): string {
  if (main === undefined) return `${shortSeconds(atMs / 1000)} into the run`;
  if (atMs > main.endMs) return `${shortSeconds((atMs - main.endMs) / 1000)} after the stall`;
  const seconds = (atMs - main.startMs) / 1000;
  if (Math.abs(seconds) < 1) return 'as the stall begins';
  return `${shortSeconds(Math.abs(seconds))} ${seconds < 0 ? 'before the stall' : 'into the stall'}`;
}

function quoted({ program, text, next }: FirstTrouble): string {
  const first = `“${program === '' ? '' : `${program}: `}${text}”`;
  return next === undefined ? first : `${first}, then “${next}”`;
}
