import {
  LineCounter,
  isMap,
  isNode,
  isScalar,
  isSeq,
  parseDocument,
  visit,
  type Document,
  type Scalar,
} from 'yaml';
import type { z } from 'zod';
import { UsageError, messageOf } from '../errors.ts';
import { brokenCharacter } from './decode-text.ts';
import { didYouMean } from './did-you-mean.ts';
import { plainMessage } from './strict-schema.ts';

/** The path to a value: keys, and indexes in lists. */
export type YamlPath = readonly (string | number)[];

/** Returns `file, line n` of a value, or of its nearest parent if the value does not exist. */
export type LineOf = (path: YamlPath) => string;

/** Like `LineOf`, but returns only the number; undefined if not even a parent exists. */
export type LineNumberOf = (path: YamlPath) => number | undefined;

/**
 * Parses YAML. An empty text is an empty mapping.
 * @param file its name, for messages
 * @throws UsageError with the line of the syntax error
 */
export function readYaml(
  text: string,
  file: string,
): { value: unknown; lineOf: LineOf; lineNumberOf: LineNumberOf } {
  rejectUnicodeSpaces(text, file);
  const lines = new LineCounter();
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false });
  rejectTags(document, lines, file);
  const syntaxError = document.errors[0];
  if (syntaxError !== undefined)
    throw new UsageError(
      `${file}, line ${lines.linePos(syntaxError.pos[0]).line}: ${syntaxError.message.split('\n')[0] ?? ''}`,
      'check the indentation, brackets and quotes there and in the line before',
    );
  rejectBrokenCharacters(document, lines, file);
  rejectSplitUrls(document, lines, file);
  const lineNumberOf: LineNumberOf = (path) => {
    const offset = offsetOf(document, path);
    return offset === undefined ? undefined : lines.linePos(offset).line;
  };
  const lineOf: LineOf = (path) => {
    const line = lineNumberOf(path);
    return line === undefined ? file : `${file}, line ${line}`;
  };
  try {
    return { value: document.toJS() ?? {}, lineOf, lineNumberOf };
  } catch (error) {
    // toJS throws if an alias is undefined, or if aliases expand to a huge value.
    throw new UsageError(`${file}: ${messageOf(error)}`);
  }
}

/** @throws UsageError for a tag. YAML would drop it, and `! pgrep x` would become its opposite. */
function rejectTags(document: Document, lines: LineCounter, file: string): void {
  visit(document, {
    Node: (_key, node) => {
      if (node.tag === undefined) return;
      throw new UsageError(
        `${file}, line ${lines.linePos(startOf(node) ?? 0).line}: YAML takes a leading ! for a tag, and drops it`,
        "put the whole value in quotes, e.g. '! pgrep nginx'",
      );
    },
  });
}

/** @throws UsageError for a list such as `[postgres://db1,db2/shop]`, in which YAML sees two items */
function rejectSplitUrls(document: Document, lines: LineCounter, file: string): void {
  const isPlain = (node: unknown): node is Scalar => isScalar(node) && node.type === 'PLAIN';
  const isUrl = ({ value }: Scalar): boolean => String(value).includes('://');
  visit(document, {
    Seq: (_key, { items }) => {
      for (const [n, item] of items.entries()) {
        const next = items[n + 1];
        if (!isPlain(item) || !isPlain(next) || !isUrl(item) || isUrl(next)) continue;
        const [start = 0, end = 0] = item.range ?? [];
        if (startOf(next) === end + 1)
          throw new UsageError(
            `${file}, line ${lines.linePos(start).line}: YAML ends a URL at its comma, and begins another item`,
            'put each item of the list in quotes',
          );
      }
    },
  });
}

/** @throws UsageError if a key or value has bytes of another encoding. In a comment, they do no harm. */
function rejectBrokenCharacters(document: Document, lines: LineCounter, file: string): void {
  visit(document, {
    Scalar: (_key, scalar) => {
      if (!String(scalar.value).includes(brokenCharacter)) return;
      const { line } = lines.linePos(startOf(scalar) ?? 0);
      throw new UsageError(`${file}, line ${line}: not encoded as UTF-8`, 'save it as UTF-8');
    },
  });
}

/**
 * @throws UsageError for Unicode spaces, often pasted from web pages, which look like normal spaces but are
 *   not whitespace in YAML
 */
function rejectUnicodeSpaces(text: string, file: string): void {
  for (const [i, line] of text.split('\n').entries()) {
    const odd = /[\u00a0\u00ad\u2000-\u200b\u202f\u2060\u3000\ufeff]/.exec(
      line.replace(/"[^"]*"|'[^']*'|(?:^|\s)#.*/g, ''),
    );
    if (odd === null) continue;
    const code = odd[0].charCodeAt(0).toString(16).toUpperCase().padStart(4, '0');
    throw new UsageError(
      `${file}, line ${i + 1}: contains a special space or invisible character (U+${code})`,
      'retype this line',
    );
  }
}

/**
 * Turns a problem that zod found into an error with its line. For an unknown key, the hint suggests similar
 * ones.
 * @param keysAt returns the allowed keys of the mapping at a path
 */
export function yamlErrorOf(
  issue: z.core.$ZodIssue | undefined,
  lineOf: LineOf,
  keysAt: (path: YamlPath) => readonly string[],
): UsageError {
  const { path, cause } = innermost(issue, []);
  if (cause?.code === 'unrecognized_keys') {
    const key = cause.keys[0] ?? '';
    return new UsageError(
      `${lineOf([...path, key])}: unknown key ${[...path, key].join('.')}`,
      didYouMean(key, keysAt(path)),
    );
  }
  const where = path.length === 0 ? '' : `${path.join('.')}: `;
  return new UsageError(
    `${lineOf(path)}: ${where}${cause === undefined ? 'not valid' : plainMessage(cause)}`,
  );
}

/**
 * For a union type, returns the problem of the alternative that matches the value's type. Other problems are
 * returned unchanged.
 */
function innermost(
  issue: z.core.$ZodIssue | undefined,
  before: YamlPath,
): { path: YamlPath; cause: z.core.$ZodIssue | undefined } {
  const path = [
    ...before,
    ...(issue?.path ?? []).map((key) => (typeof key === 'symbol' ? String(key) : key)),
  ];
  if (issue?.code !== 'invalid_union') return { path, cause: issue };
  const fitting = issue.errors.find(
    ([first]) => first !== undefined && !(first.code === 'invalid_type' && first.path.length === 0),
  );
  return fitting === undefined ? { path, cause: issue } : innermost(fitting[0], path);
}

/** The offset of a key in the text, or of its nearest parent if the key does not exist. */
function offsetOf(document: Document, path: YamlPath): number | undefined {
  let offset: number | undefined;
  let node: unknown = document.contents;
  for (const key of path) {
    if (isSeq(node)) {
      node = node.items[Number(key)];
      offset = startOf(node) ?? offset;
      continue;
    }
    const pair = isMap(node)
      ? node.items.find((each) => isScalar(each.key) && String(each.key.value) === String(key))
      : undefined;
    if (pair === undefined) return offset;
    offset = startOf(pair.key) ?? offset;
    node = pair.value;
  }
  return offset;
}

function startOf(node: unknown): number | undefined {
  return isNode(node) ? node.range?.[0] : undefined;
}
