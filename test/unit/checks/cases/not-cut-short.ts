import { exampleMeasurement } from '../../../fixtures/measurement.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

export const cases: CheckCases = {
  passes: [
    {
      what: 'a regular Ctrl-C',
      record: exampleRecord({ measurement: exampleMeasurement({ endedBy: 'interrupt' }) }),
    },
  ],
  condemns: [],
  leavesUnknown: ['SIGTERM', 'SIGINT'].map((cutShortBy) => ({
    what: cutShortBy,
    record: exampleRecord({ measurement: exampleMeasurement({ endedBy: 'interrupt', cutShortBy }) }),
  })),
};
