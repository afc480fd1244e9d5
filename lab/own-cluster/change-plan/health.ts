// What must hold before each stage, and after it.
import { activeServer, everyServer } from '../../results/change-plan.ts';
import { managerOf } from '../resources.ts';
import { replicasAreCurrent } from './drbd.ts';
import { heartbeatIsHealthy } from './heartbeat.ts';
import { keepalivedIsHealthy } from './keepalived.ts';
import { pacemakerIsHealthy } from './pacemaker/state.ts';
import type { Site, Step } from './part.ts';

export function healthChecks(site: Site): Step[] {
  const { configuration, address } = site;
  const ofManager = {
    pacemaker: {
      command: pacemakerIsHealthy(configuration),
      why: "Bring all servers online, leave maintenance mode, and clear old failures with 'crm_resource --cleanup'.",
    },
    heartbeat: { command: heartbeatIsHealthy, why: 'Start heartbeat on both servers, and let it finish.' },
    keepalived: {
      command: keepalivedIsHealthy,
      why: 'Start keepalived on both servers, and end its faults.',
    },
  };
  return [
    {
      title: 'The cluster is healthy',
      on: everyServer,
      ...ofManager[managerOf(configuration) ?? 'pacemaker'],
    },
    {
      title: `One server has the address ${address}`,
      on: activeServer,
      command: `ip -o address show to ${address} | grep .`,
      why: 'Start the service on exactly one server.',
    },
    ...replicasAreCurrent(site),
  ];
}
