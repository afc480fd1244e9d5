import { basename } from 'node:path/posix';
import type { RunRecord } from '../../lab/results/record.ts';
import { runOf } from '../../lab/explain/evidence/run.ts';
import { happeningsOf } from '../../lab/explain/story/happenings.ts';
import type { StoryLine } from '../../lab/explain/story/story-line.ts';
import type { Script, Statement } from '../../lab/results/cluster/twin-facts.ts';
import { withoutTokens } from '../../lab/util/text/secrets.ts';
import { listing } from '../document/blocks.ts';
import type { Listing } from '../document/model.ts';
import { heightOf } from '../document/terminal.ts';
import { mainOutage } from '../../lab/explain/main-outage.ts';

/**
 * Quotes, in up to `height` lines, the user's scripts and resource definitions that are named in the outage
 * timeline or in a phase. `lab` cannot see inside a running script, so it shows the code without blaming a
 * particular line.
 */
export function excerptsOf(record: RunRecord, scripts: Script[], height: number, width: number): Listing[] {
  const { story = happeningsOf(runOf(record)), startMs = Infinity, windows } = mainOutage(record) ?? {};
  const phases = (windows ?? record.windows).flatMap((window) => window.phases);
  const resources = story.flatMap(({ resource }) => resource ?? []);
  const definitions = [...new Set(resources.flatMap((each) => definitionOf(record, each) ?? []))];
  // Find the faults and operator's commands (category `trigger`) that led to the outage. Later commands are
  // usually repairs.
  const triggers = story.filter(({ category, atMs }) => category === 'trigger' && atMs < startMs + 1000);
  const names = [
    ...story.flatMap(({ setting = '' }) => namesIn({ text: setting })),
    ...story.flatMap(({ quotes = [] }) => quotes.map(({ program }) => program.replace(/\(.*/, ''))),
    ...[...triggers.flatMap(({ quotes = [] }) => quotes), ...definitions].flatMap(namesIn),
    ...resources,
    // The names of the files in citations such as `(start.sh:12)`.
    ...phases.flatMap(({ governedBy = '' }) => governedBy.match(/[\w.-]+(?=:\d+\))/g) ?? []),
  ];
  const scriptsNamed = (name: string): Script[] =>
    scripts.filter(([first]) => first && basename(first.file, '.service') === name);
  const mentioned = [...new Set(names)].flatMap(scriptsNamed);
  const called = [...new Set(mentioned.flat().flatMap(namesIn))].flatMap(scriptsNamed);
  const excerpts = [...new Set([...mentioned, ...called]), ...definitions.map((each) => [each])];
  const listings: Listing[] = [];
  let left = height;
  for (const [n, code] of excerpts.entries()) {
    // Reserve two output lines for the next excerpt, if there is room.
    const reserved = n < excerpts.length - 1 && left > 5 ? 2 : 0;
    const excerpt = excerptOf(code, story, left - reserved, width);
    if (excerpt !== undefined) listings.push(excerpt);
    left -= heightOf(excerpt, width);
  }
  return listings;
}

function definitionOf({ twin }: RunRecord, resource: string): Statement | undefined {
  const place = twin?.definitions[resource];
  return twin?.statements.find(({ file, line }) => file === place?.file && line === place.line);
}

/** Returns the last part of each path or agent in a text, e.g. `orders` for `systemd:orders.service`. */
const namesIn = ({ text }: { text: string }): string[] =>
  (text.match(/(?<=[/:])[\w.-]+(?![\w./-])/g) ?? []).map((name) => basename(name, '.service'));

/**
 * Returns as much of a script as fits, centred on the first line that is cited in the story or that resembles
 * a quoted message. If there is no such line, returns the start of the script, or nothing if less than half of
 * it fits.
 */
function excerptOf(
  code: Script,
  story: readonly StoryLine[],
  height: number,
  width: number,
): Listing | undefined {
  const citations = story.map(({ setting }) => setting).join();
  // Search the code for the first and last 15 characters of each logged message, because the middle is often
  // a variable.
  const fragments = story
    .flatMap(({ quotes = [], category }) => (category === 'trigger' ? [] : quotes))
    .flatMap(({ text }) => (text.length > 15 ? [text.slice(0, 15), text.slice(-15)] : []));
  const centre = code.findIndex(
    ({ text, file, line }) =>
      citations.includes(`(${file}:${line})`) || fragments.some((each) => text.includes(each)),
  );
  const minLength = centre < 0 ? code.length / 2 : 1;
  for (let length = Math.min(code.length, 10 * height); length >= minLength; length--) {
    const from = Math.max(0, Math.min(centre - Math.floor(length / 2), code.length - length));
    const numbered = code
      .slice(from, from + length)
      .map(({ text, line }) => `${line}│ ${withoutTokens(text)}`);
    const title = `${code[0]?.file ?? ''}${length < code.length ? ' (part)' : ''}`;
    const excerpt = listing('excerpt', [title, ...numbered]);
    if (heightOf(excerpt, width) <= height) return excerpt;
  }
  return undefined;
}
