import type { ClientResult, RunRecord } from './record.ts';

/** What a client of a web server or a database gets while the server is away: it belongs to the outage. */
const ofRequests = /^(?:HTTP\d+|E(?:CONN|HOST|NET)\w+|ETIMEDOUT|EPIPE|EBADMSG)$/;

/**
 * Returns the errors that no client should have got. A program that writes to a file system or a disk can wait for any outage, but
 * few programs survive an error.
 * @param lock result for the NFS lock: shows whether clients mount NFS, if their workload is not known
 */
export function harmfulErrors(
  errors: ClientResult['errors'],
  {
    lock,
    diskWasFull,
    workload,
  }: {
    workload?: string | undefined;
    lock: NonNullable<RunRecord['locks']>['outcome'] | null;
    diskWasFull: boolean;
  },
): ClientResult['errors'] {
  const onFiles =
    workload === undefined
      ? lock !== null && lock !== 'none'
      : ['nfs-append', 'smb-append', 'block-append'].includes(workload);
  return Object.fromEntries(
    Object.entries(errors).filter(
      ([name]) => (onFiles || !ofRequests.test(name)) && !(diskWasFull && name === 'ENOSPC'),
    ),
  );
}
