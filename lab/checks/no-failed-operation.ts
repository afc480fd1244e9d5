import type { Check } from '../check.ts';
import { harmfulErrors } from '../results/clients/client-errors.ts';
import type { ClientResult, RunRecord } from '../results/record.ts';
import { sumByName } from '../util/statistics.ts';
import { cutOffClientOf } from '../results/clients/stalls-outside-windows.ts';

/**
 * Fails if a write to a file system or disk returned an error, which most programs do not survive. Ignores
 * ENOSPC if the scenario filled the disk. Also ignores failed HTTP requests and lost database connections,
 * which count as part of the outage.
 */
export const noFailedOperation: Check = {
  name: 'no-failed-operation',
  harm: 'failed-writes',
  judge(record) {
    const { faults, locks } = record;
    const clients = record.clients.filter(({ name }) => name !== cutOffClientOf(record));
    if (clients.length === 0) return { verdict: 'unknown', message: 'no client wrote anything' };
    const facts = {
      lock: locks?.outcome ?? null,
      diskWasFull: faults.some(({ effects }) => effects?.disk === 'full'),
    };
    const harmful = ({ errors, workload }: ClientResult): ClientResult['errors'] =>
      harmfulErrors(errors, { ...facts, workload });
    const failed = clients.filter((client) => Object.keys(harmful(client)).length > 0);
    if (failed.length === 0) return { verdict: 'pass', message: 'no write failed with an unexpected error' };
    const errors = sumByName(failed.map(harmful));
    const counts = Object.entries(errors).map(([name, count]) => `${name} for ${count}`);
    const message = `${failed.map(({ name }) => name).join(' and ')} got ${counts.join(' and ')} of ${failed.length === 1 ? 'its' : 'their'} writes`;
    return {
      verdict: 'fail',
      message: [message, ...causesOf(new Set(Object.keys(errors)), record)].join('. '),
    };
  },
};

const meanings = {
  EROFS: 'the export or its file system is read-only',
  EPROTONOSUPPORT: 'the server does not offer the NFS version of the mount',
  ESTALE:
    'the server did not recognise the file handle; the export must exist, with the same fsid on both servers',
  EACCES: 'the export forbids the write or does not exist yet, or file permissions forbid it',
};

function causesOf(errors: ReadonlySet<string>, { settings }: RunRecord): string[] {
  const options = String(settings['nfs.mountOptions'] ?? '').split(',');
  const soft = options.find((option) => option === 'soft' || option === 'softerr');
  return [
    ...(soft !== undefined && (errors.has('EIO') || errors.has('ETIMEDOUT'))
      ? [`The NFS mount is ${soft}: it gives up during an outage, which can corrupt data (nfs(5)); use hard`]
      : []),
    ...Object.entries(meanings).flatMap(([name, meaning]) =>
      errors.has(name) && 'nfs.mountOptions' in settings ? `${name}: ${meaning}` : [],
    ),
  ];
}
