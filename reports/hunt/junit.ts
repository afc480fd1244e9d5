import { stepInWords } from '../../lab/results/hunts/hunt-steps.ts';
import { huntVerdict, type Hunt } from '../../lab/results/hunts/hunt.ts';
import { renderJunit, withoutAttachments, type Problem, type TestCase } from '../shared/junit.ts';
import { detailsOf, gapsOf, headlineOf, inconclusiveTries, summaryOf } from './words.ts';

/** Renders JUnit XML with one test case for the search itself, and one failed test case for each finding. */
export function huntJunit(hunt: Hunt): string {
  const search: TestCase = {
    name: 'search',
    classname: hunt.name,
    time: hunt.seconds,
    problem: errorOf(hunt),
    output: [summaryOf(hunt), ...gapsOf(hunt)],
  };
  const findings = hunt.findings.map((each): TestCase => {
    const text = withoutAttachments([...each.steps.map(stepInWords), ...detailsOf(each)].join('\n'));
    const problem: Problem = { kind: 'failure', type: each.harm.kind, message: each.harm.message, text };
    return { name: headlineOf(each.harm), classname: hunt.name, time: 0, problem };
  });
  const totals = { name: 'lab hunt', time: hunt.seconds };
  return renderJunit(totals, [{ ...totals, cases: [search, ...findings] }]);
}

function errorOf(hunt: Hunt): Problem | undefined {
  const inconclusive = inconclusiveTries(hunt);
  if (inconclusive.length === 0 && huntVerdict(hunt) !== 'unknown') return undefined;
  const text = withoutAttachments(inconclusive.join('\n'));
  return { kind: 'error', type: 'infrastructure', message: inconclusive[0] ?? summaryOf(hunt), text };
}
