import type { ClientResult, NfsLock } from '../record.ts';
import { traitsOfWorkload } from './workloads.ts';

/**
 * Errors that a web or database client normally gets while the server is down. They count as part of the
 * outage, not as harmful.
 */
const outageErrors =
  /^(?:HTTP\d+|E(?:CONN|HOST|NET)\w+|ETIMEDOUT|EPIPE|EPARTIAL|EREDIRECT|ENONAME|ECERT|ETLS)$/;

export const unknownWorkload = 'unknown';

interface Circumstances {
  workload: string;
  /** The result for the NFS lock. If the workload is not known, it shows whether the clients mount NFS. */
  lock: NfsLock['outcome'] | null;
  diskWasFull: boolean;
}

/** Filters out expected errors. ENOSPC is expected if the disk was full. */
export function harmfulErrors(
  errors: ClientResult['errors'],
  { lock, diskWasFull, workload }: Circumstances,
): ClientResult['errors'] {
  const { harmful } = traitsOfWorkload(workload);
  if (harmful === 'none') return {};
  const usesFilesOrDisk =
    workload === unknownWorkload ? lock !== null && lock !== 'none' : harmful === 'every error';
  // For the HTTP writer, EBADMSG means that it read back wrong data. Clients that only fetch a page use it
  // for an answer that is not HTTP.
  const isOutage = (name: string) => (name === 'EBADMSG' ? workload !== 'http-put' : outageErrors.test(name));
  return Object.fromEntries(
    Object.entries(errors).filter(
      ([name]) => (usesFilesOrDisk || !isOutage(name)) && !(diskWasFull && name === 'ENOSPC'),
    ),
  );
}
