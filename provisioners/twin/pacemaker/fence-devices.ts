import { isIPv4 } from 'node:net';
import { unfenceable } from '../../../lab/own-cluster/audit/fencing.ts';
import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { isOn, secondsOf, valueOf } from '../../../lab/own-cluster/source.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import {
  behaviourOf,
  commonBehaviour,
  kdumpSeconds,
  loginSeconds,
  powerSwitchDelays,
  succeedsOnDeadServer,
} from '../fencing/power-switch.ts';
import { resolved } from '../basics/hosts-file.ts';
import { isWithin } from '../basics/ipv4.ts';
import type { Layout } from '../layout/layout.ts';
import { serverNamed, type Server } from '../layout/servers.ts';
import { fenceBehaviourLine } from '../../../lab/machines/fabric/fencing.ts';
import {
  delaySecondsFor,
  fencingLevelsOf,
  isSbdDevice,
  sbdOf,
  watchdogPropertyOf,
} from '../../../lab/own-cluster/fencing.ts';
import type { FenceLevel } from '../../../lab/stack/fault-targets.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import type { FenceDelay } from '../../../lab/software/pacemaker/timers.ts';
import { bootSetting, powerSwitchSettings, secondsUntilFenced } from '../fencing/settings.ts';
import type { Configuration } from '../../../lab/own-cluster/cluster.ts';

export function fences(settings: Settings): boolean {
  return isOn(String(settings['property.fencing-enabled'] ?? settings['property.stonith-enabled'] ?? true));
}

/** SBD needs no power switch. */
export function fenceSettings(configuration: Configuration): Setting[] {
  const switches = resourcesOf(configuration, 'fence').filter((each) => !isSbdDevice(each));
  const hasSwitch = switches.length > 0 || sbdOf(configuration) === undefined;
  return [
    ...(hasSwitch ? powerSwitchSettings(switches) : []),
    bootSetting(secondsUntilFenced(configuration)),
  ];
}

/** Returns the servers that a device can switch off; all servers if its parameters name none. */
export function targetsOf(
  { servers, configuration }: Layout,
  device: Resource | undefined,
): readonly Server[] {
  const named = ['pcmk_host_list', 'pcmk_host_map', 'hostlist', 'hostname', 'plug', 'port']
    .map((name) =>
      (valueOf(device?.params, name) ?? '')
        .split(/[\s,;]+/)
        .flatMap((each) => serverNamed(servers, each.replace(/[:=].*/, '')) ?? []),
    )
    .find((found) => found.length > 0);
  // If the user's host list omits or misspells a server so that no device can fence it, reproduce that
  // mistake in the twin.
  const listed = valueOf(device?.params, 'pcmk_host_list', 'pcmk_host_map')
    ?.toLowerCase()
    .split(/[\s,;:=]+/);
  const isLeftOut = ({ member }: Server): boolean =>
    listed?.includes(member.toLowerCase()) === false && unfenceable(configuration).includes(member);
  return (named ?? servers).filter((each) => !isLeftOut(each));
}

/** Returns the parameters that connect a fence device to the lab's power switch. */
export function powerSwitchParams(layout: Layout, device?: Resource): Record<string, string> {
  return {
    ...(device && { name: device.id }),
    pcmk_host_check: 'static-list',
    pcmk_host_map: targetsOf(layout, device)
      .map(({ member, node }) => `${member}:${node}`)
      .join(';'),
  };
}

/**
 * Returns /etc/lab-fence, which sets, for each fence device, how long the lab's power switch takes and
 * whether it fails.
 */
export function behaviourFile(layout: Layout, settings: Settings): string {
  const { configuration } = layout;
  return [
    fenceBehaviourLine('*', commonBehaviour(settings)),
    ...resourcesOf(configuration, 'fence')
      .filter((device) => !isSbdDevice(device))
      .map((device) => {
        const isFailing = settings['fence.failing'] === device.id;
        return fenceBehaviourLine(device.id, {
          ...behaviourOf(device),
          link: cardTowards(layout, device),
          ...(isFailing && { fails: true }),
        });
      }),
  ].join('');
}

/** Returns the card over which the servers reach a device, if its address is in one of the twin's networks. */
function cardTowards(layout: Layout, { params }: Resource): string | undefined {
  const address = resolved(layout, valueOf(params, 'ip', 'ipaddr') ?? '');
  return layout.networks.all.find((each) => isIPv4(address) && isWithin(each, address))?.nic;
}

/**
 * A fencing level: the devices that Pacemaker uses together to fence a server. The next level is tried only
 * if this level fails.
 */
interface Level {
  devices: readonly Resource[];
  delays: FenceDelay[];
  works: boolean;
}

