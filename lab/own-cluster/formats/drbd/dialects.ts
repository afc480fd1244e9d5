import type { Line, Place } from '../../source.ts';
import type { BlockNode } from '../blocks.ts';
import { parseDrbd } from './syntax.ts';

/** A statement of drbd.conf: an option (`words;`) or a section (`words { inner }`). */
interface Statement {
  words: string[];
  inner?: Statement[];
  at: Place;
}

const sections = ['disk', 'net', 'options', 'handlers', 'startup'];

/**
 * The sections to which DRBD 8.4 and 9 have moved the options of `syncer`. Options not listed here have moved
 * to `disk`.
 */
const movedFromSyncer = {
  net: ['verify-alg', 'csums-alg', 'use-rle'],
  options: ['cpu-mask', 'on-no-data-accessible'],
};
const renamedInSyncer = new Map([
  ['rate', 'resync-rate'],
  ['after', 'resync-after'],
]);

/**
 * Matches DRBD 9 options that make no difference with two replicas and a cluster manager. `quorum` matches
 * only if it is off. Options such as on-no-quorum always match, because they have no effect without `quorum`.
 */
const droppableFor84 =
  /^(?:node-id|auto-promote(?:-timeout)?|on-no-quorum|quorum-minimum-redundancy|peer-ack-\w+|twopc-[\w-]+|max-peers) |^(?:quorum off|transport tcp|tls no|bitmap yes)$/;

/**
 * Moves the options out of the section `syncer`. Debian's drbdadm refuses that section for DRBD 9; newer ones
 * accept it.
 */
export function withoutSyncer(lines: readonly Line[]): Line[] {
  return toLines(
    rewrite(parseDrbd(lines).map(statementOf), (inner) =>
      mergeSections(inner.flatMap(splitSection('syncer', fromSyncer))),
    ),
  );
}

/**
 * Translates a DRBD 9 configuration to the syntax of 8.4. Features that 8.4 lacks are left in, so that
 * drbdadm 8.4 refuses them.
 */
export function translateTo84(lines: readonly Line[]): Line[] {
  const translate = (inner: Statement[]): Statement[] =>
    mergeSections(withoutConnections(inner).flatMap(splitSection('net', fencingToDisk))).flatMap((each) => {
      if (droppableFor84.test(each.words.join(' ').replaceAll('"', ''))) return [];
      return {
        ...each,
        words: each.words.map((word) => word.replace(/(crm-(?:un)?fence-peer)\.9\.sh/, '$1.sh')),
      };
    });
  return toLines(rewrite(parseDrbd(withoutSyncer(lines)).map(statementOf), translate));
}

function statementOf({ words, children, openedAt, at }: BlockNode): Statement {
  return {
    words: words.map(({ text }) => text),
    at,
    ...(openedAt !== undefined && { inner: children.map(statementOf) }),
  };
}

/** Prints one statement per line. Each line records where its statement is in the user's files. */
function toLines(statements: readonly Statement[], indent = ''): Line[] {
  return statements.flatMap(({ words, inner, at }) =>
    inner === undefined
      ? [{ text: `${indent}${words.join(' ')};`, at }]
      : [
          { text: `${indent}${words.join(' ')} {`, at },
          ...toLines(inner, `${indent}  `),
          { text: `${indent}}`, at },
        ],
  );
}

/** Changes the content of each section, from the outside in. */
function rewrite(statements: Statement[], change: (inner: Statement[]) => Statement[]): Statement[] {
  return change(statements).map((each) =>
    each.inner ? { ...each, inner: rewrite(each.inner, change) } : each,
  );
}

/**
 * Returns a function that splits the section `name` into one section per option. `move` chooses the new
 * section of each option.
 */
const splitSection =
  (name: string, move: (option: Statement) => [section: string, option: Statement]) =>
  (statement: Statement): Statement[] =>
    statement.words[0] !== name || statement.inner === undefined
      ? [statement]
      : statement.inner
          .map(move)
          .map(([section, option]) => ({ words: [section], inner: [option], at: option.at }));

function fromSyncer({ words: [name = '', ...value], at }: Statement): [string, Statement] {
  const section = Object.entries(movedFromSyncer).find(([, names]) => names.includes(name))?.[0] ?? 'disk';
  return [section, { words: [renamedInSyncer.get(name) ?? name, ...value], at }];
}

function fencingToDisk(option: Statement): [string, Statement] {
  return [option.words[0] === 'fencing' ? 'disk' : 'net', option];
}

/**
 * Merges sections with the same name, because drbdadm allows each section only once. If an option is
 * repeated, the last one wins.
 */
function mergeSections(statements: readonly Statement[]): Statement[] {
  const isSection = ({ words: [name = ''], inner }: Statement): boolean =>
    inner !== undefined && sections.includes(name);
  return statements.flatMap((statement) => {
    if (!isSection(statement)) return statement;
    const same = statements.filter((each) => isSection(each) && each.words[0] === statement.words[0]);
    const options = new Map(same.flatMap(({ inner = [] }) => inner).map((each) => [each.words[0], each]));
    return same[0] === statement ? { ...statement, inner: [...options.values()] } : [];
  });
}

/**
 * If a resource has exactly one connection, moves its addresses to the `on` sections, and its options to the
 * resource.
 */
function withoutConnections(statements: readonly Statement[]): Statement[] {
  const named = (among: readonly Statement[], pattern: RegExp): Statement[] =>
    among.filter(({ words: [name = ''] }) => pattern.test(name));
  const [connection, ...further] = named(statements, /^connection(?:-mesh)?$/);
  const paths = named(connection?.inner ?? [], /^path$/);
  if (connection?.inner === undefined || further.length > 0 || paths.length > 1) return [...statements];
  const ends = named(paths[0]?.inner ?? connection.inner, /^host$/);
  const withAddress = (host: Statement): Statement => {
    const end = ends.find(
      ({ words }) => words[1]?.replaceAll('"', '') === host.words[1]?.replaceAll('"', ''),
    );
    const [, , keyword, ...value] = end?.words ?? [];
    if (host.words[0] !== 'on' || end === undefined || keyword === undefined) return host;
    const [own] = named(host.inner ?? [], /^address$/);
    const words =
      keyword === 'port'
        ? (own?.words ?? []).map((word) => word.replace(/:\d+$/, `:${value.join('')}`))
        : [keyword, ...value];
    return { ...host, inner: [...(host.inner ?? []).filter((each) => each !== own), { words, at: end.at }] };
  };
  return [
    ...statements.filter((each) => each !== connection).map(withAddress),
    ...connection.inner.filter(({ words: [name = ''] }) => !['host', 'hosts', 'path'].includes(name)),
  ];
}
