import { exampleRecord } from '../../../fixtures/record.ts';
import { withFinal } from '../check-cases.ts';
import type { CheckCases } from '../check-cases.ts';

export const cases: CheckCases = {
  passes: [
    { what: 'a healthy lab', record: exampleRecord() },
    {
      what: 'a ban that expires',
      record: withFinal({
        health: [{ what: 'no lasting ban', ok: true, found: '', problem: 'fs is banned for 60 s' }],
      }),
    },
  ],
  condemns: [
    {
      what: 'one condition that does not hold',
      record: withFinal({
        health: [
          { what: 'both servers see each other', ok: true, found: 'nfs01 active, nfs02 active' },
          { what: 'DRBD connected and up to date', ok: false, found: 'WFConnection UpToDate/DUnknown' },
        ],
      }),
    },
  ],
  leavesUnknown: [
    { what: 'no condition', record: withFinal({ health: [] }) },
    { what: 'a run without a final state', record: exampleRecord({ final: null }) },
  ],
};
