import type { Role, Step } from '../../results/hunts/hunt-steps.ts';
import type { Moment } from '../../results/hunts/hunt.ts';
import { hasReplicas, type FaultTargets } from '../../stack/fault-targets.ts';

/**
 * The actions of a hunt, with those most likely to find a problem first. The only fault that is left out is
 * `disk-full`, because it makes writes fail on every cluster.
 */
export const actions: readonly Step[] = [
  { do: 'partition', on: 'active', with: { peer: 'standby' } },
  { do: 'power-off', on: 'active' },
  { do: 'port-cut', on: 'standby' },
  { do: 'disk-error', on: 'active' },
  { do: 'power-off', on: 'standby' },
  { do: 'freeze', on: 'active' },
  { do: 'move', on: 'active' },
  { do: 'link-cut', on: 'active' },
  { do: 'power-off', on: 'both' },
  { do: 'disk-error', on: 'standby' },
  { do: 'reset', on: 'active' },
  { do: 'disk-stall', on: 'active' },
  { do: 'disk-stall', on: 'standby' },
  { do: 'stop-service', on: 'active' },
  { do: 'reboot', on: 'active' },
  { do: 'link-cut', on: 'standby' },
  { do: 'freeze', on: 'standby' },
  { do: 'reset', on: 'standby' },
  { do: 'fence-device', on: 'standby' },
  { do: 'halt', on: 'active' },
  { do: 'kill-daemon', on: 'active' },
  { do: 'partition', on: 'active', with: { peer: 'standby', direction: 'out' } },
  { do: 'slow-start', on: 'standby' },
  { do: 'kill-daemon', on: 'active', with: { signal: 'STOP' } },
  { do: 'interface-down', on: 'active' },
  { do: 'loss', on: 'active', with: { peer: 'standby', percent: 30 } },
  { do: 'fence-device', on: 'standby', with: { act: 15 } }, // The device takes 15 s to cut the power.
  { do: 'slow-start', on: 'active' },
  { do: 'kill-daemon', on: 'standby' },
  { do: 'flap', on: 'active' },
  { do: 'delay', on: 'active', with: { peer: 'standby', ms: 300 } },
  { do: 'rate', on: 'active', with: { peer: 'standby', kbit: 1000 } },
  { do: 'clock-jump', on: 'active', with: { seconds: -3600 } },
  { do: 'memory-pressure', on: 'active' },
  { do: 'busy-mount', on: 'active' },
  { do: 'busy-device', on: 'active' },
  { do: 'slow-disk', on: 'standby', with: { ms: 2000 } },
  { do: 'large-frames', on: 'standby' },
  { do: 'cpu-limit', on: 'active' },
  { do: 'reattach', on: 'active' },
  { do: 'reattach', on: 'standby' },
  { do: 'heal', on: 'active' },
  { do: 'heal', on: 'standby' },
];

/** Returns the names of the actions that make sense on a cluster. */
export function actionsFor(targets: FaultTargets): string[] {
  const { fences, sbd, replication } = targets;
  const unsupported = [
    ...(replication.mountPoint === '' ? ['busy-mount', 'busy-device'] : []),
    ...(hasReplicas(targets) ? [] : ['port-cut', 'disk-error', 'disk-stall', 'slow-disk', 'reattach']),
    ...(fences && sbd === undefined ? [] : ['fence-device']),
  ];
  return [...new Set(actions.map((each) => each.do))].filter((name) => !unsupported.includes(name));
}

/**
 * Returns true if an action can be the next step. `active` and `standby` mean the servers' roles at the start
 * of the run.
 */
export function canBeNextStep(
  action: Step,
  earlierSteps: readonly Step[],
  { down, servers }: Moment,
): boolean {
  const targets: Role[] = action.on === 'both' ? ['active', 'standby'] : [action.on];
  const lastHeal = earlierSteps.findLastIndex((each) => each.do === 'heal' && each.on === action.on);
  const unhealed = earlierSteps.filter(
    (each, n) =>
      n > lastHeal &&
      (each.on === action.on || each.on === 'both') &&
      !/^(?:heal|move|reattach|reset|reboot)$/.test(each.do),
  );
  if (action.do === 'heal') return unhealed.length > 0;
  if (action.do === 'reattach')
    return targets.every((role) => servers.diskless.includes(role)) && unhealed.length === 0;
  // Do not stop, kill or send commands to a cluster manager that an earlier step has already taken down.
  const managerFaults = ['stop-service', 'kill-daemon', 'slow-start'];
  const isManagerDown = unhealed.some((each) => managerFaults.includes(each.do));
  if (isManagerDown && [...managerFaults, 'move'].includes(action.do)) return false;
  // These actions need the file system mounted on the `active` server, so require the normal state with one
  // active server and one standby (`whole`).
  if (/^(?:move|busy-)/.test(action.do) && !servers.situations.includes('whole')) return false;
  return targets.every((role) => !down.includes(role)) && !unhealed.some((each) => each.do === action.do);
}
