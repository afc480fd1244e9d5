import type { ClientResult, NfsLock } from '../record.ts';
import { ownClientWorkload } from './own-client.ts';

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

/**
 * Filters out expected errors. ENOSPC is expected if the disk was full. `outageErrors` are expected too,
 * except on a file system or block device: those should block during an outage, because few programs survive
 * an I/O error.
 */
export function harmfulErrors(
  errors: ClientResult['errors'],
  { lock, diskWasFull, workload }: Circumstances,
): ClientResult['errors'] {
  // A real database may refuse a commit in many ways, and promises nothing for it. The user's own client has a
  // check of its own.
  if (workload === 'sql-commit' || workload === ownClientWorkload) return {};
  const usesFilesOrDisk =
    workload === unknownWorkload
      ? lock !== null && lock !== 'none'
      : ['nfs-append', 'smb-append', 'block-append'].includes(workload);
  // For the HTTP writer, EBADMSG means that it read back wrong data. Clients that only fetch a page use it
  // for an answer that is not HTTP.
  const isOutage = (name: string) => (name === 'EBADMSG' ? workload !== 'http-put' : outageErrors.test(name));
  return Object.fromEntries(
    Object.entries(errors).filter(
      ([name]) => (usesFilesOrDisk || !isOutage(name)) && !(diskWasFull && name === 'ENOSPC'),
    ),
  );
}
