import type { Application } from '../../../../lab/results/clients/applications.ts';
import { application } from '../../../fixtures/applications.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

const budget = { seconds: 30, terms: [{ name: 'max-stall', seconds: 30, from: 'set by the user' }] };
const windows = exampleRecord().windows.map((each) => ({ ...each, budget }));
const run = (seconds: number[], changes: Partial<Application> = {}) =>
  exampleRecord({ windows, applications: [application(seconds, changes)] });

export const cases: CheckCases = {
  passes: [
    { what: 'a stall within the limit', record: run([1, 2, 32.5, 33]) },
    { what: 'a client that rebooted', record: run([1, 2, 4, 60, 61], { restartsMs: [59_000] }) },
  ],
  condemns: [
    { what: 'a stall over the limit', record: run([1, 2, 47, 48]) },
    {
      what: 'a last call that hangs beyond the limit',
      record: run([1, 2], {
        stoppedMs: 25_000,
        unfinished: { call: 2, atMs: 3000, error: null, output: '' },
      }),
    },
    { what: 'a client that never comes back', record: run([1, 2, 90], { isBack: false }) },
  ],
  leavesUnknown: [
    { what: 'a run without it', record: exampleRecord() },
    {
      what: 'a client that was down when its data was to be verified',
      record: exampleRecord({
        settings: { 'client.verify': 'true' },
        applications: [
          application([1, 2], { verified: true }),
          application([1, 2], { client: 'sv02', isBack: undefined }),
        ],
      }),
    },
  ],
};
