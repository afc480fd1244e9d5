import { stepInWords } from '../../lab/results/hunt-steps.ts';
import { huntVerdict, type Hunt } from '../../lab/results/hunt.ts';
import { element, withoutAttachments, xmlDocument } from '../shared/xml.ts';
import { detailsOf, doubtsOf, gapsOf, headlineOf, summaryOf } from './words.ts';

/** A test case for the search, and a failed one for each finding. */
export function huntJunit(hunt: Hunt): string {
  const text = (lines: readonly string[]): string => lines.map(withoutAttachments).join('\n');
  const doubts = doubtsOf(hunt);
  const errors = Number(doubts.length > 0 || huntVerdict(hunt) === 'unknown');
  const cases = [
    element('testcase', { name: 'search', classname: hunt.name, time: hunt.seconds }, [
      ...(errors === 0
        ? []
        : [
            element('error', { type: 'infrastructure', message: doubts[0] ?? summaryOf(hunt) }, text(doubts)),
          ]),
      element('system-out', {}, text([summaryOf(hunt), ...gapsOf(hunt)])),
    ]),
    ...hunt.findings.map((each) =>
      element('testcase', { name: headlineOf(each.harm), classname: hunt.name, time: 0 }, [
        element(
          'failure',
          { type: each.harm.kind, message: each.harm.message },
          text([...each.steps.map(stepInWords), ...detailsOf(each)]),
        ),
      ]),
    ),
  ];
  const totals = {
    name: 'lab hunt',
    tests: cases.length,
    failures: hunt.findings.length,
    errors,
    time: hunt.seconds,
  };
  return xmlDocument(element('testsuites', totals, [element('testsuite', { ...totals, skipped: 0 }, cases)]));
}
