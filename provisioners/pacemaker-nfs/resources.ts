import { addressOn, clientsOf } from '../../lab/machines/topology.ts';
import type { Settings } from '../../lab/stack.ts';
import { numberSetting } from '../../lab/stack/settings.ts';
import type { Element } from '../../lab/util/xml/element.ts';
import { nfsCib } from '../parts/pacemaker/nfs-cluster.ts';
import {
  primitive,
  clone,
  group,
  locationRule,
  timeouts,
  type Operation,
} from '../parts/pacemaker/pacemaker-cib.ts';
import { layout, machines } from './layout.ts';
import { portblockAgent, portblockParams } from '../../lab/software/pacemaker/portblock.ts';

/** Time limit of most actions, in seconds; generous, for machines without hardware virtualisation. */
const limitSeconds = 90;
/** The stop timeout that the agent Filesystem advises. A mount that stays busy costs this long. */
const unmountLimits = { stop: 60 };
/**
 * The monitor and the stop of `unblock` write to the replicated disk, so they are what notices a disk that hangs.
 * Both limits exceed the 24 s for which DRBD can wait for a hanging standby, and those that the agent advises.
 */
const diskWriteLimits = { monitor: 45, stop: 30 };
const clients = clientsOf(machines).map(({ name }) => addressOn(machines, name, 'cluster'));

export function cibOf(settings: Settings): string {
  return nfsCib(settings, {
    // Pins the service to the first server during provisioning. The constraint is removed afterwards.
    initialLocationScore: 'INFINITY',
    properties: {
      'priority-fencing-delay': `${numberSetting(settings, 'fencing.delay')}s`,
      // 0 % switches throttling off. Emulated machines always exceed the default of 80 %, which would slow
      // Pacemaker down.
      'load-threshold': '0%',
    },
    defaults: { 'resource-stickiness': '100', 'migration-threshold': '3', 'failure-timeout': '600s' },
    resources: [drbdMaster, service, clone('ping-clone', ping)],
    constraints: [connectivityConstraint],
  });
}

const drbd = primitive('drbd', 'ocf:linbit:drbd', {
  params: { drbd_resource: layout.resource },
  operations: [
    ...timeouts({ start: 240, stop: 100, promote: limitSeconds, demote: limitSeconds, notify: limitSeconds }),
    { name: 'monitor', interval: 10, timeout: 60, role: 'Promoted' },
    { name: 'monitor', interval: 20, timeout: 60, role: 'Unpromoted' },
  ],
});

// `priority` makes priority-fencing-delay favour the DRBD Primary in a fence race.
const drbdMaster = clone('drbd-master', drbd, {
  promotable: 'true',
  notify: 'true',
  interleave: 'true',
  priority: '1',
});

/**
 * The members start in this order. The NFS port is blocked until the export exists, because clients would
 * otherwise get errors. When the port opens, the TCP connections of the clients are reset, so that they do
 * not wait for a retransmission.
 */
const service = group('group-nfs', [
  member('block', portblockAgent, portblockParams(layout).block),
  member(
    'fs',
    'ocf:heartbeat:Filesystem',
    {
      device: layout.device,
      directory: layout.mountPoint,
      fstype: 'ext4',
    },
    unmountLimits,
  ),
  member('vip', 'ocf:heartbeat:IPaddr2', { ip: layout.service, cidr_netmask: '24', nic: layout.nic }),
  member('nfsserver', 'ocf:heartbeat:nfsserver', { nfsv4_only: 'true' }),
  member('exportfs', 'ocf:heartbeat:exportfs', {
    clientspec: layout.network,
    options: 'rw,sync,no_subtree_check,no_root_squash',
    directory: layout.exported,
    fsid: '1',
  }),
  member('unblock', portblockAgent, portblockParams(layout).unblock, diskWriteLimits),
]);

/**
 * Counts the clients that a server reaches; the service moves to the server that reaches more of them. In
 * production, ping routers.
 */
const ping = primitive('ping', 'ocf:pacemaker:ping', {
  // A client failure causes no takeover: both servers notice it within one interval, which is shorter than
  // dampen.
  params: { host_list: clients.join(' '), multiplier: '10000', attempts: '2', timeout: '1', dampen: '10s' },
  operations: actions(5),
});

const connectivityConstraint = locationRule(
  'drbd-master-by-pingd',
  'drbd-master',
  { role: 'Promoted', 'score-attribute': 'pingd' },
  { id: 'drbd-master-by-pingd-known', attribute: 'pingd', operation: 'defined' },
);

/** Time limits in seconds that differ from the usual one. */
interface Limits {
  monitor?: number;
  stop?: number;
}

function member(id: string, agent: string, params: Record<string, string>, limits: Limits = {}): Element {
  return primitive(id, agent, { params, operations: actions(10, limits) });
}

function actions(
  monitorSeconds: number,
  { monitor = limitSeconds, stop = limitSeconds }: Limits = {},
): Operation[] {
  return [
    ...timeouts({ start: limitSeconds, stop }),
    { name: 'monitor', interval: monitorSeconds, timeout: monitor },
  ];
}
