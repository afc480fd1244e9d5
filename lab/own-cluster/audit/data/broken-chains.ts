import type { Configuration } from '../../cluster.ts';
import type { Resource } from '../../model/resource.ts';
import { drbdResourceOf, isInPlainClone, kindOf, movingWith } from '../../resources.ts';
import { hasPlaceholder } from '../../placeholders.ts';
import { valueOf } from '../../source.ts';
import { possibleDrbdVersions } from '../../versions.ts';
import { listed } from '../../../util/text/counted.ts';
import { finding, seriousIf, type AuditFinding } from '../finding.ts';
import { chainsOf, type Chain } from './chain.ts';
import { deviceOf, drbdResourceName, volumeGroupOf, type LogicalVolume } from './devices.ts';
import { keepsData } from './keeps-data.ts';
import { outsideMounts } from './outside-mounts.ts';

/** Reports each link in the path of the data that is missing or points elsewhere. */
export function brokenChains(configuration: Configuration): AuditFinding[] {
  const chains = chainsOf(configuration).filter(({ links }) => !links.some(hasPlaceholder));
  return chains.flatMap((chain) => findingOf(configuration, chain) ?? []);
}

function findingOf(configuration: Configuration, { user, end, at }: Chain): AuditFinding | undefined {
  if (end.kind === 'outside-mounts') return outsideMounts(configuration, end.folder, at);
  if (user === undefined) return undefined;
  switch (end.kind) {
    case 'backing-disk':
      return finding('not-replicated', 'serious', at, {
        message: `${usage(user)}, which is the backing disk of the DRBD resource ${end.drbd}.`,
        consequence: 'It cannot start while DRBD holds that disk. If it does start, nothing is replicated.',
        remedy: `Use the DRBD device of ${end.drbd}.`,
      });
    case 'beside-storage':
      return besideStorage(configuration, user, end.unused);
    case 'other-drbd-device':
      return otherDrbdDevice(configuration, user, end.unused);
    case 'inactive-volume':
      return inactiveVolume(configuration, user, end.volume, end.unused);
    default:
      return undefined;
  }
}

const usage = (user: Resource): string => `${user.id} uses ${deviceOf(user) ?? ''}`;
const isComplete = ({ cib }: Configuration): boolean => cib?.isPartial !== true;

/** Returns what storage resources provide, e.g. `/dev/drbd0` or `the volume group shop`. */
function providedBy(configuration: Configuration, storage: readonly Resource[]): string {
  const texts = storage.flatMap((each) => {
    if (kindOf(each) === 'volumes') {
      const volume = valueOf(each.params, 'lvname');
      const group = volumeGroupOf(each);
      return volume === undefined ? `the volume group ${group}` : `/dev/${group}/${volume}`;
    }
    const volumes = drbdResourceOf(configuration, each)?.hosts[0]?.volumes;
    return volumes?.map(({ minor }) => `/dev/drbd${minor}`) ?? `the DRBD device of ${each.id}`;
  });
  return listed(texts);
}

function besideStorage(
  configuration: Configuration,
  user: Resource,
  unused: readonly Resource[],
): AuditFinding {
  const companions = movingWith(configuration, user);
  // A virtual machine, for example, can use a device that only its own configuration names.
  const mayUseIt = companions.find((each) => kindOf(each) === 'other' && keepsData(each) === 'yes');
  const isDrbd = unused.every((each) => kindOf(each) === 'drbd');
  const isSure = isDrbd && mayUseIt === undefined && isComplete(configuration);
  const provided = providedBy(configuration, unused);
  return finding(isDrbd ? 'not-replicated' : 'wrong-device', seriousIf(isSure), user.at, {
    message: `${usage(user)}, and nothing in these files uses ${provided}, which moves with it.`,
    consequence: isSure
      ? 'DRBD does not replicate this data. After a failover, the service finds the disk of the other server.'
      : 'Unless all servers share that disk, the data does not fail over.',
    remedy: `Use ${provided}, or remove ${listed(unused.map(({ id }) => id))} if it is not needed.`,
  });
}

function otherDrbdDevice(
  configuration: Configuration,
  user: Resource,
  unused: readonly Resource[],
): AuditFinding {
  const { drbd } = configuration;
  const name = drbdResourceName(configuration, deviceOf(user));
  const owner = drbd?.resources.find((each) => each.name === name);
  const lacksVolume = unused.some((each) => drbdResourceOf(configuration, each) === owner);
  const mayPromoteItself =
    owner !== undefined && !lacksVolume && possibleDrbdVersions(configuration).includes('9');
  const isSure = !mayPromoteItself && isComplete(configuration) && drbd?.missing.length === 0;
  const provided = providedBy(configuration, unused);
  return finding('wrong-device', seriousIf(isSure), user.at, {
    message: `${usage(user)}, but the cluster promotes ${provided} for it.`,
    consequence: isSure
      ? 'Nothing makes that device writable, so the service does not start.'
      : 'Unless something else promotes that device, such as DRBD 9 itself, the service does not start.',
    remedy: `Use ${provided}, or promote the DRBD resource that has the data.`,
    preventsStart: true,
  });
}

function inactiveVolume(
  configuration: Configuration,
  user: Resource,
  volume: LogicalVolume,
  unused: readonly Resource[],
): AuditFinding | undefined {
  if (unused.length > 0) {
    const isSure = isComplete(configuration) && !unused.some((each) => hasPlaceholder(volumeGroupOf(each)));
    return finding('wrong-device', seriousIf(isSure), user.at, {
      message: `${usage(user)} in the volume group ${volume.group}, but the cluster activates ${providedBy(configuration, unused)} for it.`,
      consequence: isSure
        ? 'The cluster never activates that device, so the service does not start, or uses data that does not move with it.'
        : 'Unless a part that lab could not read activates that device, the service does not start.',
      remedy: `Make the names agree in ${user.id} and ${listed(unused.map(({ id }) => id))}.`,
      preventsStart: true,
    });
  }
  // The scripts of keepalived may run vgchange, which lab does not follow.
  if (!isComplete(configuration) || user.agent.startsWith('script:')) return undefined;
  return finding('wrong-device', 'warning', user.at, {
    message: `${usage(user)}, but no resource activates that volume.`,
    consequence: `Unless each server activates it on a disk that they share, ${user.id} fails or finds other data there.`,
    remedy: `Activate the volume group ${volume.group} with ${isInPlainClone(user) ? 'a cloned' : 'an'} LVM resource before ${user.id}.`,
  });
}
