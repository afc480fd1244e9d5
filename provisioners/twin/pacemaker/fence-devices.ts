import type { Resource } from '../../../lab/own-cluster/cluster.ts';
import { resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { isOn, secondsOf, valueOf } from '../../../lab/own-cluster/source.ts';
import type { Settings } from '../../../lab/stack.ts';
import type { FenceDelay } from '../../parts/pacemaker/pacemaker-takeover.ts';
import type { Layout } from '../layout.ts';
import { serverNamed, type Server } from '../servers.ts';

export function fences(settings: Settings): boolean {
  return isOn(String(settings['property.fencing-enabled'] ?? settings['property.stonith-enabled'] ?? true));
}

/** Returns the servers that a device can switch off; both if it does not say. */
function targetsOf({ servers }: Layout, device: Resource | undefined): readonly Server[] {
  const named = ['pcmk_host_list', 'pcmk_host_map', 'hostlist', 'hostname', 'plug', 'port']
    .map((name) =>
      (valueOf(device?.params, name) ?? '')
        .split(/[\s,;]+/)
        .flatMap((each) => serverNamed(servers, each.replace(/[:=].*/, '')) ?? []),
    )
    .find((found) => found.length > 0);
  return named ?? servers;
}

/** Returns the parameters that lead a device to the lab's power switch. */
export function powerSwitchParams(layout: Layout, device?: Resource): Record<string, string> {
  return {
    pcmk_host_check: 'static-list',
    pcmk_host_map: targetsOf(layout, device)
      .map(({ member, node }) => `${member}:${node}`)
      .join(';'),
  };
}

/** Returns what delays the fencing of the active server, the longest delay first. */
export function fenceDelays(layout: Layout, victim: string, settings: Settings): FenceDelay[] {
  const server = serverNamed(layout.servers, victim) ?? layout.servers[0];
  const device = resourcesOf(layout.configuration, 'fence').find((each) =>
    targetsOf(layout, each).includes(server),
  );
  const delayOf = (name: string): FenceDelay => {
    const setting = `${device?.id ?? ''}.${name}`;
    // Either one time, or node:time;node:time.
    const parts = String(settings[setting] ?? valueOf(device?.params, name) ?? 0).split(/[;\s]/);
    const own = parts.find((each) => !each.includes(':') || each.startsWith(`${server.member}:`));
    return { setting, seconds: secondsOf(own?.replace(/.*:/, '') ?? '0') };
  };
  const priority = 'property.priority-fencing-delay';
  const most = delayOf('pcmk_delay_max');
  return [
    delayOf('delay'),
    most.seconds > 0 ? { ...most, isRandom: true } : delayOf('pcmk_delay_base'),
    { setting: priority, seconds: secondsOf(String(settings[priority] ?? 0)) },
  ].sort((a, b) => b.seconds - a.seconds);
}
