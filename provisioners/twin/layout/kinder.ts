// A twin must not pass where the user's cluster would lose data.
import { serviceSettingsOf } from '../../../lab/own-cluster/audit/data/service-settings.ts';
import type { AuditFinding } from '../../../lab/own-cluster/audit/finding.ts';
import type { OwnCluster } from '../../../lab/own-cluster/cluster.ts';
import { resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { placeText } from '../../../lab/own-cluster/source.ts';
import { NoTwinError, type Input } from '../basics/input.ts';
import { always } from '../basics/occasions.ts';

/**
 * Reports each flaw or unread file that the twin leaves out, so that every pass names it.
 * @throws NoTwinError if such a flaw is serious
 */
export function ensureNotKinder(
  cluster: OwnCluster,
  findings: readonly AuditFinding[],
  addCaveat: Input['addCaveat'],
): void {
  // The twin keeps the data of these services on the cluster's disk, wherever the files put it.
  const movedFolders = cluster.configurations
    .flatMap(serviceSettingsOf)
    .flatMap(({ folders }) => folders.map(({ at }) => placeText(at)));
  const isMoved = (each: AuditFinding): boolean =>
    each.id === 'not-replicated' && movedFolders.includes(placeText(each));
  for (const each of findings.filter((one) => one.isKinderInTwin === true || isMoved(one))) {
    const at = { file: each.file, line: each.line };
    if (each.severity === 'serious')
      throw new NoTwinError(
        at,
        `it would not show the harm of the finding ${each.id}, and could pass`,
        'correct this line in a copy of the files',
      );
    addCaveat(at, `${each.message} The twin may not show the effect.`, {
      what: 'a twin that may be safer than these files',
      when: always,
    });
  }
}

/** Reports the exports of a cluster whose twin serves none, because no resource is an NFS server. */
export function reportUnservedExports({ configuration, addCaveat }: Input): void {
  const [exported] = configuration.exports;
  if (exported === undefined || resourcesOf(configuration, 'nfs', 'export').length > 0) return;
  addCaveat(
    exported.at,
    'The twin does not serve your exports, so it tests nothing about NFS. It does that only if a resource is the NFS server itself, or exportfs.',
    { what: 'clients that do not use NFS', when: always },
  );
}
