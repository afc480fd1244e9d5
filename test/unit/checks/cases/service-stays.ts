import { galleryRun } from '../../../fixtures/gallery.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

const held = (of: 'address' | 'replica', node: string, subject: string, fromMs = 0) => ({
  of,
  node,
  subject,
  fromMs,
  toMs: fromMs + 10_000,
});
const withPeriods = (...tenures: ReturnType<typeof held>[]) => exampleRecord({ tenures });

export const cases: CheckCases = {
  passes: [
    { what: 'a loose cable that moved nothing', record: galleryRun('loose-cable') },
    { what: 'a virtual machine that stayed', record: galleryRun('vm-on-slow-disk') },
    {
      what: 'a restart on the same server',
      record: withPeriods(held('replica', 'nfs01', 'r0'), held('replica', 'nfs01', 'r0', 20_000)),
    },
    {
      what: 'two services on different servers',
      record: withPeriods(held('address', 'nfs01', '192.0.2.1'), held('address', 'nfs02', '192.0.2.2')),
    },
  ],
  condemns: [
    { what: 'a failover that a failback has undone', record: exampleRecord() },
    {
      what: 'a promotion without a move of the address',
      record: withPeriods(
        held('address', 'nfs01', '192.0.2.1'),
        held('replica', 'nfs01', 'r0'),
        held('replica', 'nfs02', 'r0', 5000),
      ),
    },
  ],
  leavesUnknown: [
    {
      what: 'an address that stayed, without the roles of the servers',
      record: exampleRecord({ tenures: [held('address', 'nfs01', '192.0.2.1')], events: [] }),
    },
    { what: 'no active server', record: withPeriods() },
  ],
};
