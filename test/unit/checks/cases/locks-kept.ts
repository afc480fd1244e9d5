import { judgeLock, noNfsLock } from '../../../../lab/run/writers/nfs-lock.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { lockFacts } from '../../../fixtures/lock.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

const withLock = (facts: Parameters<typeof lockFacts>[0]): RunRecord =>
  exampleRecord({ locks: judgeLock(lockFacts(facts)) });

export const cases: CheckCases = {
  passes: [
    {
      what: 'a lock that was kept',
      record: withLock({}),
    },
    {
      what: 'locks that never reach the server',
      record: withLock({ mountOptions: 'rw,vers=3,nolock,local_lock=all' }),
    },
    { what: 'clients without NFS', record: exampleRecord({ locks: noNfsLock }) },
    {
      what: 'NFS as an additional service',
      record: exampleRecord({
        locks: noNfsLock,
        clients: exampleRecord().clients.map((each, n) => ({
          ...each,
          workload: n === 0 ? 'smb-append' : 'nfs-append',
        })),
      }),
    },
  ],
  condemns: [
    {
      what: 'a lock that another client got',
      record: withLock({ tries: [{ startMs: 29_000, endMs: 30_200, result: 'granted' }] }),
    },
    {
      what: 'a lock that could not be given back',
      record: withLock({ released: { atMs: 61_000, error: 'ENOLCK' } }),
    },
  ],
  leavesUnknown: [
    {
      what: 'a record of times in which nobody looked',
      record: exampleRecord({ locks: null }),
    },
    {
      what: 'refusals that prove nothing',
      record: withLock({ tryAfterRelease: { startMs: 61_100, endMs: 61_200, result: 'refused' } }),
    },
  ],
};
