import {
  allMountsOf,
  ownerOf,
  startedBefore,
  drbdResourceOf,
  isInPlainClone,
  isPromotable,
  kindOf,
  managerOf,
  metaOf,
  outermostOf,
  resourcesOf,
} from '../resources.ts';
import { isOn, optionOf, placeText, valueOf } from '../source.ts';
import { possibleDrbdVersions } from '../versions.ts';
import type { Activation } from './ask/transition.ts';
import { finding, seriousIf, type AuditFinding, type Rule } from './finding.ts';
import { deviceUsersOf, traceDevice } from './data/chain.ts';
import { unreadScriptsAmong } from './data/keeps-data.ts';
import { deviceOf } from './data/devices.ts';
import { drbdOptionLists } from './replication.ts';
import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import type { Answers } from './ask/answers.ts';
import { memoised } from '../../util/memoised.ts';

export const clusterFileSystems = ['gfs', 'gfs2', 'ocfs2'];

export const twoPrimaries: Rule = (configuration) =>
  drbdOptionLists(configuration).flatMap((options, n) => {
    const allowed = optionOf(options, 'allow-two-primaries');
    if (allowed === undefined || !isOn(allowed.value)) return [];
    // If the files define no DRBD resource, `name` is undefined, and `options` is the section `common`, which
    // applies to every device.
    const name = configuration.drbd?.resources[n]?.name;
    // A file system may be on the DRBD device directly, or through a volume group.
    const isOnThisDevice = (mount: Resource): boolean => {
      const { end, user } = traceDevice(configuration, mount) ?? {};
      if (user !== mount) return false;
      if (end?.kind === 'drbd') return name === undefined || end.name === name;
      const disks = end?.kind === 'hidden-disks' ? end.disks : [];
      return disks.some(({ params }) => name === undefined || valueOf(params, 'drbd_resource') === name);
    };
    const mounts = allMountsOf(configuration).filter(isOnThisDevice);
    const typeOf = ({ params }: Resource): string => valueOf(params, 'fstype') ?? 'auto';
    const singleNodeMount = mounts.find((each) => ![...clusterFileSystems, 'auto'].includes(typeOf(each)));
    if (mounts.length > 0 && mounts.every((each) => clusterFileSystems.includes(typeOf(each)))) return [];
    return finding('two-primaries', singleNodeMount === undefined ? 'warning' : 'serious', allowed.at, {
      message:
        singleNodeMount === undefined
          ? 'DRBD allows two primaries, and these files do not say which file system is on the device.'
          : `DRBD allows two primaries, but only one machine may mount ${typeOf(singleNodeMount)} (${placeText(singleNodeMount.at)}).`,
      consequence: `DRBD no longer prevents a mount on both servers, which destroys ${singleNodeMount === undefined ? 'the file system, unless it is a cluster file system' : typeOf(singleNodeMount)}.`,
      remedy:
        "Remove allow-two-primaries and 'become-primary-on both', unless you use GFS2, OCFS2 or live migration.",
    });
  });

/**
 * Returns the mounts and LUNs on a DRBD device that nothing promotes, as far as lab has read. `unread` is an
 * earlier resource whose script may do that.
 */
export function unpromotedUsers(
  configuration: Configuration,
): { user: Resource; unread: Resource | undefined }[] {
  return deviceUsersOf(configuration).flatMap((each) => {
    const { end, user } = traceDevice(configuration, each) ?? {};
    if (user !== each || end?.kind !== 'drbd' || end.promoters.length > 0) return [];
    const owner = ownerOf(configuration, user);
    const [unread] = unreadScriptsAmong(configuration, [owner, ...startedBefore(configuration, owner)]);
    return { user, unread };
  });
}