function levelsOf(layout: Layout, victim: string, settings: Settings): Level[] {
  const { configuration, servers } = layout;
  const server = serverNamed(servers, victim) ?? servers[0];
  const candidates = resourcesOf(configuration, 'fence').filter(
    (each) => each.type !== 'fence_watchdog' && targetsOf(layout, each).includes(server),
  );
  const topology = fencingLevelsOf(configuration, server.member)
    .map((ids) => candidates.filter(({ id }) => ids.includes(id)))
    .filter((devices) => devices.length > 0);
  const levels = (topology.length > 0 ? topology : candidates.map((each) => [each])).map((devices) => ({
    devices,
    delays: devices.flatMap((device) => delaysOf(device, server, settings)),
    works: devices.every(
      (each) =>
        succeedsOnDeadServer(each) &&
        (isSbdDevice(each) || !['all', each.id].includes(String(settings['fence.failing']))),
    ),
  }));
  const wait = sbdOf(configuration) && watchdogPropertyOf(configuration);
  if (wait === undefined)
    return levels.length > 0 ? levels : [{ devices: [], delays: powerSwitchDelays(settings), works: true }];
  const setting = `property.${wait.name}`;
  // `secondsOf` returns NaN for a negative value, which Pacemaker takes as twice the timeout of the watchdog.
  const seconds = secondsOf(wait.value) || 2 * numberSetting(settings, 'sbd.watchdogTimeout');
  return [
    ...levels,
    { devices: [], delays: [{ setting, seconds, ofDevice: watchdogExplanation }], works: true },
  ];
}

const watchdogExplanation = {
  why: 'the other servers wait this long to be sure that the watchdog has reset the lost server',
  risk: 'at less than twice the watchdog timeout, the lost server may still be writing when the other one takes over',
};

function delaysOf(device: Resource, server: Server, settings: Settings): FenceDelay[] {
  const delayOf = (name: string): FenceDelay => {
    const setting = `${device.id}.${name}`;
    return { setting, seconds: delaySecondsFor(server.member, valueOf(device.params, name)) };
  };
  const delayMax = delayOf('pcmk_delay_max');
  const pacemakerDelay = delayMax.seconds > 0 ? { ...delayMax, isRandom: true } : delayOf('pcmk_delay_base');
  const kdump = kdumpSeconds(device);
  const waitingFor = (setting: string, seconds: number, ofDevice: { why: string }): FenceDelay[] => [
    pacemakerDelay,
    { setting, seconds, ofDevice },
  ];
  if (isSbdDevice(device))
    return waitingFor('sbd.msgwait', Number(settings['sbd.msgwait'] ?? 0), watchdogExplanation);
  if (kdump !== undefined)
    return waitingFor(`${device.id}.timeout`, kdump, { why: 'fence_kdump waits this long for a crash dump' });
  const { logsIn = false, pretends = false } = behaviourOf(device);
  if (logsIn) return waitingFor(device.id, loginSeconds, { why: 'the device tries this long to log in' });
  return [delayOf('delay'), pacemakerDelay, ...(pretends ? [] : powerSwitchDelays(settings))];
}

/** Returns what delays the fencing of a server, the longest delay first. */
export function fenceDelays(layout: Layout, victim: string, settings: Settings): FenceDelay[] {
  const levels = levelsOf(layout, victim, settings);
  const tried = levels.slice(0, levels.findIndex(({ works }) => works) + 1 || undefined);
  const priority = 'property.priority-fencing-delay';
  // Pacemaker applies this delay only if a resource has a priority, and the remaining servers are no
  // majority.
  const hasPriority = Object.entries(settings).some(
    ([name, value]) => name.endsWith('.priority') && Number(value) !== 0,
  );
  const priorityDelay = hasPriority && layout.servers.length === 2 ? settings[priority] : 0;
  return [
    ...tried.flatMap(({ delays }) => delays),
    { setting: priority, seconds: secondsOf(String(priorityDelay ?? 0)) },
  ].sort((a, b) => b.seconds - a.seconds);
}

/**
 * Returns the fencing levels that can fence `victim`. Without a device or SBD, `*` stands for the lab's power
 * switch.
 */
export function fenceLevels(layout: Layout, victim: string, settings: Settings): FenceLevel[] {
  const hasSbd = sbdOf(layout.configuration) !== undefined;
  return levelsOf(layout, victim, settings)
    .filter(({ works }) => works)
    .map(({ devices, delays }) => ({
      devices:
        devices.length === 0 && !hasSbd
          ? ['*']
          : devices.filter((each) => !isSbdDevice(each)).map(({ id }) => id),
      waitMs: 1000 * delays.reduce((sum, { seconds }) => sum + seconds, 0),
    }));
}
