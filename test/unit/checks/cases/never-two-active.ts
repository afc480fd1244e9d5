import type { RunRecord } from '../../../../lab/results/record.ts';
import { brokenRecord, recordWithTwoActives } from '../../../fixtures/bad-records.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

const held = (
  of: RunRecord['tenures'][number]['of'],
  node: string,
  fromMs: number,
  toMs: number,
  subject?: string,
) => ({
  of,
  node,
  fromMs,
  toMs,
  ...(subject === undefined ? {} : { subject }),
});

const monitorEnded = (node: string): RunRecord['events'][number] => ({
  atMs: 7,
  uncertaintyMs: 0,
  source: 'lab',
  node,
  kind: 'monitor-ended',
  text: 'a monitor ended, nothing more is seen through it: events2',
});

function withPeriods(...tenures: RunRecord['tenures']): RunRecord {
  return exampleRecord({ tenures });
}

/** Two primaries in virtual time, with clocks that are known to within `uncertaintyMs`. */
const overlapping = (ms: number, uncertaintyMs: number) =>
  withPeriods(
    { ...held('replica', 'nfs01', 0, 9000 + ms), uncertaintyMs: { from: 50, to: uncertaintyMs } },
    { ...held('replica', 'nfs02', 9000, 20_000), uncertaintyMs: { from: uncertaintyMs, to: 50 } },
  );

export const cases: CheckCases = {
  passes: [
    { what: '10 ms of two primaries in virtual time', record: overlapping(10, 0.25) },
    { what: '100 ms of two primaries by uncertain clocks', record: overlapping(100, 50) },
    {
      what: '250 ms of two primaries in real time',
      record: withPeriods(held('replica', 'nfs01', 0, 9250), held('replica', 'nfs02', 9000, 20_000)),
    },
    {
      what: 'one holder after the other',
      record: exampleRecord(),
    },
    {
      what: 'a late last frame',
      record: withPeriods(held('address', 'nfs01', 0, 9004), held('address', 'nfs02', 9000, 20_000)),
    },
    {
      what: 'two addresses on two nodes',
      record: withPeriods(
        held('address', 'nfs01', 0, 9000, '10.0.0.1'),
        held('address', 'nfs02', 0, 9000, '10.0.0.2'),
      ),
    },
    {
      what: 'one MAC address after the other',
      record: withPeriods(
        { ...held('announcement', 'nfs01', 0, 9000), mac: '52:54:00:00:00:01' },
        { ...held('announcement', 'nfs02', 9000, 20_000), mac: '52:54:00:00:00:02' },
        held('service', 'nfs01', 0, 9000),
        held('service', 'nfs02', 9000, 20_000),
      ),
    },
    {
      what: 'a monitor that ended on a client',
      record: exampleRecord({ events: [monitorEnded('sv01')] }),
    },
    {
      what: 'the address here while the replica is still there',
      record: withPeriods(held('address', 'nfs01', 0, 9000), held('replica', 'nfs02', 0, 9000)),
    },
  ],
  condemns: [
    { what: '11 ms of two primaries in virtual time', record: overlapping(11, 0.25) },
    {
      what: 'two holders of the address',
      record: recordWithTwoActives(),
    },
    {
      what: 'two primary replicas',
      record: withPeriods(
        held('address', 'nfs01', 0, 9000),
        held('replica', 'nfs01', 0, 9000, 'r0'),
        held('replica', 'nfs02', 8000, 20_000, 'r0'),
      ),
    },
    {
      what: 'two MAC addresses for the service address',
      record: withPeriods(
        held('address', 'nfs01', 0, 90_000),
        { ...held('announcement', 'nfs01', 0, 90_000), mac: '52:54:00:00:00:01' },
        { ...held('announcement', 'nfs02', 9000, 14_000), mac: '52:54:00:00:00:02' },
      ),
    },
    {
      what: 'two MAC addresses of one node for the service address',
      record: withPeriods(
        { ...held('announcement', 'nfs01', 0, 90_000), mac: '52:54:00:00:00:01' },
        { ...held('announcement', 'nfs01', 9000, 14_000), mac: '52:54:00:00:00:02' },
      ),
    },
    {
      what: 'two servers that answer clients',
      record: withPeriods(held('service', 'nfs01', 0, 9500), held('service', 'nfs02', 9000, 20_000)),
    },
    {
      what: 'a holder inside the tenure of another',
      record: withPeriods(held('address', 'nfs01', 0, 90_000), held('address', 'nfs02', 9000, 14_000)),
    },
    {
      what: 'two holders of more than one thing, again and again',
      record: withPeriods(
        held('address', 'nfs01', 0, 30_000),
        held('address', 'nfs02', 9000, 11_000),
        held('address', 'nfs02', 12_000, 15_000),
        held('replica', 'nfs01', 0, 30_000, 'r0'),
        held('replica', 'nfs02', 8000, 20_000, 'r0'),
        held('service', 'nfs01', 0, 9100),
        held('service', 'nfs02', 9000, 20_000),
      ),
    },
    {
      what: 'two holders from one instant on',
      record: withPeriods(held('address', 'nfs01', 0, 900), held('address', 'nfs02', 0, 900)),
    },
  ],
  leavesUnknown: [
    {
      what: 'one holder of the address, without the roles of the servers',
      record: exampleRecord({ tenures: [held('address', 'nfs01', 0, 9000)], events: [] }),
    },

    { what: 'a run in which nobody was watched', record: brokenRecord() },
    {
      what: 'a server whose role was not watched to the end',
      record: exampleRecord({ events: [monitorEnded('nfs02')] }),
    },
    {
      what: 'a standby whose promotion could not have been seen',
      record: { ...withPeriods(held('replica', 'nfs01', 0, 9000)), events: [monitorEnded('nfs02')] },
    },
    {
      what: 'network events that were missed',
      record: exampleRecord({
        events: [
          {
            atMs: 5,
            uncertaintyMs: 0,
            source: 'fabric',
            kind: 'sightings-missed',
            text: '12 network events were discarded',
          },
        ],
      }),
    },
  ],
};
