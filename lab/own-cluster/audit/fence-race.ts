import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { safeHeadStartSeconds, usualDeviceSeconds } from '../fence-agents.ts';
import {
  delaySecondsFor,
  devicesThatCanFence,
  fencingLevelsOf,
  isFencingOff,
  isUnreliableFenceAgent,
  priorityDelayOf,
  quorumDeviceOf,
} from '../fencing.ts';
import { hasPlaceholder } from '../placeholders.ts';
import { clusterMembersOf, corosyncOf } from '../nodes.ts';
import { locationsOf, resourcesOf } from '../resources.ts';
import { isOn, optionOf, secondsOf, valueOf } from '../source.ts';
import { listed } from '../../util/text/counted.ts';
import { attribute } from '../../util/xml/element.ts';
import { isOlderThan } from '../versions.ts';
import { unfenceable } from './fencing.ts';
import { finding, type Rule } from './finding.ts';

/** Finds two servers of which neither has enough of a head start to switch the other off first. */
export const fenceRace: Rule = (configuration) => {
  const nodes = clusterMembersOf(configuration).map(({ name }) => name);
  const devices = racingDevices(configuration, nodes);
  // A race takes two devices, or a single one that can fence both servers.
  const targetsOf = (device: Resource): string[] =>
    nodes.filter(
      (node) => hasPlaceholder(node) || devicesThatCanFence(configuration, node, nodes).includes(device),
    );
  const rival = devices[1] ?? devices.find((device) => targetsOf(device).length === nodes.length);
  if (rival === undefined || !canBothFence(configuration, nodes)) return [];
  const fixedDelays = devices.flatMap((device) =>
    (nodes.length > 0 ? targetsOf(device) : ['']).map((node) => ({
      device,
      node,
      seconds: delayOf(device, 'delay', node) + baseSecondsOf(device, node),
    })),
  );
  const [first, ...others] = fixedDelays.toSorted((a, b) => a.seconds - b.seconds);
  const shortest = first?.seconds ?? 0;
  const longest = others.at(-1)?.seconds ?? shortest;
  // A delay such as `node1:5s` comes out as 0 if no node is called node1. The names may have been anonymised,
  // so report no race.
  if (longest === 0 && devices.some(hasFixedDelay)) return [];
  // Fixed delays decide the race only by their difference, and a random delay can use that up.
  const earliestEnd = Math.min(...fixedDelays.map((each) => each.seconds + randomSecondsOf(each)));
  const randomSeconds = Math.max(0, ...fixedDelays.map(randomSecondsOf));
  const headStart = Math.max(
    0,
    longest - (first === undefined ? 0 : earliestEnd),
    secondsOf(priorityDelayOf(configuration)?.value ?? '0') - randomSeconds,
  );
  const isUnreadable = Number.isNaN(headStart);
  // The power switch of lab's own stacks takes no time.
  const deviceSeconds = devices.every(({ type }) => type === 'fence_lab') ? 0 : usualDeviceSeconds;
  if (isUnreadable || headStart > deviceSeconds || (deviceSeconds === 0 && randomSeconds > 0)) return [];
  const usual = usualServer(configuration, nodes);
  const favoured = longest > shortest ? others.at(-1) : fixedDelays.find(({ node }) => node === usual);
  const device = favoured?.device ?? rival;
  const seconds = shortest + safeHeadStartSeconds() - delayOf(device, 'delay');
  const node = targetsOf(device).length > 1 || devices.length === 1 ? (favoured?.node ?? usual) : undefined;
  return finding('fence-race', 'warning', (longest > shortest ? device : rival).at, {
    message: randomSeconds > 0 ? randomMessage(randomSeconds) : raceMessage(headStart, shortest),
    consequence: 'When they lose contact, both can be switched off at once.',
    ...remedyOf(configuration, { device, seconds, node }, devices),
  });
};

/** Returns the server that should win: the one that a location constraint prefers, or else the first. */
function usualServer(configuration: Configuration, nodes: readonly string[]): string {
  const fenceIds = resourcesOf(configuration, 'fence').map(({ id }) => id);
  const preferred = locationsOf(configuration)
    .filter(
      (each) => !fenceIds.includes(attribute(each, 'rsc')) && /^\+?[1-9I]/i.test(attribute(each, 'score')),
    )
    .map((each) => attribute(each, 'node'));
  return preferred.find((node) => nodes.includes(node)) ?? nodes[0] ?? 'node1';
}

