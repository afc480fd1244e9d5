import type { Settings, Stack } from '../lab/stack.ts';
import { phase } from '../lab/stack/phase-marker.ts';
import { textSetting } from '../lab/stack/settings.ts';
import { article } from './heartbeat-sarge/article.ts';
import { currentPlan } from './heartbeat-sarge/current.ts';
import { layout, topology } from './heartbeat-sarge/layout.ts';
import { periodPlan } from './heartbeat-sarge/period.ts';
import { writeIntervalMs, recommended, settings, validate } from './heartbeat-sarge/settings.ts';
import type { ClusterModel } from './model/cluster-model.ts';
import { stackOf } from './model/stack-of.ts';
import { volumeOf } from './parts/cluster/machines.ts';
import { storagePhases } from './parts/heartbeat/haresources-takeover.ts';
import { heartbeatLinks } from './parts/heartbeat/heartbeat-media.ts';
import { heartbeat } from './parts/heartbeat/manager.ts';
import { nfs4TimesOf } from './parts/nfs/nfs-client.ts';
import { allowsReclaim, nfsService } from './parts/nfs/service.ts';
import { withPeriodEdition } from './parts/period-edition.ts';
import { stackTitles } from './parts/stack-titles.ts';

/** NFS on DRBD, moved by heartbeat: "Setting Up A Highly Available NFS Server" of 2006. */
export const heartbeatSarge: Stack = withPeriodEdition(
  stackOf({
    name: 'heartbeat-sarge',
    title: stackTitles['heartbeat-sarge'],
    settings,
    recommended,
    validate,
    topology,
    secretNames: ['authkeys'],
    plan: currentPlan,
    cluster,
  }),
  article,
  periodPlan,
);

function cluster(values: Settings): ClusterModel {
  const nfs4Times = nfs4TimesOf(values);
  return {
    manager: heartbeat(values, {
      networks: ['cluster'],
      links: heartbeatLinks(layout.nic, values),
      log: layout.haLog,
    }),
    volumes: [volumeOf(layout, 'cluster', values)],
    services: [
      {
        ...nfsService(layout, {
          version: textSetting(values, 'nfs.version'),
          options: textSetting(values, 'nfs.mountOptions'),
          nfs4Times,
          graceEndsEarly: true,
          intervalMs: writeIntervalMs(values),
          attach: () => `mount ${layout.clientMountPoint}`,
        }),
        mustRunOnPreferred: values['autoFailback'] === true,
        whileActive: nfs4Times && allowsReclaim(layout.mountPoint, nfs4Times),
        starts: (on) => [
          phase('address', { on }),
          ...storagePhases(on, { nextResource: 'nfs-kernel-server' }),
          phase('serve', { on }),
        ],
      },
    ],
    packages: ['e2fsprogs'],
  };
}
