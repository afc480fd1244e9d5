import type { Fault } from '../fault.ts';
import type { FaultBounds } from './parts/bounds.ts';
import { keepOpen } from './parts/keep-open.ts';

/** The file system cannot be unmounted, because its users come back faster than an agent kills them. */
export function busyMount(mountPoint: string, bounds?: FaultBounds): Fault {
  return keepOpen({ name: 'busy-mount', title: `busy mount ${mountPoint}` }, mountPoint, 'TARGET', bounds);
}
