import type { Fault, FaultTimeLimits } from '../fault.ts';
import { keepOpen } from './parts/keep-open.ts';

/**
 * The file system cannot be unmounted, because the processes that use it respawn faster than the resource
 * agent can kill them.
 */
export function busyMount(mountPoint: string, limits?: FaultTimeLimits): Fault {
  // TARGET is findmnt's column for the mount point.
  return keepOpen({ name: 'busy-mount', title: `busy mount ${mountPoint}` }, mountPoint, 'TARGET', limits);
}
