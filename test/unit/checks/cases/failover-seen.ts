import type { Samples } from '../../../../lab/results/clients/stall.ts';
import type { FaultCommand, Measurement } from '../../../../lab/results/measurement.ts';
import { databaseMeasurement, exampleMeasurement } from '../../../fixtures/measurement.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { columns, openLoopSamples } from '../../../fixtures/samples.ts';
import { withClients, type CheckCases } from '../check-cases.ts';

const samples = columns(openLoopSamples({ intervalMs: 100, untilMs: 152_000, seed: 1, outages: [] }), 100);
const undisturbed = withClients(() => ({ samples }));
const failedEarly = { ...samples, error: samples.error.with(3, 'EIO') };
const command = { text: 'shh nfs1 reboot', startedMs: 5000, endedMs: 5010, status: 127, output: [] };
const takeovers = [{ from: 'nfs01', to: 'nfs02', atMs: 9000 }];
const stalled = (measurement: Measurement) => exampleRecord({ measurement });
const afterCommand = (changes: Partial<FaultCommand>) =>
  stalled(exampleMeasurement({ command: { ...command, ...changes } }));

/** A write every 100 ms. That at 20 s takes 3 s. */
const startMs = Array.from({ length: 1500 }, (_, n) => 100 * n + (n > 200 ? 3000 : 0));
const endMs = startMs.map((ms, n) => ms + (n === 200 ? 3010 : 10));
const slowWrite: Samples = {
  intervalMs: 100,
  dueMs: startMs,
  startMs,
  endMs,
  error: startMs.map(() => null),
};
const timedOut = slowWrite.error.with(200, 'ETIMEDOUT');
const failedLate = slowWrite.error.with(300, 'ECONNRESET');

function paused(own: Samples, ms: number) {
  const record = withClients(() => ({ samples: own }));
  const pause = {
    atMs: 23_000,
    uncertaintyMs: 0,
    source: 'probe',
    kind: 'client-paused',
    text: '',
    ms,
  } as const;
  const events = record.clients.map(({ name }) => ({ ...pause, node: name }));
  return { ...record, events, measurement: exampleMeasurement() };
}

const heldBy = (...nodes: string[]) => ({
  ...stalled(exampleMeasurement()),
  tenures: nodes.map((node, n) => ({ of: 'address' as const, node, fromMs: 10_000 * n, toMs: 1e6 })),
});

export const cases: CheckCases = {
  passes: [
    { what: 'a stall', record: exampleRecord({ measurement: exampleMeasurement() }) },
    {
      what: 'a takeover that no client noticed',
      record: { ...undisturbed, measurement: exampleMeasurement({ takeovers }) },
    },
    { what: 'a stall after a command that succeeded', record: afterCommand({ status: 0 }) },
    {
      what: 'a takeover after a command that failed',
      record: stalled(exampleMeasurement({ command, takeovers })),
    },
    { what: 'a stall that outlasts a pause of the client', record: paused(slowWrite, 1000) },
    {
      what: 'an error long after a pause of the client',
      record: paused({ ...slowWrite, error: failedLate }, 3000),
    },
    { what: 'a new primary', record: stalled(databaseMeasurement([['db2', 'takeover']])) },
    {
      what: 'a failover and a failback',
      record: stalled(
        databaseMeasurement([
          ['db2', 'takeover'],
          ['db1', 'takeover'],
        ]),
      ),
    },
    { what: 'a disk that may have moved', record: stalled(databaseMeasurement([['db1', 'unclear']])) },
    {
      what: 'the same database behind a proxy that was taken over',
      record: stalled({ ...databaseMeasurement([]), takeovers }),
    },
    { what: 'a second holder of the address', record: heldBy('nfs01', 'nfs02') },
  ],
  condemns: [],
  leavesUnknown: [
    { what: 'nothing', record: { ...undisturbed, measurement: exampleMeasurement() } },
    {
      what: 'an error before the start',
      record: withClients(() => ({ samples: failedEarly, errors: { EIO: 1 } })),
    },
    { what: 'a misspelt command', record: { ...undisturbed, measurement: exampleMeasurement({ command }) } },
    { what: 'a stall after a command that failed', record: afterCommand({ status: 255 }) },
    { what: 'a stall after a command that was killed', record: afterCommand({ status: null }) },
    {
      what: 'a stall during a command that still runs',
      record: afterCommand({ endedMs: null, status: null }),
    },
    {
      what: 'a stall during a command that ended too late',
      record: afterCommand({ endedMs: 1e6, status: 0 }),
    },
    { what: 'a pause of the client', record: paused(slowWrite, 3000) },
    { what: 'a timeout in a pause of the client', record: paused({ ...slowWrite, error: timedOut }, 3000) },
    { what: 'a stall of the same database', record: stalled(databaseMeasurement([])) },
    { what: 'a restart', record: stalled(databaseMeasurement([['db1', 'restart']])) },
    {
      what: 'a restart without a promotion',
      record: stalled(databaseMeasurement([['db1', 'no-promotion']])),
    },
    { what: 'a stall of the server that kept the address', record: heldBy('nfs01') },
  ],
};
