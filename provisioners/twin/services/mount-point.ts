import { NoTwinError } from '../basics/input.ts';
import { mountPointsOf, type Layout } from '../layout/layout.ts';

/**
 * Returns the mount point below which a service stores the clients' records.
 * @throws NoTwinError if the service has no file system
 */
export function firstMountPoint(layout: Layout): string {
  const [folder] = mountPointsOf(layout);
  if (folder !== undefined) return folder;
  throw new NoTwinError(
    layout.address.at,
    `no file system moves with the address; the resources that do are: ${layout.group.map(({ type }) => type).join(', ')}`,
    'include the resource or script that mounts it in your files; if the service needs no file system, include its script or unit, and set twin.port in lab.yaml',
  );
}
