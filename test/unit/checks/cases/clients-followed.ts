import { exampleMeasurement } from '../../../fixtures/measurement.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { withClients, type CheckCases } from '../check-cases.ts';

/** The second write is due after 100 ms, and ends after 4 s. */
const withSecondWriteFrom = (startMs: number) =>
  withClients(() => ({
    samples: {
      intervalMs: 100,
      dueMs: [0, 100],
      startMs: [0, startMs],
      endMs: [10, 4000],
      error: [null, null],
    },
  }));
const targets = [{ client: 'sv03', target: 'sv03:/data', whyLost: 'it did not answer for 10 min' }];

export const cases: CheckCases = {
  passes: [{ what: 'a write that waits for the storage', record: withSecondWriteFrom(100) }],
  condemns: [],
  leavesUnknown: [
    { what: 'a client that was paused', record: withSecondWriteFrom(3990) },
    {
      what: 'a client that was lost',
      record: exampleRecord({ measurement: exampleMeasurement({ targets }) }),
    },
  ],
};
