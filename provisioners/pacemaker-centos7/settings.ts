import type { Setting, Settings } from '../../lab/stack.ts';
import { textSetting, numberSetting } from '../../lab/stack/settings.ts';
import { withImplied } from '../../lab/results/implied-settings.ts';
import {
  writeIntervalSetting,
  protocolSetting,
  resyncRateSetting,
  recommendedSetting,
} from '../parts/cluster/cluster-settings.ts';
import { fencingPolicies } from '../parts/cluster/drbd.ts';
import {
  allEditions,
  flag,
  mebibytesBetween,
  onOffSetting,
  oneOf,
  scoreAbove0,
  wholeNumberBetween,
  wholeSeconds,
} from '../../lab/stack/setting-values.ts';
import { systemSetting } from '../parts/guest/system.ts';
import { mountOptionProblems } from '../parts/nfs/nfs-options.ts';
import { mountOptionsSetting, nfsVersionSetting } from '../parts/nfs/nfs-settings.ts';
import { corosyncUnitSettings } from '../parts/pacemaker/corosync-unit.ts';
import { drbdFencing, fences, fencingDelaySetting } from '../parts/pacemaker/fencing.ts';
import { tokenSetting } from '../parts/pacemaker/nfs-cluster.ts';

/** Optional safeguards. The article that this stack follows has none of them. */
const safeguards: readonly Setting[] = [
  fencingDelaySetting(0),
  ...corosyncUnitSettings(false),
  onOffSetting(
    'portblock',
    'Whether the NFS port is blocked while the service moves, so that clients wait instead of being refused. The new ' +
      'server then resets their connections, and they reconnect at once.',
  ),
  nfsVersionSetting('NFS version that the clients mount with.'),
  onOffSetting(
    'nfsdcld',
    'Whether the server lists its NFSv4 clients on the replicated disk. They then keep their locks, and the grace period ' +
      'ends as soon as all of them are back.',
  ),
];

export const settings: readonly Setting[] = [
  tokenSetting(4000),
  {
    name: 'nfsserver',
    description:
      'How NFS runs. agent: Pacemaker starts it on the active server. cloned: it runs on both servers, which both ' +
      'export the mount point. cloned-subdir: it runs on both servers, and the export moves with the service.',
    defaults: allEditions('agent'),
    schema: oneOf('agent', 'cloned', 'cloned-subdir'),
  },
  {
    name: 'order',
    description:
      'When the service address is started. article: before the export, so that early clients are refused. ' +
      'export-before-address: after the export.',
    defaults: allEditions('article'),
    schema: oneOf('article', 'export-before-address'),
  },
  {
    name: 'fencing',
    description:
      'What happens to a lost server. none: nothing, as in the article. host: the host switches it off and on before ' +
      'the other server takes over, and no-quorum-policy is stop.',
    defaults: allEditions('none'),
    schema: oneOf('none', 'host'),
  },
  {
    name: 'drbd.fencing',
    description:
      'What DRBD does when it loses its peer. dont-care: nothing, as in the article. resource-only: Pacemaker must not ' +
      'promote the peer until it has been resynchronised. resource-and-stonith: DRBD also blocks writes until the peer is ' +
      'fenced; this needs fencing=host. With the other two values, fencing can lose confirmed writes.',
    defaults: allEditions('dont-care'),
    schema: oneOf(...fencingPolicies),
  },
  {
    name: 'autostart',
    description:
      'Whether a server attaches its disk and starts Pacemaker at boot. In the article both are done by hand; a halted ' +
      'server then never rejoins, so that scenarios such as hard-halt fail.',
    defaults: { period: false, current: true },
    schema: flag,
  },
  {
    name: 'migrationThreshold',
    description: 'How many times a resource may fail on a server before it moves to the other server.',
    defaults: allEditions(5),
    schema: wholeNumberBetween(1, 1_000_000),
  },
  {
    name: 'stickiness',
    description:
      'Score for keeping a resource where it runs: INFINITY or a whole number above 0. With any value the service stays ' +
      'where a failover put it.',
    defaults: allEditions('INFINITY'),
    schema: scoreAbove0,
  },
  {
    name: 'failureTimeout',
    description: 'Time after which failures of a resource are forgotten.',
    ...wholeSeconds(allEditions(3600), { min: 1, max: 86_400 }),
  },
  {
    name: 'drbd.monitorInterval',
    description: 'Interval of the monitor action of DRBD. As in the article, only the standby is monitored.',
    ...wholeSeconds(allEditions(20), { min: 1, max: 3600 }),
  },
  {
    name: 'drbd.monitorDelay',
    description:
      'Delay of the first monitor action of DRBD after a start. Until it has run, Pacemaker does not react to anything ' +
      'else.',
    ...wholeSeconds(allEditions(60), { min: 0, max: 299 }),
  },
  {
    name: 'monitorInterval',
    description: 'Interval of the monitor actions of file system, address, NFS server and export.',
    ...wholeSeconds(allEditions(10), { min: 1, max: 3600 }),
  },
  {
    name: 'nfsserver.monitorDelay',
    description: 'Delay of the first monitor action of the NFS server after a start.',
    ...wholeSeconds(allEditions(20), { min: 0, max: 299 }),
  },
  {
    name: 'nfsserver.startTimeout',
    description:
      'Time limit for starting the NFS server. The article has 20 s, which can be too short without hardware ' +
      'virtualisation.',
    ...wholeSeconds({ period: 20, current: 90 }, { min: 5, max: 600 }),
  },
  {
    name: 'nfsserver.stopTimeout',
    description:
      'Time limit for stopping the NFS server. Without fencing, a stop that takes longer blocks the service until an ' +
      'operator intervenes.',
    ...wholeSeconds({ period: 20, current: 90 }, { min: 5, max: 600 }),
  },
  {
    name: 'nfsserver.monitorTimeout',
    description:
      'Time limit for monitoring the NFS server. If the monitor times out, NFS is restarted. The article has 10 ' +
      's, which can be too short without hardware virtualisation.',
    ...wholeSeconds({ period: 10, current: 60 }, { min: 2, max: 600 }),
  },
  {
    name: 'loadThreshold',
    description:
      'CPU load above which Pacemaker runs fewer actions at once; 0 disables the limit. The article uses the default, ' +
      '80 %, which machines without hardware virtualisation always exceed. The period edition writes it only if it is ' +
      'not 80.',
    unit: '%',
    defaults: { period: 80, current: 0 },
    schema: wholeNumberBetween(0, 10_000),
  },
  protocolSetting,
  {
    name: 'drbd.size',
    description:
      'Size of the replicated disk, e.g. 512M. XFS needs at least 300 MB. A small disk is quick to compare after each ' +
      'run.',
    unit: 'MiB',
    defaults: { period: 1024, current: 320 },
    schema: mebibytesBetween(304, 32_768),
  },
  {
    ...resyncRateSetting(10),
    description: 'Bandwidth of a resync, e.g. 10M. 0 keeps the slow DRBD default, as the article does.',
    defaults: { period: 0, current: 10 },
    schema: mebibytesBetween(0, 4096),
  },
  mountOptionsSetting(
    'Options with which the clients mount the export (nfs(5)). The current edition adds the version.',
    'rw,rsize=8192,wsize=8192,soft,intr,timeo=20,retrans=3',
  ),
  {
    ...writeIntervalSetting,
    description: `${writeIntervalSetting.description} Without hardware virtualisation, the article's 100 ms is too short.`,
    defaults: { period: 100, current: 200 },
  },
  systemSetting,
  ...safeguards.map((each) => ({
    ...each,
    description: `${each.description} The period edition ignores it.`,
  })),
  recommendedSetting,
];

