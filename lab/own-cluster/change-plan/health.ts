// What must hold before each stage, and after it.
import { activeServer, everyServer } from '../../results/change-plan.ts';
import { managerOf } from '../resources.ts';
import { replicasAreCurrent } from './drbd.ts';
import { heartbeatIsHealthy } from './heartbeat.ts';
import { keepalivedIsHealthy } from './keepalived.ts';
import { pacemakerIsHealthy } from './pacemaker/state.ts';
import { anyOf, type Site, type Step } from './part.ts';

const aloneAt = ({ backups }: Site): Step => ({
  title: 'No stage of another plan is half done',
  on: everyServer,
  command: `no_other_plan_is_half_done ${backups}`,
  why: 'Finish or undo that stage with its own scripts. If that is no longer needed, remove its folder.',
});

export function startConditions(site: Site): Step[] {
  const isRoot: Step = {
    title: 'The commands run as root',
    on: everyServer,
    command: 'test "$(id -u)" = 0',
    why: "Log in as root, or set SUDO='sudo -n'.",
  };
  return [isRoot, aloneAt(site)];
}

/** All plans mark their maintenance mode alike, and an undo must not end that of another one. */
export function ownMaintenance(site: Site): Step {
  const need = aloneAt(site);
  return { ...need, command: anyOf('! in_our_maintenance', need.command) };
}

export function healthChecks(site: Site): Step[] {
  const { configuration, address } = site;
  const ofManager = {
    pacemaker: {
      command: pacemakerIsHealthy(configuration),
      why: 'Bring all servers online, repair what has failed, and clear its failure. If the cluster is in maintenance mode, ask who has set it.',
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
