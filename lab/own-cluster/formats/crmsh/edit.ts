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
  lastOf,
  newValue,
  pairsNamed,
  pairsText,
  pairText,
  statementsIn,
  textBefore,
  valueIn,
  wordsAfter,
  type Clause,
  type Statement,
  type Word,
} from '../words.ts';
import { currentRole } from '../../model/cib.ts';

const resourceKeywords = ['primitive', 'group', 'clone', 'ms', 'master'];
const constraintKeywords = ['location', 'colocation', 'collocation', 'order'];
const keywords = [...resourceKeywords, ...constraintKeywords, 'property', 'rsc_defaults', 'op_defaults'];
const clauseKeywords = ['params', 'meta', 'op', 'op_params', 'op_meta', 'utilization', 'operations'];

/** Returns the statements of the configuration, each from its keyword on. */
function definitionsIn(text: string): Statement[] {
  const joined: Statement[] = [];
  for (const statement of statementsIn(text)) {
    const isWrapped = isPair(statement[0]) || clauseKeywords.includes(statement[0].text);
    // In a script, a line that begins with a pair sets a variable.
    const previous = joined.at(-1);
    if (isWrapped && previous !== undefined && keywords.includes(previous[0].text))
      previous.push(...statement);
    else joined.push(statement);
  }
  return joined.flatMap((words) => {
    const start = words.findIndex((each) => !/^(?:\$|sudo|(?:\S*\/)?crm|-[\w-]+|configure)$/.test(each.text));
    const [keyword, ...rest] = words.slice(start);
    return keyword !== undefined && keywords.includes(keyword.text) ? [[keyword, ...rest] as Statement] : [];
  });
}

function definitionOf(text: string, id: string): Statement | undefined {
  return definitionsIn(text).findLast(
    ([keyword, name]) => resourceKeywords.includes(keyword.text) && name?.text === id,
  );
}

/** Writes statements below another one, with the same prefix, such as `crm configure`. */
function statementsBelow(text: string, statement: Statement, ...added: string[]): Splice {
  const prefix = textBefore(text, statement[0]);
  return linesBelow(
    text,
    lastOf(statement).to,
    added.map((each) => prefix + each),
  );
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

const hasRule = (words: readonly Word[]): boolean =>
  words.some((each) => /^(?:rule|\$id-ref=)/.test(each.text));

function setDefault(text: string, { kind, name, value }: DefaultEdit, isLast: boolean): Splice[] | undefined {
  const all = definitionsIn(text);
  const own = all.filter((words) => words[0].text === kind && !hasRule(words));
  const written = own.flatMap((words) => pairsNamed(words, name));
  if (written.length > 0) return written.map((each) => newValue(text, each, name, value));
  if (!isLast) return undefined;
  // Agents keep values of their own in sets of properties with other ids.
  const isUsual = ([, id]: Statement): boolean =>
    kind !== 'property' || !/:$|^\$id=/.test(id?.text ?? '') || /cib-bootstrap/.test(id?.text ?? '');
  const statement = own.find(isUsual);
  if (statement !== undefined) return [pairAtEnd(text, lastOf(statement), pairText(name, value))];
  const last = all.at(-1);
  return last && [statementsBelow(text, last, `${kind} ${pairText(name, value)}`)];
}

/** Adds a pair to a statement, in a line of its own if the last pair has one. */
function pairAtEnd(text: string, last: Word, pair: string): Splice {
  return insert(
    last.to,
    startsLine(text, last.from) ? ` \\\n${indentAt(text, last.from)}${pair}` : ` ${pair}`,
  );
}

/** Adds a clause such as `op monitor …` to a statement, in a line of its own if the last clause has one. */
function clauseAtEnd(text: string, statement: Statement, clause: string): Splice {
  const keyword = clausesOf(statement, clauseKeywords).at(-1)?.keyword;
  const hasOwnLine = keyword !== undefined && startsLine(text, keyword.from);
  return insert(
    lastOf(statement).to,
    hasOwnLine ? ` \\\n${indentAt(text, keyword.from)}${clause}` : ` ${clause}`,
  );
}

function setAttribute(text: string, { kind, id, name, value }: AttributeEdit): Splice[] | undefined {
  const statement = definitionOf(text, id);
  if (statement === undefined) return undefined;
  const [head, ...rest] = clausesOf(statement, clauseKeywords);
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
  const clauses = clausesOf(statement, clauseKeywords).filter(isWanted);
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
  if (beside !== undefined && (group === undefined || beside[0].from < group[0].from))
    return [statementsBelow(text, beside, definition), ...placed];
  const [keyword] = group ?? [];
  return keyword && [insert(keyword.from, `${definition}\n${textBefore(text, keyword)}`), ...placed];
}

function continuationIndent(text: string): string {
  return /\\\n([ \t]+)/.exec(text)?.[1] ?? '    ';
}

function placeMember(text: string, id: string, position: Position): Splice[] | undefined {
  const statement = definitionOf(text, position.group);
  if (statement === undefined) return undefined;
  const members = (clausesOf(statement, clauseKeywords)[0]?.words ?? [])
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
  const last = definitionsIn(text).findLast(([keyword]) =>
    [...resourceKeywords, ...constraintKeywords].includes(keyword.text),
  );
  return last && [statementsBelow(text, last, constraintStatement(edit))];
}
