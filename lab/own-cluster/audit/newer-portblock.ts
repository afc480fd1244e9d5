// Finds parameters with which portblock leaves the port closed since resource-agents 4.17. Twins have older agents.
import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { debianReleaseOf, packaged, usePortblockCopy } from '../packaged-bugs.ts';
import { isBelow, kindOf, movingWith } from '../resources.ts';
import { isOn, valueOf } from '../source.ts';
import { isOlderThan, versionOf } from '../versions.ts';
import { finding, type AuditFinding } from './finding.ts';

export function newerPortblock(configuration: Configuration): AuditFinding[] {
  const resources = configuration.cib === undefined ? [] : packaged(configuration, 'portblock');
  const isOld = hasOldAgent(configuration);
  return resources.flatMap((resource) => {
    const flaws = flawsOf(configuration, resource);
    if (flaws.length === 0) return [];
    return finding('packaged-bug', isOld ? 'note' : 'warning', resource.at, {
      message: `With the portblock of resource-agents 4.17 or newer, which lower versions may have as a backport, ${resource.id} ${flaws.join(', and ')}.`,
      consequence: `${isOld ? 'After an upgrade, the' : 'The'} port can stay closed after a failover or a restart. The twin has an older agent, so its runs do not show this.`,
      remedy: usePortblockCopy,
      isNotReproducedByTwin: true,
    });
  });
}

/** RHEL 9 has the newer agent under the number 4.10. */
function hasOldAgent(configuration: Configuration): boolean {
  const release = debianReleaseOf(configuration);
  const isOldDebian = typeof release === 'number' && release <= 13;
  const isUnknown = versionOf(configuration, 'resource-agents') === undefined;
  if (isOldDebian) return isUnknown || isOlderThan(configuration, 'resource-agents', '4.17');
  return isOlderThan(configuration, 'resource-agents', '4.10');
}

function flawsOf(configuration: Configuration, resource: Resource): string[] {
  const { params } = resource;
  const folder = valueOf(params, 'tickle_dir');
  const folderMoves = movingWith(configuration, resource).some(
    (each) =>
      kindOf(each) === 'filesystem' &&
      folder !== undefined &&
      isBelow(folder, valueOf(each.params, 'directory')) &&
      // The mount point itself exists on a standby.
      !isBelow(valueOf(each.params, 'directory') ?? '', folder),
  );
  const resetsWithNft =
    isOn(valueOf(params, 'reset_local_on_unblock_stop')) && valueOf(params, 'firewall') !== 'iptables';
  return [
    ...(folderMoves ? ['cannot start on a standby that lacks its tickle_dir'] : []),
    ...(resetsWithNft ? ['leaves a rule of nft behind when it stops'] : []),
  ];
}
