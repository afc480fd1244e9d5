import type { Settings } from '../../lab/stack.ts';
import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import { attribute, type Element } from '../../lab/util/xml/element.ts';
import { nfsCib } from '../parts/pacemaker/nfs-cluster.ts';
import {
  primitive,
  clone,
  follows,
  group,
  timeouts,
  type ClusterConfiguration,
  type Operation,
} from '../parts/pacemaker/pacemaker-cib.ts';
import { layout } from './layout.ts';
import { fencingDelaySeconds, hasNfsdcld, hasPortblock } from './settings.ts';
import { portblockAgent, portblockParams } from '../../lab/software/pacemaker/portblock.ts';

export function cibOf(settings: Settings): string {
  const { resources, constraints } = serviceResources(settings);
  const delay = fencingDelaySeconds(settings);
  return nfsCib(settings, {
    initialLocationScore: '100',
    properties: {
      ...(delay > 0 ? { 'priority-fencing-delay': `${delay}s` } : {}),
      'start-failure-is-fatal': 'false',
      'load-threshold': `${numberSetting(settings, 'loadThreshold')}%`,
    },
    defaults: {
      'migration-threshold': String(numberSetting(settings, 'migrationThreshold')),
      'resource-stickiness': String(settings['stickiness']),
      'failure-timeout': `${numberSetting(settings, 'failureTimeout')}s`,
    },
    resources: [drbd(settings), ...resources],
    constraints,
  });
}

/** Names of the members of group-nfs in the order in which they start. */
export function groupOrder(settings: Settings): string[] {
  // The setting `nfsserver` decides which NFS resources move with the group. Those that do not move run on
  // both servers, as clones.
  const byMode = { agent: ['nfsserver', 'exportfs'], cloned: [], 'cloned-subdir': ['exportfs'] };
  const nfs = byMode[textSetting(settings, 'nfsserver') as keyof typeof byMode];
  const members =
    textSetting(settings, 'order') === 'article' ? ['fs', 'vip', ...nfs] : ['fs', ...nfs, 'vip'];
  return hasPortblock(settings) ? ['block', ...members, 'unblock'] : members;
}

function serviceResources(settings: Settings): Pick<ClusterConfiguration, 'resources' | 'constraints'> {
  const member = (id: string, agent: string, timeout: number, params: Record<string, string>): Element =>
    primitive(id, agent, { params, operations: [...startStop(timeout), monitor(settings, timeout)] });
  const { device, mountPoint, service, nic } = layout;
  const all = [
    member('fs', 'ocf:heartbeat:Filesystem', 60, { device, directory: mountPoint, fstype: 'xfs' }),
    member('vip', 'ocf:heartbeat:IPaddr2', 20, { ip: service, cidr_netmask: '24', nic }),
    nfsserver(settings),
    exportfs(settings),
    ...Object.entries(portblockParams(layout)).map(([id, params]) => member(id, portblockAgent, 60, params)),
  ];
  const members = groupOrder(settings).flatMap((id) => all.filter((each) => attribute(each, 'id') === id));
  const nfsGroup = group('group-nfs', members);
  const withClone = (id: string, resource: Element): ReturnType<typeof serviceResources> => ({
    resources: [clone(id, resource), nfsGroup],
    constraints: follows('group-nfs', id, 'start'),
  });
  switch (textSetting(settings, 'nfsserver')) {
    case 'cloned':
      return withClone('group-nfsserver-clone', group('group-nfsserver', [clonedServer, exportfs(settings)]));
    case 'cloned-subdir':
      return withClone('nfsserver-clone', clonedServer);
    default:
      return { resources: [nfsGroup], constraints: [] };
  }
}

function drbd(settings: Settings): Element {
  const resource = primitive('drbd', 'ocf:linbit:drbd', {
    params: { drbd_resource: layout.resource, drbdconf: '/etc/drbd.conf' },
    operations: [
      ...startStop(240, 100),
      // The article leaves these three timeouts to pcs, which takes them from the agent.
      ...timeouts({ promote: 90, demote: 90, notify: 90 }),
      {
        name: 'monitor',
        interval: numberSetting(settings, 'drbd.monitorInterval'),
        timeout: 20,
        onFail: 'restart',
        startDelay: numberSetting(settings, 'drbd.monitorDelay'),
      },
    ],
  });
  // Give DRBD a priority, so that priority-fencing-delay lets the Primary win a fence race.
  const priority = fencingDelaySeconds(settings) > 0 ? { priority: '1' } : {};
  return clone('drbd-master', resource, { promotable: 'true', notify: 'true', ...priority });
}

function nfsserver(settings: Settings): Element {
  return primitive('nfsserver', 'ocf:heartbeat:nfsserver', {
    params: hasNfsdcld(settings) ? { nfsv4_only: 'true' } : { nfs_shared_infodir: layout.infoDirectory },
    operations: [
      { name: 'start', interval: 0, timeout: numberSetting(settings, 'nfsserver.startTimeout') },
      { name: 'stop', interval: 0, timeout: numberSetting(settings, 'nfsserver.stopTimeout') },
      {
        ...monitor(settings, numberSetting(settings, 'nfsserver.monitorTimeout')),
        startDelay: numberSetting(settings, 'nfsserver.monitorDelay'),
      },
    ],
  });
}

const clonedServer = primitive('nfsserver', 'systemd:nfs-server', {
  params: {},
  // The article sets no start and stop timeouts, and pcs uses 100 s for systemd resources.
  operations: [...timeouts({ start: 100, stop: 100 }), { name: 'monitor', interval: 30, timeout: 100 }],
});

function exportfs(settings: Settings): Element {
  const server = textSetting(settings, 'nfsserver');
  const interval = server === 'agent' ? numberSetting(settings, 'monitorInterval') : 30;
  return primitive('exportfs', 'ocf:heartbeat:exportfs', {
    params: {
      clientspec: layout.network,
      options: 'rw,no_root_squash',
      directory: server === 'cloned' ? layout.mountPoint : layout.exported,
      fsid: 'root',
    },
    // Where the article sets no value, pcs uses the agent's default.
    operations: [...timeouts({ start: 40, stop: 120 }), { name: 'monitor', interval, timeout: 20 }],
  });
}

function startStop(startSeconds: number, stopSeconds = startSeconds): Operation[] {
  return [
    { name: 'start', interval: 0, timeout: startSeconds, onFail: 'restart' },
    { name: 'stop', interval: 0, timeout: stopSeconds, onFail: 'block' },
  ];
}

function monitor(settings: Settings, timeout: number): Operation {
  const interval = numberSetting(settings, 'monitorInterval');
  return { name: 'monitor', interval, timeout, onFail: 'restart' };
}
