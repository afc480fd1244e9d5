import { packagedBugs, type PackagedBug } from '../../../lab/own-cluster/packaged-bugs.ts';
import { resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { iscsiPort } from '../../parts/iscsi/iscsi-initiator.ts';
import { NoTwinError } from '../basics/input.ts';
import type { Layout } from '../layout/layout.ts';
import { implementationOf } from '../layout/iscsi-implementation.ts';
import { valueOf } from '../../../lab/own-cluster/source.ts';

/**
 * Checks that the clients will be able to log in to their target.
 * @param keeps returns true if the twin runs Debian's agent with this bug
 * @throws NoTwinError if they will not
 */
export function ensureTargetsServe(layout: Layout, keeps: (bug: PackagedBug) => boolean): void {
  const { configuration, group, networks } = layout;
  const agents = resourcesOf(configuration, 'target', 'lun').filter(({ type }) => type.startsWith('iSCSI'));
  const lio = agents.find((each) => implementationOf(configuration, each) === 'lio-t');
  if (lio !== undefined && agents.some((each) => implementationOf(configuration, each) === 'tgt'))
    throw new NoTwinError(
      lio.at,
      `${lio.id} runs with LIO and other resources with tgt, but only one of these can have port ${iscsiPort}`,
      'give all of them the same implementation',
    );
  const target = group.find(({ type }) => type === 'iSCSITarget');
  if (target === undefined || layout.serviceType.protocol !== 'iscsi') return;
  const { id, at } = target;
  if (lio === undefined) {
    if (!keeps(packagedBugs.initiators) || valueOf(target.params, 'allowed_initiators') !== undefined) return;
    throw new NoTwinError(
      at,
      `Debian's iSCSITarget lets tgt admit no initiator, because ${id} has no allowed_initiators`,
      `add --set ${id}.allowed_initiators=ALL, or --set agents=corrected`,
    );
  }
  const anyAddress = `0.0.0.0:${iscsiPort}`;
  const wanted = `${networks.service}:${iscsiPort}`;
  const portals = (valueOf(target.params, 'portals') ?? anyAddress)
    .split(/\s+/)
    .map((portal) => (portal.includes(':') ? portal : `${portal}:${iscsiPort}`));
  if (portals.includes(wanted) || (portals.includes(anyAddress) && !keeps(packagedBugs.portal))) return;
  throw new NoTwinError(
    at,
    portals.includes(anyAddress)
      ? `Debian's iSCSITarget does not create the portal ${anyAddress}, so ${id} would not listen`
      : `the clients log in at ${wanted}, which is not among the portals of ${id}`,
    `add --set ${id}.portals=${wanted}`,
  );
}
