import { addressOn, clientsOf } from '../../lab/machines/topology.ts';
import type { Settings } from '../../lab/stack.ts';
import { numberSetting } from '../../lab/stack/settings.ts';
import { nfsConfiguration } from '../parts/pacemaker/nfs-cluster.ts';
import {
  primitive,
  type ClusterConfiguration,
  type Operation,
  type Primitive,
  type Resource,
} from '../parts/pacemaker/pacemaker-cib.ts';
import { portblockAgent, portblockParams } from '../parts/pacemaker/portblock-agent.ts';
import { layout, machines } from './layout.ts';

/** Time limit of most actions, in seconds; generous, for machines without hardware virtualisation. */
const limitSeconds = 90;
const clients = clientsOf(machines).map(({ name }) => addressOn(machines, name, 'cluster'));

export function clusterConfiguration(
  settings: Settings,
  nodes: ClusterConfiguration['nodes'],
): ClusterConfiguration {
  return nfsConfiguration(settings, 'INFINITY', {
    properties: {
      'priority-fencing-delay': `${numberSetting(settings, 'fencing.delay')}s`,
      // Emulated machines always exceed the default of 80 %, and Pacemaker would then run fewer actions at once.
      'load-threshold': '0%',
    },
    defaults: { 'resource-stickiness': '100', 'migration-threshold': '3', 'failure-timeout': '600s' },
    nodes,
    resources: [drbd, service, ping],
    constraints: [{ kind: 'attribute', resource: 'drbd-master', role: 'Promoted', attribute: 'pingd' }],
  });
}

const drbd: Resource = {
  kind: 'clone',
  id: 'drbd-master',
  // With a priority, the server on which it is promoted is the one that priority-fencing-delay spares.
  meta: { promotable: 'true', notify: 'true', interleave: 'true', priority: '1' },
  of: primitive('drbd', 'ocf:linbit:drbd', {
    params: { drbd_resource: layout.resource },
    operations: [
      { name: 'start', interval: 0, timeout: 240 },
      { name: 'stop', interval: 0, timeout: 100 },
      { name: 'promote', interval: 0, timeout: limitSeconds },
      { name: 'demote', interval: 0, timeout: limitSeconds },
      { name: 'notify', interval: 0, timeout: limitSeconds },
      { name: 'monitor', interval: 10, timeout: 60, role: 'Promoted' },
      { name: 'monitor', interval: 20, timeout: 60, role: 'Unpromoted' },
    ],
  }),
};

/**
 * In the order of their start. The port of NFS is closed until the export is there, because clients that reach a server without
 * it get errors. When it opens, the TCP connections of the clients are reset, so that they do not wait for a retransmission.
 */
const service: Resource = {
  kind: 'group',
  id: 'group-nfs',
  members: [
    member('block', portblockAgent, portblockParams(layout).block),
    member('fs', 'ocf:heartbeat:Filesystem', {
      device: layout.device,
      directory: layout.mountPoint,
      fstype: 'ext4',
    }),
    member('vip', 'ocf:heartbeat:IPaddr2', { ip: layout.service, cidr_netmask: '24', nic: layout.nic }),
    member('nfsserver', 'ocf:heartbeat:nfsserver', { nfsv4_only: 'true' }),
    member('exportfs', 'ocf:heartbeat:exportfs', {
      clientspec: layout.network,
      options: 'rw,sync,no_subtree_check,no_root_squash',
      directory: layout.exported,
      fsid: '1',
    }),
    member('unblock', portblockAgent, portblockParams(layout).unblock),
  ],
};

/** Counts the clients that a server reaches; the service goes where there are more. In production, ping routers. */
const ping: Resource = {
  kind: 'clone',
  id: 'ping-clone',
  meta: {},
  of: primitive('ping', 'ocf:pacemaker:ping', {
    // While the value settles, a client that dies moves nothing: both servers notice it within an interval.
    params: { host_list: clients.join(' '), multiplier: '10000', attempts: '2', timeout: '1', dampen: '10s' },
    operations: actions(5),
  }),
};

function member(id: string, agent: string, params: Primitive['params']): Primitive {
  return primitive(id, agent, { params, operations: actions(10) });
}

function actions(monitorSeconds: number): Operation[] {
  return [
    { name: 'start', interval: 0, timeout: limitSeconds },
    { name: 'stop', interval: 0, timeout: limitSeconds },
    { name: 'monitor', interval: monitorSeconds, timeout: limitSeconds },
  ];
}
