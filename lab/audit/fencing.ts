import type { Configuration } from '../own-cluster/cluster.ts';
import {
  devicesAgainst,
  isMakeshift,
  quorumDeviceOf,
  sbdOf,
  watchdogWaitOf,
} from '../own-cluster/fencing.ts';
import { propertyOf } from '../own-cluster/formats/cib-pairs.ts';
import { startsPacemaker, wordsOf } from '../own-cluster/formats/heartbeat.ts';
import { isMadeUp } from '../own-cluster/input/placeholders.ts';
import { membersNamed } from '../own-cluster/nodes.ts';
import { metaOf, resourcesOf } from '../own-cluster/resources.ts';
import { isOn, optionOf, secondsOf, valueOf, type Place } from '../own-cluster/source.ts';
import { isOlderThan, versionsOf } from '../own-cluster/versions.ts';
import { finding, type Finding, type Rule } from './finding.ts';

const splitBrain =
  'When the servers lose each other, both become active, and the writes to one of them are lost.';

/** Returns the nodes that no other one can fence, although the cluster relies on it. */
export function unfenceable(configuration: Configuration): string[] {
  const { cib, haCf = [] } = configuration;
  const nodes = membersNamed(configuration).flatMap(({ name }) => (isMadeUp(name) ? [] : name));
  const othersOf = (node: string): string[] => nodes.filter((each) => each !== node);
  if (cib !== undefined)
    return nodes.length < 2 || watchdogWaitOf(configuration) !== undefined
      ? []
      : nodes.filter((node) => devicesAgainst(configuration, node, othersOf(node)).length === 0);
  const users = haCf.flatMap(({ name, value }) => {
    const [from = '', type = ''] = (name === 'stonith' ? `* ${value}` : value).toLowerCase().split(' ');
    return /^stonith(?:_host)?$/.test(name) && !isMakeshift(type) ? from : [];
  });
  return nodes.filter(
    (node) => !users.includes('*') && !othersOf(node).some((other) => users.includes(other.toLowerCase())),
  );
}

export const noFencing: Rule = (configuration, { rehearsals }) => {
  const { cib, haCf } = configuration;
  const say = (
    at: Place,
    message: string,
    consequence: string,
    remedy: string,
    isSure = cib?.isPartial !== true,
    more: Pick<Finding, 'about' | 'set'> = {},
  ): Finding[] => [
    finding('no-fencing', isSure ? 'serious' : 'warning', at, { message, consequence, remedy, ...more }),
  ];
  const lacking = unfenceable(configuration).join(' and ');
  const waits = 'When it fails, the others wait for its fencing, and nothing takes over.';
  const realDevice =
    'Give each server a device that works while the server hangs, such as IPMI, and name the server as the cluster does.';
  if (cib === undefined) {
    const [[node], device] = [wordsOf(haCf, 'node'), optionOf(haCf, 'stonith', 'stonith_host')];
    if (node === undefined || startsPacemaker(haCf) || lacking === '') return [];
    return device === undefined
      ? say(
          node.at,
          'heartbeat has no fence device.',
          splitBrain,
          'Add stonith_host for each server. Until then, send heartbeats over two independent paths.',
        )
      : say(device.at, `No real device can fence ${lacking}.`, splitBrain, realDevice);
  }
  const enabled = propertyOf(cib.properties, 'fencing-enabled');
  const remedy = `Configure a fence device for each server, and set ${enabled?.name ?? 'stonith-enabled'}=true.`;
  const at = enabled?.at ?? { file: cib.source.file, line: 1 };
  if (enabled !== undefined && /^(?:off|no?|false|0)$/i.test(enabled.value))
    return say(at, `Fencing is off (${enabled.name}=${enabled.value}).`, splitBrain, remedy, true, {
      set: [`property.${enabled.name}=true`],
    });
  const [device] = resourcesOf(configuration, 'fence');
  if (device === undefined && watchdogWaitOf(configuration) === undefined)
    return say(
      at,
      'Fencing is on, but there is no fence device.',
      'If this is the whole configuration, Pacemaker starts no resource.',
      remedy,
    );
  if (lacking !== '')
    return say(device?.at ?? at, `No real device can fence ${lacking}.`, waits, realDevice, !cib.isPartial, {
      about: unfenceable(configuration),
    });
  const spared = rehearsals?.each.find(
    ({ isFenced, loss }) => !isFenced && loss.some(({ resource }) => !resource.agent.startsWith('stonith:')),
  );
  return spared === undefined
    ? []
    : say(
        at,
        `Pacemaker would take over from ${spared.node} without fencing it.`,
        splitBrain,
        'Look for a rule that switches fencing off.',
      );
};

function fences({ cib }: Configuration): boolean {
  return cib !== undefined && isOn(propertyOf(cib.properties, 'fencing-enabled')?.value ?? 'true');
}

