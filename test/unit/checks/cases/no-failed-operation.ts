import type { RunRecord } from '../../../../lab/results/record.ts';
import { noNfsLock } from '../../../../lab/run/writers/nfs-lock.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

function withErrors(
  errors: Record<string, number>,
  changes: Partial<RunRecord> = {},
  workload = 'unknown',
): RunRecord {
  const record = exampleRecord(changes);
  return {
    ...record,
    clients: record.clients.map((client, i) => (i === 0 ? { ...client, errors, workload } : client)),
  };
}

const { faults, settings } = exampleRecord();

export const cases: CheckCases = {
  passes: [
    { what: 'clients that only waited', record: exampleRecord() },
    {
      what: 'a full disk in a scenario that fills it',
      record: withErrors(
        { ENOSPC: 70 },
        { faults: faults.map((fault) => ({ ...fault, effects: { disk: 'full' } })) },
      ),
    },
    {
      what: 'HTTP requests that failed during the outage',
      record: withErrors({ HTTP503: 3, ETIMEDOUT: 502, EHOSTUNREACH: 295 }, { locks: noNfsLock }),
    },
    {
      what: 'lost connections to a database, also beside a service with NFS',
      record: withErrors({ ECONNRESET: 1, ECONNREFUSED: 30 }, {}, 'sql-insert'),
    },
  ],
  condemns: [
    {
      what: 'a database that refused a commit',
      record: withErrors({ EIO: 1 }, { locks: noNfsLock }, 'sql-insert'),
    },
    {
      what: 'a soft mount of SMB that gave up',
      record: withErrors({ EHOSTDOWN: 4 }, { locks: noNfsLock }, 'smb-append'),
    },
    {
      what: 'a soft mount that gave up',
      record: withErrors(
        { EIO: 3, EACCES: 165 },
        { settings: { ...settings, 'nfs.mountOptions': 'rw,soft,timeo=20' } },
      ),
    },
    { what: 'a lost file handle', record: withErrors({ ESTALE: 1 }) },
    { what: 'a full disk that nobody filled on purpose', record: withErrors({ ENOSPC: 1 }) },
    { what: 'a disk that was given up', record: withErrors({ EIO: 1 }, { locks: noNfsLock }) },
    {
      what: 'a mount that reports a time-out',
      record: withErrors({ ETIMEDOUT: 1 }, { settings: { ...settings, 'nfs.mountOptions': 'softerr' } }),
    },
  ],
  leavesUnknown: [{ what: 'a run without clients', record: exampleRecord({ clients: [] }) }],
};
