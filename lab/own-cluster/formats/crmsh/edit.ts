// Edits the output of `crm configure show`, and scripts with the same statements.
import {
  CannotEdit,
  withMember,
  type AttributeEdit,
  type CibEdit,
  type ConstraintEdit,
  type DefaultEdit,
  type NewResource,
  type OperationEdit,
  type Position,
  type ResourceEdit,
} from '../edit.ts';
import { indentAt, insert, lineEnd, linesBelow, replace, startsLine, type Splice } from '../splice.ts';
import {
  clausesOf,
  isPair,
  newValue,
  pairsNamed,
  pairsText,
  pairText,
  textBefore,
  valueIn,
  wordsAfter,
  type Clause,
} from '../words.ts';
import { currentRole } from '../../model/cib.ts';
import type { Token } from '../../source.ts';
import { linesIn } from '../tokens.ts';
import { withoutPrefix, parseCrmsh } from './syntax.ts';
import { callsOf } from '../../shell/written-commands.ts';
import { crmWordsOf } from '../../shell/cluster-commands.ts';
import { prompt } from '../../shell/transcript.ts';

const resourceKeywords = ['primitive', 'group', 'clone', 'ms', 'master'];
const constraintKeywords = ['location', 'colocation', 'collocation', 'order'];
const keywords = [...resourceKeywords, ...constraintKeywords, 'property', 'rsc_defaults', 'op_defaults'];
const clauseKeywords = ['params', 'meta', 'op', 'op_params', 'op_meta', 'utilization', 'operations'];

interface Definition {
  keyword: Token;
  /** All words, beginning with the keyword. */
  words: Token[];
  /** What another statement in this place needs before its keyword, such as `crm configure`. */
  prefix: string;
}

const promptOrIndent = new RegExp(`${prompt}|^[ \\t]*`);

/** Returns the statements of the configuration: the arguments of `crm configure`, and all other lines. */
function definitionsIn(text: string): Definition[] {
  const calls = callsOf('crm', text).filter((call) => crmWordsOf(call)[0]?.text === 'configure');
  const ofCalls = calls.flatMap((call) => {
    const [, keyword, ...rest] = crmWordsOf(call);
    if (keyword === undefined) return [];
    const [start = ''] = promptOrIndent.exec(textBefore(text, call)) ?? [];
    return { keyword, words: [keyword, ...rest], prefix: start + text.slice(call.from, keyword.from) };
  });
  const linesOfCalls = new Set(calls.map(({ words }) => words[0].at.line));
  const lines = linesIn(text).map((line) => ({
    ...line,
    text: withoutPrefix(line.text).padStart(line.text.length),
  }));
  const others = parseCrmsh(lines).flatMap(({ words, at }) => {
    const [keyword] = words;
    if (keyword === undefined || linesOfCalls.has(at.line)) return [];
    return { keyword, words, prefix: textBefore(text, keyword) };
  });
  return [...ofCalls, ...others]
    .filter(({ keyword }) => keywords.includes(keyword.text))
    .sort((a, b) => a.keyword.from - b.keyword.from);
}

function definitionOf(text: string, id: string): Definition | undefined {
  return definitionsIn(text).findLast(
    ({ keyword, words }) => resourceKeywords.includes(keyword.text) && words[1]?.text === id,
  );
}

const lastOf = ({ keyword, words }: Definition): Token => words.at(-1) ?? keyword;

function statementBelow(text: string, statement: Definition, added: string): Splice {
  return linesBelow(text, lastOf(statement).to, [statement.prefix + added]);
}

/**
 * Returns the splices that make an edit; undefined if this file does not define what the edit concerns.
 * @param isLast true for the last of the files, which takes what may stand anywhere
 */