/** A management controller switches only its own server. Only a warning, because people replace addresses before they share files. */
export const sameController: Rule = (configuration) => {
  const nodes = fences(configuration) ? membersNamed(configuration).map(({ name }) => name) : [];
  const owners = new Map<string, string>();
  return nodes.flatMap((node) =>
    devicesAgainst(
      configuration,
      node,
      nodes.filter((each) => each !== node),
    )
      .filter(({ type }) => /^(?:fence_(?:ipmilan(?:plus)?|ilo\d?|idrac|imm)|external\/ipmi)$/.test(type))
      .flatMap(({ params }) => {
        const address = optionOf(params, 'ip', 'ipaddr');
        const aim = valueOf(params, 'pcmk_host_list', 'pcmk_host_map', 'hostname');
        if (address === undefined || aim === undefined || [address.value, aim].some(isMadeUp)) return [];
        const controller = [address.value, valueOf(params, 'ipport'), valueOf(params, 'target')].join();
        const owner = owners.get(controller) ?? node;
        owners.set(controller, owner);
        if (owner === node) return [];
        return finding('no-fencing', 'warning', address.at, {
          message: `${owner} and ${node} are both fenced through the controller at ${address.value}.`,
          consequence:
            'It belongs to one of them. When the other one fails, the wrong server is switched off.',
          remedy: 'Give each device the address of its own server.',
          isLostInTwin: true,
        });
      }),
  );
};

export const skipsFencing: Rule = (configuration) =>
  [
    ...(configuration.cib?.properties ?? []).filter(
      ({ name, value }) => name === 'startup-fencing' && !isOn(value),
    ),
    ...resourcesOf(configuration, 'drbd', 'volumes', 'filesystem', 'lun')
      .flatMap((each) => metaOf(configuration, each, 'requires') ?? [])
      .filter(({ value }) => value === 'quorum' || value === 'nothing'),
  ]
    .filter(() => fences(configuration))
    .map(({ name, value, at }) =>
      finding('no-fencing', 'warning', at, {
        message: `With ${name}=${value}, Pacemaker can use the data before a missing server is fenced.`,
        consequence: 'If that server still runs, both write.',
        remedy: `Remove ${name}.`,
      }),
    );

export const fenceRace: Rule = (configuration) => {
  const [devices, { cib }] = [resourcesOf(configuration, 'fence'), configuration];
  const [, second] = devices.filter(({ type }) => !isMakeshift(type));
  const bothAct = isOn(valueOf(configuration.corosync?.options, 'quorum.two_node'));
  const hasDelay = [...devices.flatMap(({ params }) => params), ...(cib?.properties ?? [])].some(
    ({ name, value }) =>
      /^(?:delay|pcmk_delay_\w+|priority-fencing-delay)$/.test(name) && /[1-9]/.test(value),
  );
  if (second === undefined || !bothAct || hasDelay || !fences(configuration) || quorumDeviceOf(configuration))
    return [];
  return [
    finding('fence-race', 'warning', second.at, {
      message: 'Each server fences the other without a delay.',
      consequence: 'When they lose each other, both can be switched off at once.',
      remedy: 'Set pcmk_delay_base on one device, or priority-fencing-delay.',
      set: [`${second.id}.pcmk_delay_base=5s`],
    }),
  ];
};

export const fenceDelayEatsTimeout: Rule = (configuration) => {
  const properties = configuration.cib?.properties ?? [];
  if (!fences(configuration)) return [];
  const isKnown = valueOf(versionsOf(configuration), 'Pacemaker') !== undefined;
  const isFixed = (release: string): boolean => isKnown && !isOlderThan(configuration, 'Pacemaker', release);
  const nodes = membersNamed(configuration).map(({ name }) => name);
  return resourcesOf(configuration, 'fence').flatMap(({ id, type, params }) => {
    const own = optionOf(params, 'pcmk_reboot_timeout', 'pcmk_off_timeout');
    const timeout = own ?? propertyOf(properties, 'fencing-timeout');
    const seconds = secondsOf(timeout?.value ?? '60');
    // Pacemaker waits a fifth longer for the whole operation than for the agent.
    const delays = [
      { option: optionOf(params, 'delay'), most: seconds, before: '' },
      { option: type === 'fence_sbd' ? sbdOf(configuration)?.msgwait : undefined, most: seconds, before: '' },
      {
        option: isFixed('2.1.6') ? undefined : optionOf(properties, 'priority-fencing-delay'),
        most: 1.2 * seconds,
        before: ' before Pacemaker 2.1.6',
      },
    ];
    return delays.flatMap(({ option, most, before }) =>
      option !== undefined && secondsOf(option.value) >= most
        ? finding('fence-delay-eats-timeout', 'serious', option.at, {
            message: `${option.name}=${option.value} counts towards the fencing timeout of ${seconds} s${before}.`,
            consequence: 'Fencing times out before it is done, and nothing takes over.',
            remedy: `Make ${timeout?.name ?? 'stonith-timeout'} longer than the delay and the device together.`,
            about: nodes.filter((node) =>
              devicesAgainst(configuration, node, nodes).some((each) => each.id === id),
            ),
            set: [
              `${own ? id : 'property'}.${timeout?.name ?? 'stonith-timeout'}=${secondsOf(option.value) + 60}s`,
            ],
          })
        : [],
    );
  });
};
