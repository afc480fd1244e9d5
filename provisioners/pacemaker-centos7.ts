import { centos7 } from '../lab/platforms/centos-7.ts';
import { numberSetting } from '../lab/stack/settings.ts';
import type { Stack } from '../lab/stack.ts';
import { clientMountCommand, currentPlan } from './pacemaker-centos7/current.ts';
import { errataOf } from './parts/errata.ts';
import { health } from './pacemaker-centos7/health.ts';
import { layout, recordsDirectory, replicated, topology } from './pacemaker-centos7/layout.ts';
import { periodPlan } from './pacemaker-centos7/period.ts';
import { nfsVersion, recommended } from './pacemaker-centos7/safeguards.ts';
import { active } from './pacemaker-centos7/server-state.ts';
import { fences, settings, validate } from './pacemaker-centos7/settings.ts';
import { budget, patience, phases, timing } from './pacemaker-centos7/takeover.ts';
import {
  clusterServiceAnatomy,
  drbdAnatomy,
  mountDaemon,
  mountsAgain,
  pacemakerBootAlone,
  pacemakerMoves,
} from './parts/heartbeat/anatomy.ts';
import { tokenRetransmitMs } from './parts/pacemaker/corosync.ts';
import { detectionMs } from './parts/pacemaker/pacemaker-takeover.ts';
import { agentMonitorCommand } from './parts/pacemaker/nfsserver-agent.ts';
import { readBack } from './parts/cluster/read-back.ts';
import { clientMonitors, serverMonitors } from './parts/cluster/monitors.ts';
import { parsePacemakerLine } from './parts/pacemaker/pacemaker-log.ts';
import { redundant, serverNames } from './parts/cluster/servers.ts';
import { versionsOf } from './parts/guest/versions.ts';
import { systemOf } from './parts/guest/system.ts';
import { graceWatch } from './parts/nfs/nfs-grace.ts';

/** NFS on DRBD, moved by Pacemaker: an article on CentOS 7 of 2016. */
export const pacemakerCentos7: Stack = {
  name: 'pacemaker-centos7',
  title: 'Highly available NFS with DRBD, Pacemaker and Corosync',
  article: {
    title: 'CentOS 7 で DRBD/Pacemaker/Corosync で High Availability NFS',
    author: 'not named',
    date: '06/2016',
    language: 'ja',
  },
  editions: ['current', 'period'],
  settings,
  recommended,
  validate,
  needs: (values) => (fences(values) ? [{ capability: 'fence', setting: 'fencing=host' }] : []),
  topology,
  platform: (edition, values) => (edition === 'period' ? centos7 : systemOf(values)),
  plan: (edition, values) => (edition === 'period' ? periodPlan(values) : currentPlan(values)),
  get errata() {
    return errataOf('pacemaker-centos7');
  },
  secretNames: [],
  anatomy: (edition, values) =>
    edition === 'period'
      ? undefined
      : {
          networks: { service: 'cluster', replication: 'cluster', heartbeat: ['cluster'] },
          ...clusterServiceAnatomy('pacemaker'),
          daemons: [
            { process: 'corosync', service: 'pacemaker' },
            { process: 'pacemakerd', service: 'pacemaker' },
            mountDaemon,
          ],
          fences: fences(values),
          bootAlone: pacemakerBootAlone,
          replication: drbdAnatomy(layout),
          moves: pacemakerMoves('drbd-master'),
          clientReturns: mountsAgain(() => clientMountCommand(values)),
        },
  service: () => ({ address: layout.service, network: 'cluster', tcpPort: 2049, path: layout.exported }),
  preferredActive: () => layout.preferred,
  health,
  active,
  redundant,
  monitors: (lab, values) => [
    ...(nfsVersion(values) === '3' ? [] : serverNames(lab).map(graceWatch)),
    ...serverMonitors(lab, [layout.clusterLog], parsePacemakerLine),
    ...clientMonitors(lab),
  ],
  workload: (values) => ({
    kind: 'nfs-append',
    directory: recordsDirectory,
    intervalMs: numberSetting(values, 'probe.intervalMs'),
  }),
  detectionMs,
  heartbeatIntervalMs: (values) => tokenRetransmitMs(numberSetting(values, 'token')),
  failsBack: () => false,
  phases,
  budget,
  timing,
  patience,
  readBack: async (lab, writers, _values, signal) =>
    await readBack(lab, await active(lab), writers, replicated, signal),
  versionsCommand:
    versionsOf([
      'corosync',
      'pacemaker',
      'resource-agents',
      'drbd-utils',
      'nfs-kernel-server',
      'nfs-common',
      'xfsprogs',
      'chrony',
      'rsyslog',
    ]) +
    '; ' +
    `[ ! -e ${layout.nfsserverAgent} ] || echo "monitor-of-nfsserver-agent $(${agentMonitorCommand(layout.nfsserverAgent)})"`,
  logFiles: [
    '/var/log/syslog',
    layout.clusterLog,
    layout.kernelLog,
    layout.corosyncLog,
    layout.pacemakerLog,
    '/etc/corosync/corosync.conf',
    layout.cib,
    `/etc/drbd.d/${layout.resource}.res`,
  ],
};
