import type { HereDoc, Word, WordPart } from 'unbash';
import type { Text } from '../model/shell-command.ts';
import { unmasked } from './syntax.ts';
import type { Variables } from './variables.ts';

export interface Scope {
  variables: Variables;
  lineAt: (position: number) => number;
}

/** A longer value counts as unknown, so that a script cannot double it until the memory is full. */
const maxValueLength = 100_000;

/** Expands a word of a command into its fields. */
export function expandWord(word: Word, scope: Scope): Text[] {
  const line = scope.lineAt(word.pos);
  if (word.parts === undefined) return [{ text: unmasked(word.value), line, isKnown: true }];
  const fields: Text[] = [];
  let open: Text | undefined;
  const append = (piece: Text): void => {
    if (open === undefined) {
      open = { ...piece };
      fields.push(open);
    } else {
      open.text += piece.text;
      open.isKnown &&= piece.isKnown;
    }
  };
  const appendSplit = (value: Text): void => {
    for (const [n, text] of value.text.split(/\s+/).entries()) {
      if (n > 0) open = undefined;
      // With another IFS, the shell splits elsewhere.
      if (text !== '') append({ ...value, text, isKnown: value.isKnown && !scope.variables.has('IFS') });
    }
  };
  const appendPart = (part: WordPart, isQuoted: boolean): void => {
    if (part.type === 'DoubleQuoted' || part.type === 'LocaleString') {
      if (part.parts.length === 0) append({ text: '', line, isKnown: true });
      for (const inner of part.parts) appendPart(inner, true);
      return;
    }
    const values = valuesOf(part, scope);
    if (values === undefined) append(literalOf(part, line));
    for (const [n, value] of (values ?? []).entries()) {
      if (n > 0) open = undefined;
      // The arguments that a wrapper passes on keep the line of its call.
      const placed = part.text.includes('@') ? value : { ...value, line };
      if (isQuoted || !value.isKnown) append(placed);
      else appendSplit(placed);
    }
  };
  for (const part of word.parts) appendPart(part, false);
  return fields;
}

/** Expands a word that the shell does not split, such as the value of an assignment. */
export function expandWhole(word: Word, scope: Scope): Text {
  const line = scope.lineAt(word.pos);
  if (word.parts === undefined) return { text: unmasked(word.value), line, isKnown: true };
  const parts = word.parts.flatMap((part): readonly WordPart[] =>
    part.type === 'DoubleQuoted' ? part.parts : [part],
  );
  const pieces = parts.map((part) => {
    const isPattern = part.type === 'Glob' || part.type === 'BraceExpansion';
    return isPattern ? { text: part.text, line, isKnown: true } : joinedValueOf(part, scope, line);
  });
  const text = pieces.map((piece) => piece.text).join('');
  if (text.length > maxValueLength) return { text: word.text, line, isKnown: false };
  return { text, line, isKnown: pieces.every(({ isKnown }) => isKnown) };
}

/** Returns the lines of a here-document. A backslash at the end of a line stays, so that no line moves. */
export function expandHereDocument({ body, delimiter, operator }: HereDoc, scope: Scope): Text[] {
  const unescaped = (text: string): string =>
    unmasked(delimiter?.quoted === true ? text : text.replace(/\\([$`\\])/g, '$1'));
  let open: Text = { text: '', line: scope.lineAt(body.pos), isKnown: true };
  const lines = [open];
  const append = ({ text, isKnown }: Omit<Text, 'line'>, isWritten: boolean): void => {
    for (const [n, piece] of text.split('\n').entries()) {
      if (n > 0) {
        open = { text: '', line: open.line + Number(isWritten), isKnown: true };
        lines.push(open);
      }
      open.text += piece;
      open.isKnown &&= isKnown;
    }
  };
  if (body.parts === undefined) append({ text: unescaped(body.text), isKnown: true }, true);
  for (const part of body.parts ?? []) {
    if (part.type === 'Literal') append({ text: unescaped(part.text), isKnown: true }, true);
    else append(joinedValueOf(part, scope, open.line), valuesOf(part, scope) === undefined);
  }
  if (open.text === '') lines.pop();
  return operator === '<<-' ? lines.map((each) => ({ ...each, text: each.text.replace(/^\t+/, '') })) : lines;
}

function joinedValueOf(part: WordPart, scope: Scope, line: number): Text {
  const values = valuesOf(part, scope);
  if (values === undefined) return literalOf(part, line);
  const text = values.map((value) => value.text).join(' ');
  return { text, line, isKnown: values.every(({ isKnown }) => isKnown) };
}

/** Returns a part that is not a known variable. */
function literalOf(part: WordPart, line: number): Text {
  const isPlain = part.type === 'Literal' || part.type === 'SingleQuoted' || part.type === 'AnsiCQuoted';
  return { text: unmasked(isPlain ? part.value : part.text), line, isKnown: isPlain };
}

/** Returns what a variable expands to; undefined if that is unknown, or if the part is not a variable. */
function valuesOf(part: WordPart, { variables }: Scope): Text[] | undefined {
  if (part.type === 'SimpleExpansion') return lookUp(variables, part.text.slice(1), '0');
  if (part.type !== 'ParameterExpansion' || part.prefix !== undefined) return undefined;
  const values = lookUp(variables, part.parameter, part.index?.text ?? '0');
  const { operation } = part;
  if (operation === undefined) return values;
  const hasValue = values?.some(({ text, isKnown }) => isKnown && text !== '') === true;
  // `${name:-default}` and `${name:?}` are the value of a variable that has one.
  return hasValue && operation.type === 'Default' && !operation.operator.endsWith('+') ? values : undefined;
}

function lookUp(variables: Variables, name: string, index: string): Text[] | undefined {
  if (/^[1-9]\d*$/.test(name)) return elementOf(variables.get('@'), Number(name) - 1);
  if (name === '@' || index === '@') return variables.get(name);
  return /^\d+$/.test(index) ? elementOf(variables.get(name), Number(index)) : undefined;
}

function elementOf(values: Text[] | undefined, index: number): Text[] | undefined {
  return values && [values[index] ?? { text: '', line: 0, isKnown: true }];
}
