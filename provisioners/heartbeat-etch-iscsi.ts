import { debianEtch } from '../lab/platforms/debian-etch.ts';
import { numberSetting } from '../lab/stack/settings.ts';
import type { Stack } from '../lab/stack.ts';
import { clientStartCommand } from './heartbeat-etch-iscsi/current-clients.ts';
import { currentPlan } from './heartbeat-etch-iscsi/current.ts';
import { errataOf } from './parts/errata.ts';
import { health } from './heartbeat-etch-iscsi/health.ts';
import { layout, topology } from './heartbeat-etch-iscsi/layout.ts';
import { periodPlan } from './heartbeat-etch-iscsi/period.ts';
import { readBack } from './heartbeat-etch-iscsi/read-back.ts';
import { active } from './heartbeat-etch-iscsi/server-state.ts';
import { settings, validate } from './heartbeat-etch-iscsi/settings.ts';
import { budget, patience, phases, timing } from './heartbeat-etch-iscsi/takeover.ts';
import {
  drbdAnatomy,
  heartbeatAnatomy,
  heartbeatDaemon,
  heartbeatPaths,
  mountsAgain,
} from './parts/heartbeat/anatomy.ts';
import { iscsiPort, parseInitiatorLine } from './parts/iscsi/iscsi-initiator.ts';
import { clientsOf } from '../lab/machines/topology.ts';
import { clientMonitors, serverMonitors } from './parts/cluster/monitors.ts';
import { parseHeartbeatLine } from './parts/heartbeat/heartbeat-log.ts';
import { haresourcesTimers } from './parts/heartbeat/haresources-timing.ts';
import { followLogs } from './parts/guest/logging.ts';
import { redundant } from './parts/cluster/servers.ts';
import { versionsOf } from './parts/guest/versions.ts';
import { systemOf } from './parts/guest/system.ts';
import { safeguarded } from './parts/heartbeat/safeguards.ts';

/** NFS and iSCSI on DRBD over LVM, moved by heartbeat: "Building up a High-Available Server-environment" of 2007. */
export const heartbeatEtchIscsi: Stack = {
  name: 'heartbeat-etch-iscsi',
  title: 'Highly available NFS and iSCSI on DRBD over LVM, with heartbeat (haresources) and bonded cards',
  article: {
    title: 'Building up a High-Available Server-environment hosting Windows- and Linux-Server',
    author: 'Thomas Halinka',
    date: '2008-04-22, as copied; its kernel is that of 2007',
    language: 'en',
  },
  editions: ['current', 'period'],
  settings,
  recommended: safeguarded,
  validate,
  topology,
  platform: (edition, values) => (edition === 'period' ? debianEtch : systemOf(values)),
  plan: (edition, values, secrets) =>
    edition === 'period' ? periodPlan(values) : currentPlan(values, secrets),
  get errata() {
    return errataOf('heartbeat-etch-iscsi');
  },
  secretNames: ['authkeys'],
  anatomy: (edition, values) =>
    edition === 'period'
      ? undefined
      : {
          ...heartbeatAnatomy(values),
          networks: { service: 'cluster', replication: 'cluster', ...heartbeatPaths(values, 'cluster') },
          daemons: [heartbeatDaemon, { process: 'tgtd', service: 'tgt' }],
          replication: drbdAnatomy(layout),
          clientReturns: mountsAgain((client) => clientStartCommand(client, values)),
        },
  service: (edition) =>
    edition === 'period'
      ? { address: '192.168.178.174', network: 'storage', tcpPort: iscsiPort, path: layout.iqn }
      : { address: layout.service, network: 'cluster', tcpPort: iscsiPort, path: layout.iqn },
  preferredActive: (edition) => (edition === 'period' ? 'master' : layout.preferred),
  health,
  active,
  redundant,
  monitors: (lab) => [
    ...serverMonitors(lab, [layout.haLog], parseHeartbeatLine),
    ...clientMonitors(lab),
    ...clientsOf(lab.topology).map(({ name }) => followLogs(name, [layout.systemLog], parseInitiatorLine)),
  ],
  workload: (values) => ({
    kind: 'block-append',
    directory: layout.clientMountPoint,
    intervalMs: numberSetting(values, 'probe.intervalMs'),
  }),
  ...haresourcesTimers,
  phases,
  budget,
  timing,
  patience,
  readBack,
  versionsCommand: versionsOf([
    'heartbeat',
    'drbd-utils',
    'lvm2',
    'nfs-kernel-server',
    'tgt',
    'open-iscsi',
    'mariadb-server',
    'e2fsprogs',
    'chrony',
    'rsyslog',
  ]),
  logFiles: [
    layout.systemLog,
    layout.haLog,
    layout.kernelLog,
    '/etc/ha.d/ha.cf',
    '/etc/ha.d/haresources',
    `/etc/drbd.d/${layout.resource}.res`,
    '/etc/tgt/conf.d/lab.conf',
    '/etc/network/interfaces.d/bond0',
    '/etc/iscsi/iscsid.conf',
  ],
};
