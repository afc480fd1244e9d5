import { exampleRecord } from '../../../fixtures/record.ts';
import { columns, openLoopSamples } from '../../../fixtures/samples.ts';
import { withClients, type CheckCases } from '../check-cases.ts';

const samples = columns(openLoopSamples({ intervalMs: 100, untilMs: 20_000, seed: 1, outages: [] }), 100);

export const cases: CheckCases = {
  passes: [{ what: 'a usual failover', record: exampleRecord() }],
  condemns: [
    {
      what: 'a client that stays blocked',
      record: withClients(({ name }) => (name === 'sv02' ? { samples } : {})),
    },
  ],
  leavesUnknown: [{ what: 'no client', record: exampleRecord({ clients: [] }) }],
};
