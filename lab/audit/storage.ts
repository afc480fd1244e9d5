import {
  isCloned,
  isPromotable,
  kindOf,
  managerOf,
  metaOf,
  minorOf,
  resourcesOf,
} from '../own-cluster/resources.ts';
import { isOn, optionOf, placeText, valueOf } from '../own-cluster/source.ts';
import { versionsOf } from '../own-cluster/versions.ts';
import { finding, type Rule } from './finding.ts';
import { deviceOf, needsOf, replicatedName } from './needs.ts';
import { optionSets } from './replication.ts';
import type { Resource } from '../own-cluster/cluster.ts';

export const clusterFileSystems = ['gfs', 'gfs2', 'ocfs2'];

export const twoPrimaries: Rule = (configuration) =>
  optionSets(configuration).flatMap((options, n) => {
    const allowed = optionOf(options, 'allow-two-primaries');
    if (allowed === undefined || !isOn(allowed.value)) return [];
    const name = configuration.drbd?.resources[n]?.name;
    const needs = needsOf(configuration);
    const under = (each: Resource): Resource[] => (needs.get(each) ?? []).flatMap(({ anyOf }) => anyOf);
    const mounts = resourcesOf(configuration, 'filesystem').filter((each) =>
      minorOf(configuration, deviceOf(each)) === undefined
        ? [
            ...under(each),
            ...under(each)
              .filter((one) => kindOf(one) === 'volumes')
              .flatMap(under),
          ].some(({ params }) => valueOf(params, 'drbd_resource') === name)
        : name === undefined || replicatedName(configuration, deviceOf(each)) === name,
    );
    const single = mounts.find(({ params }) => !clusterFileSystems.includes(valueOf(params, 'fstype') ?? ''));
    if (single === undefined && mounts.length > 0) return [];
    return finding('two-primaries', single === undefined ? 'warning' : 'serious', allowed.at, {
      message:
        single === undefined
          ? 'DRBD allows two primaries, and these files do not say what is on the device.'
          : `DRBD allows two primaries, but only one machine may mount ${valueOf(single.params, 'fstype') ?? 'its file system'} (${placeText(single.at)}).`,
      consequence: 'DRBD no longer prevents a mount on both servers, which destroys ext4 or XFS.',
      remedy:
        "Remove allow-two-primaries and 'become-primary-on both', unless you use GFS2, OCFS2 or live migration.",
    });
  });

export const neverPromoted: Rule = (configuration) => {
  const disks = resourcesOf(configuration, 'drbd');
  const needs = needsOf(configuration);
  const installed = valueOf(versionsOf(configuration), 'DRBD');
  const { versions = ['8.4', '9'] } = configuration.drbd ?? {};
  const [has9, has84] = [
    installed?.startsWith('9') ?? !versions.includes('8.4'),
    installed?.startsWith('8') ?? !versions.includes('9'),
  ];
  const unpromoted = resourcesOf(configuration).filter(
    (each) =>
      deviceOf(each)?.startsWith('/dev/drbd') === true &&
      !needs.get(each)?.some(({ anyOf }) => anyOf.some((one) => disks.includes(one))),
  );
  return [
    ...disks
      .filter((each) => each.agent.startsWith('ocf:') && !isPromotable(each))
      .map((resource) =>
        finding(
          'never-promoted',
          configuration.cib?.isPartial === true || has9 ? 'warning' : 'serious',
          (resource.parents.at(-1) ?? resource).at,
          {
            message: `${resource.id} is ${isCloned(resource) ? 'a plain clone' : 'not a promotable clone'}.`,
            consequence: 'Pacemaker never makes DRBD primary, so nothing that waits for it starts.',
            remedy:
              'Make it a clone with promotable=true and notify=true; older versions call this ms or master.',
          },
        ),
      ),
    ...(has9 ? [] : unpromoted).map((each) =>
      finding(
        'never-promoted',
        (has84 || managerOf(configuration) === 'heartbeat') && configuration.cib?.isPartial !== true
          ? 'serious'
          : 'warning',
        each.at,
        {
          message: `Nothing promotes ${deviceOf(each) ?? ''} before ${each.id} uses it.`,
          consequence: 'Only DRBD 9 promotes itself. With DRBD 8.4, the start fails.',
          remedy:
            'Let the cluster manager promote DRBD, or add /proc/drbd to these files if it shows version 9.',
        },
      ),
    ),
  ];
};

export const withoutNotify: Rule = (configuration) =>
  resourcesOf(configuration, 'drbd')
    .filter((each) => each.agent === 'ocf:linbit:drbd' && isPromotable(each))
    .filter(
      (each) =>
        !isOn(metaOf(configuration, each, 'notify')?.value) &&
        !isOn(valueOf(each.params, 'ignore_missing_notifications')),
    )
    .map((each) =>
      finding(
        'without-notify',
        configuration.cib?.isPartial === true ? 'warning' : 'serious',
        (each.parents.at(-1) ?? each).at,
        {
          message: `The clone of ${each.id} does not have notify=true.`,
          consequence: 'The agent of DRBD refuses to start.',
          remedy: 'Add the meta attribute notify=true to the clone.',
        },
      ),
    );

export const promotedTwice: Rule = (configuration) =>
  resourcesOf(configuration, 'drbd').flatMap((disk) => {
    const most = metaOf(configuration, disk, 'promoted-max') ?? metaOf(configuration, disk, 'master-max');
    const own = configuration.drbd?.resources.find(
      ({ name }) => name === valueOf(disk.params, 'drbd_resource'),
    );
    if (most?.value !== '2' || own === undefined || isOn(valueOf(own.options, 'allow-two-primaries')))
      return [];
    return finding('two-primaries', 'warning', most.at, {
      message: `Pacemaker promotes ${disk.id} on two servers, but DRBD allows one primary.`,
      consequence: 'The second promotion fails while the replicas are connected.',
      remedy: `Set ${most.name}=1.`,
    });
  });

export const runsTwice: Rule = (configuration) =>
  resourcesOf(configuration, 'address', 'filesystem')
    .filter((each) => isCloned(each) && metaOf(configuration, each, 'clone-max')?.value !== '1')
    .filter((each) =>
      kindOf(each) === 'filesystem'
        ? /^(?:ext\d|xfs|btrfs)$/.test(valueOf(each.params, 'fstype') ?? '') &&
          !/(?:^|,)(?:ro|bind)(?:,|$)/.test(valueOf(each.params, 'options') ?? '')
        : each.type.startsWith('IPaddr') &&
          // CLUSTERIP shares an address on purpose, and so do the real servers of LVS.
          !isOn(metaOf(configuration, each, 'globally-unique')?.value) &&
          valueOf(each.params, 'nic') !== 'lo',
    )
    .map((each) =>
      finding('runs-twice', 'serious', (each.parents.at(-1) ?? each).at, {
        message: `${each.id} is cloned, so it runs on every server.`,
        consequence:
          kindOf(each) === 'address'
            ? 'Clients reach whichever server answers first, also one without the service.'
            : 'Two mounts of one disk destroy its file system.',
        remedy: 'Put it into the group of the service instead.',
      }),
    );