export const neverPromoted = memoised((configuration: Configuration): AuditFinding[] => {
  const disks = resourcesOf(configuration, 'drbd');
  const versions = possibleDrbdVersions(configuration);
  // A cluster with heartbeat is assumed to run DRBD 8.
  const isSurely84 = !versions.includes('9') || managerOf(configuration) === 'heartbeat';
  // The finding not-checked reports the others.
  const unpromoted = unpromotedUsers(configuration).flatMap(({ user, unread }) => (unread ? [] : user));
  const isCibComplete = configuration.cib?.isPartial !== true;
  const isPromotedAtBoot = drbdOptionLists(configuration).some(
    (each) => valueOf(each, 'become-primary-on') === 'both',
  );
  return [
    ...disks
      .filter((each) => each.agent.startsWith('ocf:') && !isPromotable(each))
      .map((resource) =>
        finding('never-promoted', seriousIf(isCibComplete), outermostOf(resource).at, {
          message: `${resource.id} is ${isInPlainClone(resource) ? 'a plain clone' : 'not a promotable clone'}.`,
          consequence: 'Pacemaker never makes DRBD primary, so nothing that waits for it starts.',
          remedy:
            'Make it a clone with promotable=true and notify=true; older versions call this ms or master.',
        }),
      ),
    ...(versions.includes('8.4') ? unpromoted : []).map((each) =>
      finding('never-promoted', seriousIf(isSurely84 && isCibComplete && !isPromotedAtBoot), each.at, {
        message: `Nothing promotes ${deviceOf(each) ?? ''} before ${each.id} uses it.`,
        consequence: `The start fails with DRBD 8${isPromotedAtBoot ? ', unless its init script promotes it at boot' : ''}. Only DRBD 9 promotes itself.`,
        remedy:
          'Let the cluster manager promote DRBD. If you run DRBD 9, copy /proc/drbd into the audited folder, so that lab can see the version.',
      }),
    ),
  ];
});

export const withoutNotify: Rule = (configuration) =>
  resourcesOf(configuration, 'drbd')
    .filter((each) => each.agent === 'ocf:linbit:drbd' && isPromotable(each))
    .filter(
      (each) =>
        !isOn(metaOf(configuration, each, 'notify')?.value) &&
        !isOn(valueOf(each.params, 'ignore_missing_notifications')),
    )
    .map((each) =>
      finding('without-notify', seriousIf(!configuration.cib?.isPartial), outermostOf(each).at, {
        message: `The clone of ${each.id} does not have notify=true.`,
        consequence: 'The DRBD agent refuses to start.',
        remedy: 'Add the meta attribute notify=true to the clone.',
      }),
    );

export const promotedTwice: Rule = (configuration) =>
  resourcesOf(configuration, 'drbd').flatMap((disk) => {
    const promotedMax =
      metaOf(configuration, disk, 'promoted-max') ?? metaOf(configuration, disk, 'master-max');
    const drbdResource = drbdResourceOf(configuration, disk);
    if (promotedMax === undefined || !(Number(promotedMax.value) > 1) || drbdResource === undefined)
      return [];
    if (isOn(valueOf(drbdResource.options, 'allow-two-primaries'))) return [];
    return finding('two-primaries', 'warning', promotedMax.at, {
      message: `Pacemaker promotes ${disk.id} on two servers, but DRBD allows one primary.`,
      consequence: 'The second promotion fails while the replicas are connected.',
      remedy: `Set ${promotedMax.name}=1.`,
    });
  });

const instancesStarted = (startActions: readonly Activation[], clone: Resource): number =>
  startActions.filter(({ resource }) => resource === clone).length;

export const runsTwice = (configuration: Configuration, { simulations }: Answers): AuditFinding[] =>
  resourcesOf(configuration, 'address', 'filesystem')
    .filter((each) => isInPlainClone(each) && metaOf(configuration, each, 'clone-max')?.value !== '1')
    // Skip a clone that starts only once in the simulation, because a constraint ties it to one node.
    .filter((each) => simulations?.byNode.some(({ start }) => instancesStarted(start, each) > 1) ?? true)
    .filter((each) =>
      kindOf(each) === 'filesystem'
        ? /^(?:ext\d|xfs|btrfs)$/.test(valueOf(each.params, 'fstype') ?? '') &&
          !/(?:^|,)(?:ro|bind)(?:,|$)/.test(valueOf(each.params, 'options') ?? '')
        : each.type.startsWith('IPaddr') &&
          // Skip CLUSTERIP and the real servers of LVS, which share an address on purpose.
          !isOn(metaOf(configuration, each, 'globally-unique')?.value) &&
          valueOf(each.params, 'nic') !== 'lo',
    )
    .map((each) =>
      finding('runs-twice', 'serious', outermostOf(each).at, {
        message: `${each.id} is cloned, so it runs on every server.`,
        consequence:
          kindOf(each) === 'address'
            ? 'Clients reach whichever server answers first, even one without the service.'
            : 'Two mounts of one disk destroy its file system, so the agent refuses to start without force_clones.',
        remedy: 'Add it to the service group instead.',
      }),
    );
