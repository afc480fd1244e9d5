import { element, xmlDocument, type Xml } from './xml.ts';

/** `time` is in seconds, and is written as it is given. */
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
 * Renders JUnit XML. Uses only what Jenkins (junit-4 to junit-10 of its xunit plugin) and GitLab both accept: no attributes of
 * `skipped`, no properties of a case, and details as text, because GitLab does not show `message`.
 */
export function renderJunit(whole: Timed, suites: readonly TestSuite[]): string {
  const cases = suites.flatMap((suite) => suite.cases);
  return xmlDocument(element('testsuites', totals(whole, cases), suites.map(suiteElement)));
}

/** GitLab would attach a file for `[[ATTACHMENT|file]]` in the output of a test, so that is broken up. */
export function withoutAttachments(text: string): string {
  return text.replaceAll('[[', '[ [');
}

function totals({ name, time }: Timed, cases: readonly TestCase[]): Record<string, string | number> {
  return {
    name,
    tests: cases.length,
    failures: count(cases, 'failure'),
    errors: count(cases, 'error'),
    time,
  };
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

function caseElement({ name, classname, time, problem, output }: TestCase): Xml {
  return element('testcase', { name, classname, time }, [
    ...(problem === undefined ? [] : [problemElement(problem)]),
    ...(output === undefined ? [] : [element('system-out', {}, withoutAttachments(output.join('\n')))]),
  ]);
}

function problemElement({ kind, text, ...attributes }: Problem): Xml {
  return element(kind, attributes, text);
}
