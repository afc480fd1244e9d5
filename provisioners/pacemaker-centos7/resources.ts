import type { Settings } from '../../lab/stack.ts';
import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import { nfsConfiguration } from '../parts/pacemaker/nfs-cluster.ts';
import {
  primitive,
  type Clone,
  type ClusterConfiguration,
  type Operation,
  type Primitive,
  type Resource,
} from '../parts/pacemaker/pacemaker-cib.ts';
import { portblockAgent, portblockParams } from '../parts/pacemaker/portblock-agent.ts';
import { layout } from './layout.ts';
import { fencingDelaySeconds, hasNfsdcld, hasPortblock } from './safeguards.ts';

/** The article's properties, defaults, resources and constraints, and where the service is to come up. */
export function clusterConfiguration(
  settings: Settings,
  nodes: ClusterConfiguration['nodes'],
): ClusterConfiguration {
  const { resources, constraints } = inGroups(settings);
  const delay = fencingDelaySeconds(settings);
  return nfsConfiguration(settings, '100', {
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
    nodes,
    resources: [drbd(settings), ...resources],
    constraints,
  });
}

/** Names of the members of group-nfs in the order in which they start. */
export function groupOrder(settings: Settings): string[] {
  const exports = { agent: ['nfsserver', 'exportfs'], cloned: [], 'cloned-subdir': ['exportfs'] };
  const moving = exports[textSetting(settings, 'nfsserver') as keyof typeof exports];
  const members =
    textSetting(settings, 'order') === 'article' ? ['fs', 'vip', ...moving] : ['fs', ...moving, 'vip'];
  return hasPortblock(settings) ? ['block', ...members, 'unblock'] : members;
}

/** The group, and what runs on both servers beside it. */
function inGroups(settings: Settings): Pick<ClusterConfiguration, 'resources' | 'constraints'> {
  const all = [fs(settings), vip(settings), nfsserver(settings), exportfs(settings), ...portblocks(settings)];
  const group: Resource = {
    kind: 'group',
    id: 'group-nfs',
    members: groupOrder(settings).flatMap((id) => all.filter((primitive) => primitive.id === id)),
  };
  const onBoth = (clone: string, of: Clone['of']): ReturnType<typeof inGroups> => ({
    resources: [{ kind: 'clone', id: clone, meta: {}, of }, group],
    constraints: [
      { kind: 'colocation', resource: 'group-nfs', with: clone, score: 'INFINITY' },
      { kind: 'order', first: clone, firstAction: 'start', then: 'group-nfs' },
    ],
  });
  switch (textSetting(settings, 'nfsserver')) {
    case 'cloned':
      return onBoth('group-nfsserver-clone', {
        kind: 'group',
        id: 'group-nfsserver',
        members: [clonedServer, exportfs(settings)],
      });
    case 'cloned-subdir':
      return onBoth('nfsserver-clone', clonedServer);
    default:
      return { resources: [group], constraints: [] };
  }
}

function drbd(settings: Settings): Resource {
  return {
    kind: 'clone',
    id: 'drbd-master',
    // The fencing delay spares the server whose resources have the higher priority.
    meta: {
      promotable: 'true',
      notify: 'true',
      ...(fencingDelaySeconds(settings) > 0 ? { priority: '1' } : {}),
    },
    of: primitive('drbd', 'ocf:linbit:drbd', {
      params: { drbd_resource: layout.resource, drbdconf: '/etc/drbd.conf' },
      operations: [
        { name: 'start', interval: 0, timeout: 240, onFail: 'restart' },
        { name: 'stop', interval: 0, timeout: 100, onFail: 'block' },
        // The article leaves these three to pcs, which takes them from the agent.
        { name: 'promote', interval: 0, timeout: 90 },
        { name: 'demote', interval: 0, timeout: 90 },
        { name: 'notify', interval: 0, timeout: 90 },
        {
          name: 'monitor',
          interval: numberSetting(settings, 'drbd.monitorInterval'),
          timeout: 20,
          onFail: 'restart',
          startDelay: numberSetting(settings, 'drbd.monitorDelay'),
        },
      ],
    }),
  };
}

function fs(settings: Settings): Primitive {
  return primitive('fs', 'ocf:heartbeat:Filesystem', {
    params: { device: layout.device, directory: layout.mountPoint, fstype: 'xfs' },
    operations: [...startStop(60), watched(settings, 60)],
  });
}

function vip(settings: Settings): Primitive {
  return primitive('vip', 'ocf:heartbeat:IPaddr2', {
    params: { ip: layout.service, cidr_netmask: '24', nic: layout.nic },
    operations: [...startStop(20), watched(settings, 20)],
  });
}

function portblocks(settings: Settings): Primitive[] {
  return Object.entries(portblockParams(layout)).map(([id, params]) =>
    primitive(id, portblockAgent, { params, operations: [...startStop(60), watched(settings, 60)] }),
  );
}

function nfsserver(settings: Settings): Primitive {
  return primitive('nfsserver', 'ocf:heartbeat:nfsserver', {
    params: hasNfsdcld(settings) ? { nfsv4_only: 'true' } : { nfs_shared_infodir: layout.infoDirectory },
    operations: [
      { name: 'start', interval: 0, timeout: numberSetting(settings, 'nfsserver.startTimeout') },
      { name: 'stop', interval: 0, timeout: numberSetting(settings, 'nfsserver.stopTimeout') },
      {
        ...watched(settings, numberSetting(settings, 'nfsserver.monitorTimeout')),
        startDelay: numberSetting(settings, 'nfsserver.monitorDelay'),
      },
    ],
  });
}

const clonedServer: Primitive = primitive('nfsserver', 'systemd:nfs-server', {
  params: {},
  // The article leaves start and stop to pcs, which takes 100 s for systemd's.
  operations: [
    { name: 'start', interval: 0, timeout: 100 },
    { name: 'stop', interval: 0, timeout: 100 },
    { name: 'monitor', interval: 30, timeout: 100 },
  ],
});

function exportfs(settings: Settings): Primitive {
  const server = textSetting(settings, 'nfsserver');
  return primitive('exportfs', 'ocf:heartbeat:exportfs', {
    params: {
      clientspec: layout.network,
      options: 'rw,no_root_squash',
      directory: server === 'cloned' ? layout.mountPoint : layout.exported,
      fsid: 'root',
    },
    // Where the article says nothing, pcs takes the agent's values.
    operations: [
      { name: 'start', interval: 0, timeout: 40 },
      { name: 'stop', interval: 0, timeout: 120 },
      server === 'agent'
        ? { name: 'monitor', interval: numberSetting(settings, 'monitorInterval'), timeout: 20 }
        : { name: 'monitor', interval: 30, timeout: 20 },
    ],
  });
}

function startStop(timeout: number): Operation[] {
  return [
    { name: 'start', interval: 0, timeout, onFail: 'restart' },
    { name: 'stop', interval: 0, timeout, onFail: 'block' },
  ];
}

function watched(settings: Settings, timeout: number): Operation {
  return {
    name: 'monitor',
    interval: numberSetting(settings, 'monitorInterval'),
    timeout,
    onFail: 'restart',
  };
}