export function editCrmsh(text: string, edit: CibEdit, isLast: boolean): Splice[] | undefined {
  switch (edit.kind) {
    case 'property':
    case 'rsc_defaults':
    case 'op_defaults':
      return setDefault(text, edit, isLast);
    case 'param':
    case 'meta':
      return setAttribute(text, edit);
    case 'operation':
      return setOperation(text, edit);
    case 'resource':
      return addResource(text, edit);
    case 'move':
      return placeMember(text, edit.id, edit.position);
    case 'order':
    case 'colocation':
      return isLast ? addConstraint(text, edit) : undefined;
  }
}

const hasRule = (words: readonly Token[]): boolean =>
  words.some((each) => /^(?:rule|\$id-ref=)/.test(each.text));

function setDefault(text: string, { kind, name, value }: DefaultEdit, isLast: boolean): Splice[] | undefined {
  const all = definitionsIn(text);
  const own = all.filter(({ keyword, words }) => keyword.text === kind && !hasRule(words));
  const written = own.flatMap(({ words }) => pairsNamed(words, name));
  if (written.length > 0) return written.map((each) => newValue(text, each, name, value));
  if (!isLast) return undefined;
  // Agents keep values of their own in sets of properties with other ids.
  const isUsual = ({ words: [, id] }: Definition): boolean =>
    kind !== 'property' || !/:$|^\$id=/.test(id?.text ?? '') || /cib-bootstrap/.test(id?.text ?? '');
  const statement = own.find(isUsual);
  if (statement !== undefined) return [pairAtEnd(text, lastOf(statement), pairText(name, value))];
  const last = all.at(-1);
  return last && [statementBelow(text, last, `${kind} ${pairText(name, value)}`)];
}

/** Adds a pair to a statement, in a line of its own if the last pair has one. */
function pairAtEnd(text: string, last: Token, pair: string): Splice {
  return insert(
    last.to,
    startsLine(text, last.from) ? ` \\\n${indentAt(text, last.from)}${pair}` : ` ${pair}`,
  );
}

/** Adds a clause such as `op monitor …` to a statement, in a line of its own if the last clause has one. */
function clauseAtEnd(text: string, statement: Definition, clause: string): Splice {
  const keyword = clausesOf(statement.words, clauseKeywords).at(-1)?.keyword;
  const hasOwnLine = keyword !== undefined && startsLine(text, keyword.from);
  return insert(
    lastOf(statement).to,
    hasOwnLine ? ` \\\n${indentAt(text, keyword.from)}${clause}` : ` ${clause}`,
  );
}

function setAttribute(text: string, { kind, id, name, value }: AttributeEdit): Splice[] | undefined {
  const statement = definitionOf(text, id);
  if (statement === undefined) return undefined;
  const [head, ...rest] = clausesOf(statement.words, clauseKeywords);
  const keyword = kind === 'param' ? 'params' : 'meta';
  // Parameters may follow the agent without the keyword.
  const implicit = kind === 'param' && head?.words.slice(3).some(isPair) === true ? [head] : [];
  const clauses = [...implicit, ...rest.filter((each) => each.keyword?.text === keyword)];
  if (clauses.some(({ words }) => hasRule(words)))
    throw new CannotEdit(`The options of ${id} depend on a rule, or are shared with another resource.`);
  const written = clauses.flatMap(({ words }) => pairsNamed(words, name));
  if (written.length > 0) return written.map((each) => newValue(text, each, name, value));
  const pair = pairText(name, value);
  const last = clauses[0]?.words.at(-1) ?? clauses[0]?.keyword;
  if (last !== undefined) return [wordsAfter(text, last, pair)];
  const next = rest[0]?.keyword;
  if (kind === 'meta' || next === undefined) return [clauseAtEnd(text, statement, `${keyword} ${pair}`)];
  const separator = startsLine(text, next.from) ? ` \\\n${indentAt(text, next.from)}` : ' ';
  return [insert(next.from, `params ${pair}${separator}`)];
}

