import type { Settings, Stack } from '../lab/stack.ts';
import { article } from './heartbeat-lenny-vm/article.ts';
import { currentPlan } from './heartbeat-lenny-vm/current.ts';
import { layout, topology } from './heartbeat-lenny-vm/layout.ts';
import { periodPlan } from './heartbeat-lenny-vm/period.ts';
import { vmHealth, vmService } from './heartbeat-lenny-vm/service.ts';
import { settings, validate } from './heartbeat-lenny-vm/settings.ts';
import type { ClusterModel } from './model/cluster-model.ts';
import { stackOf } from './model/stack-of.ts';
import { volumeOf } from './parts/cluster/machines.ts';
import { heartbeatLinks } from './parts/heartbeat/heartbeat-media.ts';
import { heartbeat } from './parts/heartbeat/manager.ts';
import { safeSettings } from './parts/heartbeat/safeguards.ts';
import { withPeriodEdition } from './parts/period-edition.ts';
import { consoleLog, parseConsoleLine } from './parts/vm/vm-host.ts';

/** A virtual machine on DRBD, which heartbeat restarts on the other server. From the article "Redundante Servervirtualisierung" (2009). */
export const heartbeatLennyVm: Stack = withPeriodEdition(
  stackOf({
    name: 'heartbeat-lenny-vm',
    title: 'Redundant virtual machines with DRBD and heartbeat (haresources)',
    settings,
    recommended: safeSettings,
    validate,
    topology,
    plan: currentPlan,
    cluster,
  }),
  article,
  periodPlan,
);

function cluster(values: Settings): ClusterModel {
  const manager = heartbeat(values, {
    networks: ['crossover'],
    links: heartbeatLinks(layout.crossoverNic, values),
    log: layout.haLog,
  });
  return {
    // The console log of the virtual machine is monitored together with heartbeat's log.
    manager: {
      ...manager,
      logs: [...manager.logs, consoleLog],
      parse: (line) => parseConsoleLine(line) ?? manager.parse(line),
    },
    volumes: [volumeOf(layout, 'crossover', values)],
    services: [vmService(values)],
    health: vmHealth,
    packages: ['e2fsprogs'], // Each run records the versions of these packages,
    files: [consoleLog], // and keeps a copy of these files.
  };
}
