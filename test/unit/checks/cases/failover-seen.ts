import { exampleMeasurement } from '../../../fixtures/measurement.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { columns, openLoopSamples } from '../../../fixtures/samples.ts';
import { withClients, type CheckCases } from '../check-cases.ts';

const samples = columns(openLoopSamples({ intervalMs: 100, untilMs: 152_000, seed: 1, outages: [] }), 100);
const undisturbed = withClients(() => ({ samples }));
const failedEarly = { ...samples, error: samples.error.with(3, 'EIO') };
const command = { text: 'shh nfs1 reboot', startedMs: 5000, endedMs: 5010, status: 127, output: [] };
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
  leavesUnknown: [
    { what: 'nothing', record: { ...undisturbed, measurement: exampleMeasurement() } },
    {
      what: 'an error before the start',
      record: withClients(() => ({ samples: failedEarly, errors: { EIO: 1 } })),
    },
    {
      what: 'a stall after a misspelt command',
      record: exampleRecord({ measurement: exampleMeasurement({ command }) }),
    },
  ],
};
