/** `time` is in seconds, and goes into the XML without rounding. */
interface Timed {
  name: string;
  time: string | number;
}

export interface TestSuite extends Timed {
  startedAt?: string | undefined;
  properties?: Readonly<Record<string, string | number>>;
  cases: readonly TestCase[];
}

export interface TestCase extends Timed {
  classname: string;
  /** A case without a problem has passed. */
  problem?: Problem | undefined;
  output?: readonly string[];
}

export type Problem =
  | { kind: 'failure' | 'error'; type: string; message: string; text: string }
  | { kind: 'skipped'; text: string };

/**
 * Renders JUnit XML. Uses only what Jenkins (junit-4 to junit-10 of its xunit plugin) and GitLab both accept:
 * no attributes on `skipped`, and no properties on a test case. Details go into the element's text, because
 * GitLab does not show `message`.
 */
export function renderJunit(overall: Timed, suites: readonly TestSuite[]): string {
  const cases = suites.flatMap((suite) => suite.cases);
  const root = element('testsuites', totals(overall, cases), suites.map(suiteElement));
  return `<?xml version="1.0" encoding="UTF-8"?>\n${root.join('\n')}\n`;
}

/**
 * Returns a suite with one error. Without it, a report from which runs are missing would look as if
 * everything had passed.
 */
export function incompleteSuite(text: string): TestSuite {
  const problem: Problem = { kind: 'error', type: 'incomplete', message: text, text };
  return { name: 'lab', time: 0, cases: [{ name: 'all runs finished', classname: 'lab', time: 0, problem }] };
}

/**
 * Inserts a space into `[[`, because GitLab would attach a file for `[[ATTACHMENT|file]]` in the output of a
 * test.
 */
export function withoutAttachments(text: string): string {
  return text.replaceAll('[[', '[ [');
}

function totals({ name, time }: Timed, cases: readonly TestCase[]): Record<string, string | number> {
  const failures = count(cases, 'failure');
  const errors = count(cases, 'error');
  return { name, tests: cases.length, failures, errors, time };
}

function count(cases: readonly TestCase[], kind: Problem['kind']): number {
  return cases.filter(({ problem }) => problem?.kind === kind).length;
}

function suiteElement(suite: TestSuite): Xml {
  const { cases, startedAt } = suite;
  const attributes = {
    ...totals(suite, cases),
    skipped: count(cases, 'skipped'),
    ...(startedAt === undefined ? {} : { timestamp: startedAt.replace(/(?:\.\d+)?Z$/, '') }),
  };
  const properties = Object.entries(suite.properties ?? {}).map(([name, value]) =>
    element('property', { name, value }),
  );
  return element('testsuite', attributes, [
    ...(properties.length === 0 ? [] : [element('properties', {}, properties)]),
    ...cases.map(caseElement),
  ]);
}

function problemElement({ kind, text, ...attributes }: Problem): Xml {
  return element(kind, attributes, text);
}

function caseElement({ name, classname, time, problem, output }: TestCase): Xml {
  return element('testcase', { name, classname, time }, [
    ...(problem === undefined ? [] : [problemElement(problem)]),
    ...(output === undefined ? [] : [element('system-out', {}, withoutAttachments(output.join('\n')))]),
  ]);
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&apos;',
  '\t': '&#9;',
  '\n': '&#10;',
  '\r': '&#13;',
};

/** Lines of escaped markup. Only `element` creates them. */
type Xml = readonly string[];

function element(
  name: string,
  attributes: Readonly<Record<string, string | number>>,
  content: string | readonly Xml[] = [],
): Xml {
  const given = Object.entries(attributes).map(
    ([key, value]) => ` ${key}="${escaped(String(value), /[&<>"'\t\n\r]/g)}"`,
  );
  const open = `${name}${given.join('')}`;
  if (content.length === 0) return [`<${open}/>`];
  if (typeof content === 'string') return [`<${open}>${escaped(content, /[&<>"'\r]/g)}</${name}>`];
  return [`<${open}>`, ...content.flat().map((line) => `  ${line}`), `</${name}>`];
}

/** Escapes text, and removes characters that XML 1.0 does not allow. */
function escaped(text: string, special: RegExp): string {
  return text
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '')
    .replace(special, (character) => entities[character] ?? '');
}
