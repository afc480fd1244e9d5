import { databaseMeasurement } from '../../../fixtures/measurement.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

const endingWith = (primaries: string[] | null) =>
  exampleRecord({ measurement: databaseMeasurement([['db2', 'takeover']], primaries) });

export const cases: CheckCases = {
  passes: [{ what: 'one cluster', record: endingWith([]) }],
  condemns: [{ what: 'two primaries', record: endingWith(['db1', 'db2']) }],
  leavesUnknown: [{ what: 'hosts that were not asked', record: endingWith(null) }],
};