function setOperation(text: string, edit: OperationEdit): Splice[] | undefined {
  const { id, action, role, name, value, options } = edit;
  const statement = definitionOf(text, id);
  if (statement === undefined) return undefined;
  const isWanted = ({ keyword, words }: Clause): boolean =>
    keyword?.text === 'op' &&
    words[0]?.text === action &&
    currentRole(valueIn(words, 'role')) === currentRole(role);
  const clauses = clausesOf(statement.words, clauseKeywords).filter(isWanted);
  if (clauses.length === 0) return [clauseAtEnd(text, statement, `op ${action} ${pairsText(options)}`)];
  return clauses.flatMap(({ words }) => {
    const [written] = pairsNamed(words, name);
    if (written !== undefined) return newValue(text, written, name, value);
    // crmsh wants the options of the agent last.
    const last = words.findLast((each) => !/^(?:depth|OCF_\w+)=/.test(each.text));
    return last === undefined ? [] : insert(last.to, ` ${pairText(name, value)}`);
  });
}

/** Returns the clauses of the statement that defines a resource. */
export function primitiveClauses({ id, agent, params, operations }: NewResource): string[] {
  return [
    `primitive ${id} ${agent}`,
    `params ${pairsText(params)}`,
    ...operations.map(({ name, ...options }) => `op ${name} ${pairsText(options)}`),
  ];
}

function addResource(text: string, { resource, neighbour, position }: ResourceEdit): Splice[] | undefined {
  const group = position && definitionOf(text, position.group);
  const beside = definitionOf(text, neighbour);
  if (position === undefined ? beside === undefined : group === undefined) return undefined;
  const definition = primitiveClauses(resource).join(` \\\n${continuationIndent(text)}`);
  const placed = position === undefined ? [] : (placeMember(text, resource.id, position) ?? []);
  // As a command, a group can only name resources that exist.
  if (beside !== undefined && (group === undefined || beside.keyword.from < group.keyword.from)) {
    // A patch shows the line after a change, and must not show a comment.
    const isAboveComment = /^.*\n[ \t]*#/.test(text.slice(lastOf(beside).to));
    const above = insert(beside.keyword.from, `${definition}\n${beside.prefix}`);
    return [isAboveComment ? above : statementBelow(text, beside, definition), ...placed];
  }
  return group && [insert(group.keyword.from, `${definition}\n${group.prefix}`), ...placed];
}

function continuationIndent(text: string): string {
  return /\\\n([ \t]+)/.exec(text)?.[1] ?? '    ';
}

function placeMember(text: string, id: string, position: Position): Splice[] | undefined {
  const statement = definitionOf(text, position.group);
  if (statement === undefined) return undefined;
  const members = (clausesOf(statement.words, clauseKeywords)[0]?.words ?? [])
    .slice(2)
    .filter((each) => !isPair(each));
  const anchor = members.find((each) => each.text === position.member);
  if (anchor === undefined)
    throw new CannotEdit(`The group ${position.group} does not name ${position.member}.`);
  const names = members.map((each) => each.text);
  if (names.includes(id)) {
    const reordered = withMember(names, id, position);
    return members.map((each, n) => replace(each, reordered[n] ?? ''));
  }
  const hasOwnLine =
    startsLine(text, anchor.from) && /^\s*\\?$/.test(text.slice(anchor.to, lineEnd(text, anchor.to)));
  const separator = hasOwnLine ? ` \\\n${indentAt(text, anchor.from)}` : ' ';
  return [
    position.side === 'before' ? insert(anchor.from, id + separator) : insert(anchor.to, separator + id),
  ];
}

export function constraintStatement({ kind, id, leader, follower }: ConstraintEdit): string {
  return kind === 'order'
    ? `order ${id} Mandatory: ${leader} ${follower}`
    : `colocation ${id} inf: ${follower} ${leader}`;
}

function addConstraint(text: string, edit: ConstraintEdit): Splice[] | undefined {
  const last = definitionsIn(text).findLast(({ keyword }) =>
    [...resourceKeywords, ...constraintKeywords].includes(keyword.text),
  );
  return last && [statementBelow(text, last, constraintStatement(edit))];
}