/**
 * What recommended=on sets. It prevents split brain, stale data, client errors and lost locks. It also
 * removes the monitor delays, during which Pacemaker does not react to failures.
 */
export const recommended: Settings = {
  fencing: 'host',
  'fencing.delay': 3,
  'corosync.bootDelay': true,
  'corosync.stopsWithPacemaker': true,
  'drbd.fencing': 'resource-and-stonith',
  'drbd.monitorDelay': 0,
  'nfsserver.monitorDelay': 0,
  portblock: true,
  nfsdcld: true,
  'nfs.version': '4.2',
  'nfs.mountOptions': 'hard',
};

export const hasPortblock = (values: Settings): boolean => values['portblock'] === true;
export const hasNfsdcld = (values: Settings): boolean => values['nfsdcld'] === true;
export const nfsVersion = (values: Settings): string => textSetting(withImplied(values), 'nfs.version');
export const fencingDelaySeconds = (values: Settings): number =>
  numberSetting(withImplied(values), 'fencing.delay');

export function validate(values: Settings): string[] {
  const problems: string[] = [];
  const version = nfsVersion(values);
  if (textSetting(values, 'nfsserver') === 'cloned' && textSetting(values, 'order') !== 'article')
    problems.push(
      'order=export-before-address has no effect with nfsserver=cloned, where both servers always export',
    );
  if (drbdFencing(values) === 'resource-and-stonith' && !fences(values))
    problems.push(
      'drbd.fencing=resource-and-stonith needs fencing=host: otherwise writes would wait for ever after a failure',
    );
  problems.push(...mountOptionProblems(textSetting(values, 'nfs.mountOptions'), version));
  if (fencingDelaySeconds(values) > 0 && values['fencing'] !== 'host')
    problems.push(`fencing.delay=${fencingDelaySeconds(values)} needs fencing=host`);
  if (hasNfsdcld(values) && version === '3')
    problems.push('nfsdcld=on needs nfs.version=4.1 or 4.2: nfsdcld does not track NFSv3 clients');
  if (version !== '3' && values['nfsserver'] !== 'agent')
    problems.push(
      `nfs.version=${version} needs nfsserver=agent: clients can reclaim their state only from a server that has just started`,
    );
  return problems;
}
