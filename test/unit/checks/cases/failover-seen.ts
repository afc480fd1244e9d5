import { exampleMeasurement } from '../../../fixtures/measurement.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { columns, openLoopSamples } from '../../../fixtures/samples.ts';
import { withClients, type CheckCases } from '../check-cases.ts';

const samples = columns(openLoopSamples({ intervalMs: 100, untilMs: 152_000, seed: 1, outages: [] }), 100);
const undisturbed = withClients(() => ({ samples }));
const takeovers = [{ from: 'nfs01', to: 'nfs02', atMs: 9000 }];

export const cases: CheckCases = {
  passes: [
    { what: 'a stall', record: exampleRecord({ measurement: exampleMeasurement() }) },
    {
      what: 'a takeover that no client noticed',
      record: { ...undisturbed, measurement: exampleMeasurement({ takeovers }) },
    },
  ],
  condemns: [],
  leavesUnknown: [{ what: 'nothing', record: { ...undisturbed, measurement: exampleMeasurement() } }],
};
