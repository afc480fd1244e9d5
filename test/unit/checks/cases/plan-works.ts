import { planFailure } from '../../../../lab/checks/plan-works.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

const endedWith = (text: string) =>
  exampleRecord({ events: [{ atMs: 9000, uncertaintyMs: 0, source: 'lab', kind: 'not-recovered', text }] });

export const cases: CheckCases = {
  passes: [{ what: 'a run that has reached its end', record: exampleRecord() }],
  condemns: [{ what: 'a script that has failed', record: endedWith(`${planFailure}step 1.2 has failed`) }],
  leavesUnknown: [{ what: 'a wait that has run out', record: endedWith('waited 60 s for the replicas') }],
};
