import { withImplied } from '../../lab/results/implied-settings.ts';
import type { Setting, Settings } from '../../lab/stack.ts';
import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import { recommendedSetting } from '../parts/cluster/cluster-settings.ts';
import { both, flag, oneOf } from '../parts/guest/setting-values.ts';
import { corosyncUnitSettings } from '../parts/pacemaker/corosync-unit.ts';
import { fencingDelaySetting } from '../parts/pacemaker/fencing.ts';

const added: readonly Setting[] = [
  fencingDelaySetting(0),
  ...corosyncUnitSettings(false),
  {
    name: 'portblock',
    description:
      'Whether the port of NFS is closed while the service moves, so that clients wait instead of being refused. The new ' +
      'server then resets their connections, and they return at once.',
    defaults: both(false),
    schema: flag,
  },
  {
    name: 'nfs.version',
    description: 'NFS version that the clients mount with.',
    defaults: both('3'),
    schema: oneOf('3', '4.1', '4.2'),
  },
  {
    name: 'nfsdcld',
    description:
      'Whether the server lists its NFSv4 clients on the replicated disk. They then keep their locks, and the grace period ' +
      'ends as soon as all of them are back.',
    defaults: both(false),
    schema: flag,
  },
];

/** What the article leaves out. */
export const safeguardSettings: readonly Setting[] = [
  ...added.map((each) => ({ ...each, description: `${each.description} The period edition ignores it.` })),
  recommendedSetting,
];

/** Against a split brain, old data, errors on the clients, lost locks, and a minute without reactions after each start. */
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

/** Returns the rules between these settings and others that are broken. */
export function brokenSafeguards(values: Settings): string[] {
  const broken: string[] = [];
  const version = nfsVersion(values);
  if (fencingDelaySeconds(values) > 0 && values['fencing'] !== 'host')
    broken.push(`fencing.delay=${fencingDelaySeconds(values)} needs fencing=host`);
  if (hasNfsdcld(values) && version === '3')
    broken.push('nfsdcld=on needs nfs.version=4.1 or 4.2: it knows nothing about NFSv3 clients');
  if (version !== '3' && values['nfsserver'] !== 'agent')
    broken.push(
      `nfs.version=${version} needs nfsserver=agent: clients can reclaim their state only from a server that has just started`,
    );
  return broken;
}
