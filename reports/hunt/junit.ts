import { stepInWords } from '../../lab/results/hunt-steps.ts';
import { huntVerdict, type Hunt } from '../../lab/results/hunt.ts';
import { renderJunit, withoutAttachments, type Problem, type TestCase } from '../shared/junit.ts';
import { detailsOf, doubtsOf, gapsOf, headlineOf, summaryOf } from './words.ts';

/** A test case for the search, and a failed one for each finding. */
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
  const whole = { name: 'lab hunt', time: hunt.seconds };
  return renderJunit(whole, [{ ...whole, cases: [search, ...findings] }]);
}

function errorOf(hunt: Hunt): Problem | undefined {
  const doubts = doubtsOf(hunt);
  if (doubts.length === 0 && huntVerdict(hunt) !== 'unknown') return undefined;
  const text = withoutAttachments(doubts.join('\n'));
  return { kind: 'error', type: 'infrastructure', message: doubts[0] ?? summaryOf(hunt), text };
}
