import { exampleRecord } from '../../../fixtures/record.ts';
import { withFinal } from '../check-cases.ts';
import type { CheckCases } from '../check-cases.ts';

export const cases: CheckCases = {
  passes: [
    {
      what: 'the expected node alone',
      record: exampleRecord(),
    },
  ],
  condemns: [
    {
      what: 'a takeover that fencing prevented',
      record: {
        ...withFinal({ active: ['nfs01'], expectedActive: 'nfs02' }),
        tenures: [
          { of: 'address', node: 'nfs01', fromMs: 0, toMs: 9000 },
          { of: 'replica', node: 'nfs02', fromMs: 64_000, toMs: 64_500 },
        ],
        events: [30_000, 60_000].map((atMs) => ({
          atMs,
          uncertaintyMs: 1,
          source: 'cluster',
          node: 'nfs02',
          kind: 'fence-failed',
          text: 'Peer nfs01 was not terminated',
        })),
      },
    },
    {
      what: 'the other node',
      record: withFinal({ active: ['nfs02'] }),
    },
    { what: 'no node', record: withFinal({ active: [] }) },
    {
      what: 'the expected node and another',
      record: withFinal({ active: ['nfs01', 'nfs02'] }),
    },
  ],
  leavesUnknown: [{ what: 'a run without a final state', record: exampleRecord({ final: null }) }],
};
