import { element, xmlDocument, type Element } from '../../lab/util/xml/element.ts';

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
  return xmlDocument(element('testsuites', totals(overall, cases), ...suites.map(suiteElement)));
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

function totals({ name, time }: Timed, cases: readonly TestCase[]): Element['attributes'] {
  const failures = count(cases, 'failure');
  const errors = count(cases, 'error');
  return { name, tests: String(cases.length), failures, errors, time: String(time) };
}

function count(cases: readonly TestCase[], kind: Problem['kind']): string {
  return String(cases.filter(({ problem }) => problem?.kind === kind).length);
}

function suiteElement(suite: TestSuite): Element {
  const { cases, startedAt } = suite;
  const attributes = {
    ...totals(suite, cases),
    skipped: count(cases, 'skipped'),
    ...(startedAt === undefined ? {} : { timestamp: startedAt.replace(/(?:\.\d+)?Z$/, '') }),
  };
  const properties = Object.entries(suite.properties ?? {}).map(([name, value]) =>
    element('property', { name, value: String(value) }),
  );
  return element(
    'testsuite',
    attributes,
    ...(properties.length === 0 ? [] : [element('properties', {}, ...properties)]),
    ...cases.map(caseElement),
  );
}

function caseElement({ name, classname, time, problem, output }: TestCase): Element {
  return element(
    'testcase',
    { name, classname, time: String(time) },
    ...(problem === undefined ? [] : [problemElement(problem)]),
    ...(output === undefined ? [] : [outputElement(output)]),
  );
}

function problemElement({ kind, text, ...attributes }: Problem): Element {
  return { ...element(kind, attributes), text };
}

function outputElement(lines: readonly string[]): Element {
  return { ...element('system-out', {}), text: withoutAttachments(lines.join('\n')) };
}
