import { databaseMeasurement } from '../../../fixtures/measurement.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

const endingWith = (primaries: string[] | null) =>
  exampleRecord({ measurement: databaseMeasurement([['db2', 'takeover']], primaries) });

const refused = databaseMeasurement([['db2', 'takeover']]);
for (const { database } of refused.targets)
  database?.hosts.splice(0, 1, { host: 'db1', before: 'primary', after: null, refusedLogin: true });

export const cases: CheckCases = {
  passes: [{ what: 'one cluster', record: endingWith([]) }],
  condemns: [{ what: 'two primaries', record: endingWith(['db1', 'db2']) }],
  leavesUnknown: [
    { what: 'hosts that were not asked', record: endingWith(null) },
    { what: 'a former primary that refuses the login', record: exampleRecord({ measurement: refused }) },
  ],
};
