// Asks why again: follows what a cause names back to when it left its healthy state, and so on. The order of time
// and a shared name do not prove a cause, so reports say "before that".
import type { RunRecord } from '../results/record.ts';
import { departuresOf, type Departure } from './departures.ts';
import { differencesAt, type Difference } from './evidence/inspections.ts';
import { runOf } from './evidence/run.ts';
import { firstTroubles } from './first-trouble.ts';
import { mainOutage } from './main-outage.ts';
import { outagesOf, type Outage } from './outages.ts';

/** Something to ask why about. */
interface Question {
  /** What is known about it. Its words are looked up among the departures. */
  texts: readonly (string | undefined)[];
  /** The server on which it happened. A unit is only looked for there, and on the servers that the texts name. */
  node: string | undefined;
  atMs: number;
  /** If a whole server went down, everything on it is of interest. */
  isServerDown?: boolean;
}

const maxLinks = 3;

/** Returns the departures behind the main outage, or else behind the first trouble, the latest first. */
export function chainOf(record: RunRecord): Departure[] {
  const main = mainOutage(record);
  // What came before an earlier outage belongs to that one.
  const sinceMs = outagesOf(record).findLast(({ endMs }) => endMs <= (main?.startMs ?? 0))?.endMs ?? 0;
  const causesMs = main?.causes.flatMap(({ event }) => event?.atMs ?? []) ?? [];
  const candidates = departuresOf(runOf(record)).filter(
    ({ atMs }) => atMs >= sinceMs && !causesMs.includes(atMs),
  );
  const chain: Departure[] = [];
  let questions = firstQuestions(record, main);
  while (chain.length < maxLinks) {
    const open = candidates.filter(({ name }) => chain.every((each) => each.name !== name));
    const [link] = questions.flatMap((question) => open.find((each) => answers(each, question)) ?? []);
    if (link === undefined) break;
    chain.push(link);
    const { text, reason, node, atMs, of } = link;
    questions = [{ texts: [text, reason], node, atMs, isServerDown: of === 'server' }];
  }
  return chain;
}

function firstQuestions(record: RunRecord, main: Outage | undefined): Question[] {
  const ofCauses = (main?.causes ?? []).map(
    ({ because, reason, resource, server, event, fromMs }): Question => ({
      texts: [because, reason, resource],
      node: server,
      atMs: Math.min(event?.atMs ?? Infinity, fromMs),
    }),
  );
  const ofLines = [main?.evidence.line, ...firstTroubles(record)].flatMap((line) =>
    line === undefined
      ? []
      : { texts: [line.program, line.text], node: line.node, atMs: (line.atMs ?? 0) + 1 },
  );
  const ofUnits = differencesOf(record)
    .filter(({ topic, change }) =>
      topic === 'failed-unit' ? change === 'added' : topic === 'unit' && change === 'missing',
    )
    .map(({ line, machine }) => ({ texts: [line], node: machine, atMs: main?.startMs ?? Infinity }));
  return [...ofCauses, ...ofLines, ...ofUnits];
}

function answers({ of, name, node, atMs }: Departure, question: Question): boolean {
  const words = wordsOf(question.texts);
  const isThere = node === (question.node ?? node) || words.has(node ?? '');
  if (atMs >= question.atMs || (of === 'unit' && !isThere)) return false;
  if (question.isServerDown === true && isThere && of === 'resource') return true;
  return words.has(name);
}

/** Returns the words of texts in lower case, with units also by their short names. */
export function wordsOf(texts: readonly (string | undefined)[]): Set<string> {
  const words =
    texts
      .join(' ')
      .toLowerCase()
      .match(/[\w/@-]+(?:\.[\w/@-]+)*/g) ?? [];
  return new Set(words.flatMap((word) => [word, word.replace(/\.service$/, '')]));
}

function differencesOf(record: RunRecord): Difference[] {
  return (record.inspections?.outages ?? []).flatMap((each) => differencesAt(each, record));
}

/** Returns a change to a server's files that names what the chain ends with. */
export function differenceBehind(
  { node, name, reason }: Departure,
  record: RunRecord,
): Difference | undefined {
  // Plain words and the names of the servers are in too many lines.
  const isDistinctive = (word: string): boolean => /[a-z].*[\d_./-]/.test(word) && !(word in record.versions);
  const names = [name, ...wordsOf([reason]).values().filter(isDistinctive)];
  return differencesOf(record).find(
    ({ machine, topic, line }) =>
      machine === node &&
      ['edit', 'hosts', 'file'].includes(topic) &&
      names.some((each) => wordsOf([line]).has(each)),
  );
}
