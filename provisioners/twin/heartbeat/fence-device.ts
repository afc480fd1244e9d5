import { fenceBehaviourLine } from '../../../lab/machines/fabric/fencing.ts';
import type { FenceDevice } from '../../../lab/own-cluster/fence-agents.ts';
import { optionOf, type Place } from '../../../lab/own-cluster/source.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import { guestProgram } from '../../../lab/util/programs/guest-program.ts';
import { file } from '../../parts/guest/steps.ts';
import { fenceAgentSteps } from '../../parts/pacemaker/fencing.ts';
import { behaviourOf, behaviourPath, commonBehaviour } from '../fencing/power-switch.ts';
import { slowBootSteps } from '../fencing/slow-boot.ts';
import type { Layout } from '../layout/layout.ts';
import type { Server } from '../layout/servers.ts';
import { bootSetting, powerSwitchSettings } from '../fencing/settings.ts';
import { valuesOf } from '../../../lab/own-cluster/patch/edits/tunables.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import type { Configuration } from '../../../lab/own-cluster/cluster.ts';

export function hasFenceDevice({ servers }: Layout): boolean {
  return servers.some(({ configuration }) => optionOf(configuration.haCf, 'stonith', 'stonith_host'));
}

export function fenceSettings(configuration: Configuration): Setting[] {
  if (optionOf(configuration.haCf, 'stonith', 'stonith_host') === undefined) return [];
  return [...powerSwitchSettings([]), bootSetting(numberSetting(valuesOf(configuration), 'deadtime'))];
}

/** Returns the plugin with which a server fences its peer. heartbeat keeps the last one that applies. */
export function fenceDeviceOf({ configuration, host }: Server): (FenceDevice & { at: Place }) | undefined {
  return (configuration.haCf ?? [])
    .filter(({ name }) => name === 'stonith' || name === 'stonith_host')
    .flatMap(({ name, value, at }) => {
      const [from = '', type = ''] = (name === 'stonith' ? `* ${value}` : value).split(' ');
      return ['*', host.toLowerCase()].includes(from.toLowerCase()) ? { type, params: [], at } : [];
    })
    .at(-1);
}

export function fencingSteps(layout: Layout, settings: Settings): PlanStep[] {
  const { servers, nodes } = layout;
  if (!hasFenceDevice(layout)) return [];
  const plugin = new URL('stonith-plugin.sh', import.meta.url);
  return [
    ...fenceAgentSteps(nodes),
    ...servers.flatMap((server, n) => {
      const peer = servers[n === 0 ? 1 : 0].host.toLowerCase();
      const device = fenceDeviceOf(server);
      const behaviours = [commonBehaviour(settings), ...(device === undefined ? [] : [behaviourOf(device)])];
      return [
        file([server.node], '/usr/lib/stonith/plugins/external/lab', guestProgram(plugin, { peer }), {
          mode: 0o755,
        }),
        file([server.node], behaviourPath, behaviours.map((each) => fenceBehaviourLine('*', each)).join('')),
      ];
    }),
    ...slowBootSteps(nodes, settings),
  ];
}
