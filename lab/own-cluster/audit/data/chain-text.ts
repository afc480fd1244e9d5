import type { Configuration } from '../../cluster.ts';
import type { Resource } from '../../model/resource.ts';
import { valueOf } from '../../source.ts';
import { distinctBy } from '../../../util/distinct-by.ts';
import { chainsOf, type Chain, type End } from './chain.ts';

/**
 * Returns the chains that are not just the lower part of another one, and of those on one device only the
 * first.
 */
export function mainChainsOf(configuration: Configuration): Chain[] {
  return distinctBy(chainsOf(configuration), ({ links }) => links.at(-1) ?? '');
}

/** Returns the path of the data as one line, e.g. `/srv/share > /srv > /dev/drbd0 > DRBD r0`. */
export function chainText({ links, end }: Chain): string {
  return [...links, ...endTexts(end, links)].join(' > ');
}

export function drbdNamesOf(disks: readonly Resource[]): string {
  return disks.map(({ id, params }) => valueOf(params, 'drbd_resource') ?? id).join(' or ');
}

function endTexts(end: End, links: readonly string[]): string[] {
  switch (end.kind) {
    case 'drbd':
      return [end.name === undefined ? 'DRBD' : `DRBD ${end.name}`];
    case 'hidden-disks': {
      const disk = end.disks.length > 0 ? `DRBD ${drbdNamesOf(end.disks)}` : 'a shared disk';
      return [...(links.includes(end.name) ? [] : [end.name]), `${disk} (assumed)`];
    }
    case 'disk':
      return ['a shared disk (assumed)'];
    case 'elsewhere':
      return ['storage that lab does not check'];
    case 'outside-mounts':
      return ['no mount of the cluster'];
    case 'backing-disk':
    case 'beside-storage':
      return ['not the storage that the cluster manages'];
    case 'other-drbd-device':
      return ['not promoted by the cluster'];
    case 'inactive-volume':
      return ['not activated by the cluster'];
  }
}
