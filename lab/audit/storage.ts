import type { Configuration } from '../own-cluster/cluster.ts';
import { isCloned, kindOf, membersOf, minorOf, resourcesOf } from '../own-cluster/resources.ts';
import { isOn, optionOf, placeText, valueOf, type Option } from '../own-cluster/source.ts';
import { versionsOf } from '../own-cluster/versions.ts';
import { finding, type Rule } from './finding.ts';

export const clusterFileSystems = ['gfs', 'gfs2', 'ocfs2'];

/** The options of each resource; those of `common` if no resource was given. */
function optionSets({ drbd }: Configuration): Option[][] {
  if (drbd === undefined) return [];
  return drbd.resources.length === 0 ? [drbd.common] : drbd.resources.map(({ options }) => options);
}

export const twoPrimaries: Rule = (configuration) =>
  optionSets(configuration).flatMap((options, n) => {
    const allowed = optionOf(options, 'allow-two-primaries');
    if (allowed === undefined || !isOn(allowed.value)) return [];
    const minors = configuration.drbd?.resources[n]?.hosts[0]?.volumes.map(({ minor }) => minor);
    const mounts = resourcesOf(configuration, 'filesystem').filter(({ params }) => {
      const minor = minorOf(configuration, valueOf(params, 'device'));
      return minor !== undefined && (minors?.includes(minor) ?? true);
    });
    const single = mounts.find(({ params }) => !clusterFileSystems.includes(valueOf(params, 'fstype') ?? ''));
    if (single === undefined && resourcesOf(configuration).length > 0) return [];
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

export const handlerNeverCalled: Rule = (configuration) =>
  optionSets(configuration).flatMap((options) => {
    const handler = optionOf(options, 'fence-peer', 'outdate-peer');
    if (handler === undefined || (valueOf(options, 'fencing') ?? 'dont-care') !== 'dont-care') return [];
    return finding('handler-never-called', 'serious', handler.at, {
      message: 'DRBD has a fence-peer handler, but no fencing policy, so it never calls it.',
      consequence: 'A standby with old data can take over, and acknowledged writes are lost.',
      remedy:
        "Add 'fencing resource-and-stonith;', or resource-only without a fence device: in disk for DRBD 8.4, in net for DRBD 9.",
    });
  });

export const handlerOfOtherVersion: Rule = (configuration) => {
  const installed = valueOf(versionsOf(configuration), 'DRBD');
  const possible =
    installed === undefined
      ? (configuration.drbd?.versions ?? [])
      : [installed.startsWith('9') ? '9' : '8.4'];
  return optionSets(configuration)
    .flat()
    .flatMap(({ value, at }) => {
      const [script, stem = '', nine] = /(crm-(?:un)?fence-peer)(\.9)?\.sh/.exec(value) ?? [];
      const [meant, other] = nine === undefined ? ['8.4', '9'] : ['9', '8.4'];
      if (script === undefined || !possible.includes(other)) return [];
      const isSure = possible.length === 1;
      return finding('handler-of-other-version', isSure ? 'serious' : 'note', at, {
        message: `${script} is for DRBD ${meant}, ${isSure ? `but this is DRBD ${other}` : 'and these files do not say which version you run'}.`,
        consequence: `With DRBD ${other}, it can leave a constraint that forbids every takeover, or set none.`,
        remedy: `If /proc/drbd shows version ${other}, use ${stem}${nine === undefined ? '.9' : ''}.sh.`,
      });
    });
};

export const neverPromoted: Rule = (configuration) =>
  resourcesOf(configuration, 'drbd')
    .filter(
      ({ agent, parents }) => agent.startsWith('ocf:') && !parents.some(({ kind }) => kind === 'promotable'),
    )
    .map((resource) =>
      finding('never-promoted', 'serious', (resource.parents.at(-1) ?? resource).at, {
        message: `${resource.id} is ${isCloned(resource) ? 'a plain clone' : 'not a promotable clone'}.`,
        consequence: 'Pacemaker never makes DRBD primary, so nothing that waits for it starts.',
        remedy:
          'Make it a clone with promotable=true and notify=true; older versions call this ms or master.',
      }),
    );

export const storageFollowsService: Rule = (configuration) => {
  const isStorage = (id: string): boolean =>
    membersOf(configuration, id).some((each) => kindOf(each) === 'drbd');
  const moves = (id: string): boolean => membersOf(configuration, id).some((each) => !isCloned(each));
  return (configuration.cib?.constraints ?? [])
    .filter(
      ({ kind, leader, follower }) =>
        kind === 'colocation' && isStorage(follower) && !isStorage(leader) && moves(leader),
    )
    .map(({ leader, follower, at }) =>
      finding('storage-follows-service', 'serious', at, {
        message: `${follower} is placed where ${leader} runs, instead of the other way round.`,
        consequence:
          'Pacemaker can choose a server on which DRBD cannot be promoted, and the service stays down.',
        remedy: `Swap them: colocate ${leader} with the promoted role of ${follower}.`,
      }),
    );
};

export const needsDrbd9: Rule = (configuration) => {
  const refusal = configuration.drbd?.onlyIn9;
  const installed = valueOf(versionsOf(configuration), 'DRBD');
  if (refusal === undefined || installed?.startsWith('9') === true) return [];
  return [
    finding('needs-drbd-9', installed === undefined ? 'note' : 'serious', refusal.at, {
      message: 'Only DRBD 9 understands this line.',
      consequence:
        'With the DRBD 8.4 of the Linux kernel, drbdadm reports a parse error, even if drbd-utils has version 9.',
      remedy: "Check the version in /proc/drbd, and install LINBIT's module if it is 8.4.",
    }),
  ];
};
