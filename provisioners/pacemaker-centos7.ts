import type { PhaseName } from '../lab/results/phases.ts';
import type { PhaseMarker, Settings, Stack } from '../lab/stack.ts';
import { phase } from '../lab/stack/phase-marker.ts';
import { numberSetting, textSetting } from '../lab/stack/settings.ts';
import type { ClusterModel } from './model/cluster-model.ts';
import { stackOf } from './model/stack-of.ts';
import { article } from './pacemaker-centos7/article.ts';
import { clientMountCommand, currentPlan } from './pacemaker-centos7/current.ts';
import { layout, topology } from './pacemaker-centos7/layout.ts';
import { periodPlan } from './pacemaker-centos7/period.ts';
import { groupOrder } from './pacemaker-centos7/resources.ts';
import {
  fencingDelaySeconds,
  hasNfsdcld,
  hasPortblock,
  nfsVersion,
  recommended,
  settings,
  validate,
} from './pacemaker-centos7/settings.ts';
import { volumeOf } from './parts/cluster/machines.ts';
import { defaultNfsTimes } from './parts/nfs/nfs-client.ts';
import { exportPart, nfsdPart, nfsService } from './parts/nfs/service.ts';
import { bootDelaySeconds } from './parts/pacemaker/corosync-unit.ts';
import { fences } from './parts/pacemaker/fencing.ts';
import { pacemaker } from './parts/pacemaker/manager.ts';
import { detectMonitorBugCommand } from './parts/pacemaker/nfsserver-agent.ts';
import { withPeriodEdition } from './parts/period-edition.ts';
import { stackTitles } from './parts/stack-titles.ts';

/**
 * The resync rate in MiB/s if none is configured, rounded down from the article's status output (1,720
 * K/sec).
 */
const defaultResyncMib = 1.6;

const stack = stackOf({
  name: 'pacemaker-centos7',
  title: stackTitles['pacemaker-centos7'],
  settings,
  recommended,
  validate,
  needs: (values) => (fences(values) ? [{ capability: 'fence', setting: 'fencing=host' }] : []),
  topology,
  plan: currentPlan,
  cluster,
});
/**
 * On CentOS 7.2, the nfsserver agent's monitor starts the NFS daemons by mistake. This command checks the
 * installed agent for that bug.
 */
const monitorBugStatus = `[ ! -e ${layout.nfsserverAgent} ] || echo "monitor-of-nfsserver-agent $(${detectMonitorBugCommand(layout.nfsserverAgent)})"`;

/** NFS on DRBD, managed by Pacemaker. Follows a 2016 article for CentOS 7. */
export const pacemakerCentos7: Stack = withPeriodEdition(
  { ...stack, versionsCommand: `${stack.versionsCommand}; ${monitorBugStatus}` },
  article,
  periodPlan,
);

function cluster(values: Settings): ClusterModel {
  const version = nfsVersion(values);
  const nfs = nfsService(layout, {
    version,
    options: textSetting(values, 'nfs.mountOptions'),
    nfs4Times: version === '3' ? undefined : defaultNfsTimes,
    resetsTcp: hasPortblock(values),
    graceEndsEarly: hasNfsdcld(values),
    intervalMs: numberSetting(values, 'probe.intervalMs'),
    attach: () => clientMountCommand(values),
  });
  // With `--set nfsserver=agent`, nfsd runs only on the active server. Otherwise it runs on both.
  const parts = nfs.parts.map((part) => ({
    ...part,
    allowedOnStandby: part === nfsdPart && values['nfsserver'] !== 'agent',
  }));
  return {
    manager: pacemaker(values, {
      networks: ['cluster'],
      log: layout.clusterLog,
      files: [layout.corosyncLog, layout.cib],
      drbd: 'drbd',
      promotable: 'drbd-master',
      fences: fences(values),
      fenceDelays: () => [{ setting: 'fencing.delay', seconds: fencingDelaySeconds(values) }],
      // The longest interval and timeout of any monitor. The monitor of the cloned NFS server is fixed at
      // 30 s and 100 s.
      monitors: {
        intervalSeconds: Math.max(
          30,
          numberSetting(values, 'monitorInterval'),
          numberSetting(values, 'drbd.monitorInterval'),
        ),
        timeoutSeconds: Math.max(100, numberSetting(values, 'nfsserver.monitorTimeout')),
      },
      failureTimeouts: [numberSetting(values, 'failureTimeout')],
      // Before a server can join, Pacemaker finishes the current transition, which waits for the start-delay
      // of the monitors.
      joinDelaySeconds:
        numberSetting(values, 'drbd.monitorDelay') +
        numberSetting(values, 'nfsserver.monitorDelay') +
        bootDelaySeconds(values),
    }),
    volumes: [volumeOf(layout, 'cluster', values, defaultResyncMib)],
    services: [
      {
        ...nfs,
        parts: [...parts, exportPart([layout.exported, layout.mountPoint])],
        starts: (on) => starts(on, values),
      },
    ],
    packages: ['xfsprogs'],
  };
}

/**
 * Returns the start phases in the order of the group. A cloned NFS server and cloned exports already run, so
 * they have no phase.
 */
function starts(on: string, values: Settings): PhaseMarker[] {
  const phaseOf: Record<string, PhaseName> = {
    fs: 'mount',
    vip: 'address',
    nfsserver: 'serve',
    exportfs: 'export',
  };
  const names = groupOrder(values).flatMap((member) => phaseOf[member] ?? []);
  return [
    phase('promote', { on }),
    ...names.map((name) => {
      // With portblock, clients reach the service only once `unblock` has opened the port, so the last phase
      // lasts until then.
      if (hasPortblock(values) && name === names.at(-1))
        return phase(name, { on, ends: [['resource-started', 'unblock']] });
      return name === 'serve'
        ? phase(name, { on, ends: [['resource-started', 'nfsserver']] })
        : phase(name, { on });
    }),
  ];
}
