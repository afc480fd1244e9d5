import type { Settings, Stack } from '../lab/stack.ts';
import { phase } from '../lab/stack/phase-marker.ts';
import { numberSetting, textSetting } from '../lab/stack/settings.ts';
import type { ClusterModel } from './model/cluster-model.ts';
import { stackOf } from './model/stack-of.ts';
import { currentPlan } from './pacemaker-nfs/current.ts';
import { layout, machines } from './pacemaker-nfs/layout.ts';
import { bootDelayOf, settings, validate } from './pacemaker-nfs/settings.ts';
import { volumeOf } from './parts/cluster/machines.ts';
import { nfsTimes } from './parts/nfs/nfs-client.ts';
import { allowsReclaim, exportPart, nfsService } from './parts/nfs/service.ts';
import { fences } from './parts/pacemaker/fencing.ts';
import { pacemaker } from './parts/pacemaker/manager.ts';
import { mountCommand } from './parts/pacemaker/nfs-cluster.ts';
import { stackTitles } from './parts/stack-titles.ts';

/**
 * NFS on DRBD, moved by Pacemaker, with fencing: what LINBIT, SUSE and Red Hat recommend. It follows no
 * article.
 */
export const pacemakerNfs: Stack = stackOf({
  name: 'pacemaker-nfs',
  title: stackTitles['pacemaker-nfs'],
  settings,
  validate,
  needs: (values) => (fences(values) ? [{ capability: 'fence', setting: 'fencing=host' }] : []),
  topology: () => machines,
  plan: currentPlan,
  cluster,
});

function cluster(values: Settings): ClusterModel {
  const nfs4Times = nfsTimes(values);
  const nfs = nfsService(layout, {
    version: '4.2',
    options: textSetting(values, 'nfs.mountOptions'),
    nfs4Times,
    resetsTcp: true,
    graceEndsEarly: true,
    intervalMs: numberSetting(values, 'probe.intervalMs'),
    attach: () => mountCommand(layout.exported, '4.2', values),
  });
  return {
    manager: pacemaker(values, {
      networks: ['cluster', 'crossover'],
      log: layout.clusterLog,
      files: [layout.corosyncLog, layout.cib],
      drbd: 'drbd',
      promotable: 'drbd-master',
      fences: fences(values),
      fenceDelays: () => [{ setting: 'fencing.delay', seconds: numberSetting(values, 'fencing.delay') }],
      // The longest monitor interval and timeout in pacemaker-nfs/resources.ts. They also cover ping's
      // attempts and dampen time.
      monitors: { intervalSeconds: 20, timeoutSeconds: 90 },
      failureTimeouts: [600],
      joinDelaySeconds: bootDelayOf(values),
    }),
    volumes: [volumeOf(layout, 'crossover', values)],
    services: [
      {
        ...nfs,
        parts: [...nfs.parts, exportPart([layout.exported])],
        whileActive: allowsReclaim(layout.mountPoint, nfs4Times),
        starts: (on) => [
          phase('promote', { on }),
          phase('mount', { on }),
          phase('address', { on }),
          phase('serve', { on, ends: [['resource-started', 'nfsserver']] }),
          // Clients reach the export only once `unblock` has opened the NFS port, so the phase lasts until
          // then.
          phase('export', { on, ends: [['resource-started', 'unblock']] }),
        ],
      },
    ],
    packages: ['e2fsprogs'],
  };
}