/** heartbeat has no fencing delay, so two servers with the same deadtime always race. */
export const heartbeatFenceRace: Rule = (configuration, _answers, { configurations }) => {
  const device = optionOf(configuration.haCf, 'stonith', 'stonith_host');
  if (device === undefined || configuration.cib !== undefined || unfenceable(configuration).length > 0)
    return [];
  const deadtimes = configurations.map(({ haCf }) => secondsOf(valueOf(haCf, 'deadtime') ?? '30'));
  if (Math.max(...deadtimes) - Math.min(...deadtimes) > usualDeviceSeconds) return [];
  // heartbeat offers no remedy but spare links, and `one-link` asks for those.
  return finding('fence-race', 'note', device.at, {
    message: 'Each server fences the other without a delay, because heartbeat has none.',
    consequence: 'When all links between them fail, both can be switched off at once.',
    remedy: `Use several links on separate hardware, or let the plugin on the standby wait ${safeHeadStartSeconds()} s before it switches.`,
  });
};

const delayOf = ({ params }: Resource, name: string, node = ''): number =>
  delaySecondsFor(node, valueOf(params, name));

/** Pacemaker shortens the fixed delay to the maximum of the random one. */
function baseSecondsOf(device: Resource, node: string): number {
  const base = delayOf(device, 'pcmk_delay_base', node);
  const max = delayOf(device, 'pcmk_delay_max');
  return max > 0 ? Math.min(base, max) : base;
}

/** Returns the longest time that chance adds to the fixed delay. */
const randomSecondsOf = ({ device, node }: { device: Resource; node: string }): number =>
  Math.max(0, delayOf(device, 'pcmk_delay_max') - delayOf(device, 'pcmk_delay_base', node));

const hasFixedDelay = ({ params }: Resource): boolean =>
  params.some(({ name, value }) => /^(?:delay|pcmk_delay_base)$/.test(name) && /[1-9]/.test(value));

function racingDevices(configuration: Configuration, nodes: readonly string[]): Resource[] {
  // Devices that use disk reservations are left out: only one server can win, so there is no race.
  const powerDevices = resourcesOf(configuration, 'fence').filter(
    ({ type }) => !isUnreliableFenceAgent(type) && !/scsi|mpath/.test(type),
  );
  // The race is decided in the first fencing level that can switch a server off, so the devices of later
  // levels are left out too.
  const hasPowerDevice = (level: string[]): boolean => powerDevices.some(({ id }) => level.includes(id));
  const fallbacks = nodes.flatMap((node) =>
    fencingLevelsOf(configuration, node).filter(hasPowerDevice).slice(1).flat(),
  );
  return powerDevices.filter(({ id }) => !fallbacks.includes(id));
}

function canBothFence(configuration: Configuration, nodes: readonly string[]): boolean {
  if (configuration.cib === undefined || isFencingOff(configuration)) return false;
  const isTwoNode = isOn(valueOf(corosyncOf(configuration)?.options, 'quorum.two_node'));
  const ignoresQuorum = valueOf(configuration.cib.properties, 'no-quorum-policy') === 'ignore';
  return (isTwoNode && !quorumDeviceOf(configuration)) || (nodes.length === 2 && ignoresQuorum);
}

function raceMessage(headStartSeconds: number, delaySeconds: number): string {
  if (headStartSeconds > 0)
    return `A server has a head start of at most ${headStartSeconds} s in fencing the other, but a device usually needs ${usualDeviceSeconds} s or more.`;
  if (delaySeconds === 0) return 'Each server fences the other without a delay.';
  return `Each server fences the other after the same delay of ${delaySeconds} s.`;
}

const randomMessage = (seconds: number): string =>
  `A random delay of up to ${seconds} s can leave a server with less of a head start than the ${usualDeviceSeconds} s that a device usually needs.`;

interface HeadStart {
  device: Resource;
  seconds: number;
  /** Set if one device fences both servers, so that the delay must name one of them. */
  node: string | undefined;
}

function remedyOf(
  configuration: Configuration,
  { device, seconds, node }: HeadStart,
  devices: readonly Resource[],
): { remedy: string; set?: string[] } {
  const rule = 'The delay must be well above the time that your device needs to cut the power.';
  const random = devices.filter((each) => delayOf(each, 'pcmk_delay_max') > 0).map(({ id }) => id);
  const withoutChance = random.length === 0 ? '' : `Set pcmk_delay_max=0s on ${listed(random)}. `;
  if (node !== undefined && isOlderThan(configuration, 'Pacemaker', '2.1.2'))
    return {
      remedy: `Use one device for each server, with pcmk_delay_base=${seconds}s on one and no other delay. ${rule}`,
    };
  const option = `pcmk_delay_base=${node === undefined ? '' : `${node}:`}${seconds}s`;
  const alternative =
    random.length === 0 ? 'Or use priority-fencing-delay, and give a resource a priority. ' : '';
  return {
    remedy: `Set ${option} on ${device.id} only; the server whose fencing is delayed survives. ${withoutChance}${alternative}${rule}`,
    set: [`${device.id}.${option}`, ...random.map((id) => `${id}.pcmk_delay_max=0s`)],
  };
}
