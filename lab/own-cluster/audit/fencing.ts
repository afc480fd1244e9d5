import type { Configuration } from '../cluster.ts';
import {
  devicesThatCanFence,
  fencingLevelsOf,
  isFencingOff,
  isUnreliableFenceAgent,
  priorityDelayOf,
  quorumDeviceOf,
  sbdOf,
  sbdOptionsOf,
  defaultWatchdogSeconds,
  watchdogPropertyOf,
} from '../fencing.ts';
import { propertyOf } from '../model/cib.ts';
import { hasPlaceholder } from '../placeholders.ts';
import { clusterMembersOf, corosyncOf, nodeLists } from '../nodes.ts';
import { metaOf, resourcesOf } from '../resources.ts';
import { isOn, optionOf, secondsOf, valueOf } from '../source.ts';
import { isOlderThan, versionOf } from '../versions.ts';
import { finding, seriousIf, type Rule } from './finding.ts';
import { keepsData } from './data/keeps-data.ts';

/** Returns the nodes that no other node can fence. */
export function unfenceable(configuration: Configuration): string[] {
  const { cib, haCf = [] } = configuration;
  const nodes = clusterMembersOf(configuration).flatMap(({ name }) => (hasPlaceholder(name) ? [] : name));
  // The watchdog covers every node, unless a fence_watchdog resource limits it to some.
  const isWatchdogLimited = resourcesOf(configuration, 'fence').some(({ type }) => type === 'fence_watchdog');
  if (cib !== undefined)
    return nodes.length < 2 || (watchdogPropertyOf(configuration) && !isWatchdogLimited)
      ? []
      : nodes.filter((node) => devicesThatCanFence(configuration, node, nodes).length === 0);
  const fencingHosts = haCf.flatMap(({ name, value }) => {
    const [from = '', type = ''] = (name === 'stonith' ? `* ${value}` : value).toLowerCase().split(' ');
    return /^stonith(?:_host)?$/.test(name) && !isUnreliableFenceAgent(type) ? from : [];
  });
  if (fencingHosts.includes('*')) return [];
  return nodes.filter(
    (node) => !nodes.some((other) => other !== node && fencingHosts.includes(other.toLowerCase())),
  );
}

const usesFencing = (configuration: Configuration): boolean =>
  configuration.cib !== undefined && !isFencingOff(configuration);

/**
 * Finds servers that are fenced through the same BMC. This is only a warning, because the addresses may be
 * anonymised.
 */
export const sameController: Rule = (configuration) => {
  const nodes = usesFencing(configuration) ? clusterMembersOf(configuration).map(({ name }) => name) : [];
  const owners = new Map<string, string>();
  return nodes.flatMap((node) =>
    devicesThatCanFence(configuration, node, nodes)
      .filter(({ type }) => /^(?:fence_(?:ipmilan(?:plus)?|ilo\d?|idrac|imm)|external\/ipmi)$/.test(type))
      .flatMap(({ params }, _, devices) => {
        const address = optionOf(params, 'ip', 'ipaddr');
        // Without a host list, we cannot tell which node a device is meant for. Skip it, unless no other BMC
        // can fence this node.
        const targets =
          valueOf(params, 'pcmk_host_list', 'pcmk_host_map', 'hostname') ??
          (devices.length > 1 ? undefined : node);
        if (address === undefined || targets === undefined || [address.value, targets].some(hasPlaceholder))
          return [];
        const controller = [address.value, valueOf(params, 'ipport'), valueOf(params, 'target')].join();
        const owner = owners.getOrInsert(controller, node);
        if (owner === node) return [];
        return finding('no-fencing', 'warning', address.at, {
          message: `${owner} and ${node} are both fenced through the controller at ${address.value}.`,
          consequence:
            'When one of them fails, the wrong server is switched off. Ignore this if you replaced the real addresses in these files.',
          remedy: 'Give each device the address of its own server.',
          isNotReproducedByTwin: true,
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
    .filter(() => usesFencing(configuration))
    .map(({ name, value, at }) =>
      finding('no-fencing', 'warning', at, {
        message: `With ${name}=${value}, Pacemaker can start resources before a missing server is fenced.`,
        consequence: resourcesOf(configuration).some((each) => keepsData(each) === 'yes')
          ? 'If that server is still running, both servers write to the data, unless DRBD or the disk prevents it.'
          : 'If that server is still running, both servers run the service.',
        remedy: `Remove ${name}.`,
      }),
    );

export const fenceDelayTooLong: Rule = (configuration) => {
  const properties = configuration.cib?.properties ?? [];
  if (!usesFencing(configuration)) return [];
  const isVersionKnown = versionOf(configuration, 'Pacemaker') !== undefined;
  // Since 2.1.6, Pacemaker extends the fencing timeout by priority-fencing-delay, so that delay cannot use it
  // up.
  const extendsTimeout = isVersionKnown && !isOlderThan(configuration, 'Pacemaker', '2.1.6');
  const priorityDelay = extendsTimeout ? undefined : priorityDelayOf(configuration);
  const nodes = clusterMembersOf(configuration).map(({ name }) => name);
  const action = propertyOf(properties, 'fencing-action')?.value.endsWith('off') ? 'off' : 'reboot';
  return resourcesOf(configuration, 'fence').flatMap(({ id, type, params }) => {
    // If a fencing level has several devices, Pacemaker performs a reboot as `off` and then `on`, so
    // pcmk_off_timeout applies.
    const sharesLevel = nodes.some((node) =>
      fencingLevelsOf(configuration, node).some((ids) => ids.length > 1 && ids.includes(id)),
    );
    const deviceTimeout = optionOf(params, `pcmk_${sharesLevel ? 'off' : action}_timeout`);
    const timeout = deviceTimeout ?? propertyOf(properties, 'fencing-timeout');
    const seconds = secondsOf(timeout?.value ?? '60');
    const msgwait = type === 'fence_sbd' ? sbdOf(configuration)?.msgwait : undefined;
    // `delay` and `msgwait` count towards the timeout of the agent. priority-fencing-delay counts towards the
    // timeout of the whole operation, which is 20 % longer.
    const delays = [
      { option: optionOf(params, 'delay'), limitSeconds: seconds, isCertain: true },
      { option: msgwait, limitSeconds: seconds, isCertain: true },
      { option: priorityDelay, limitSeconds: 1.2 * seconds, isCertain: isVersionKnown },
    ];
    return delays.flatMap(({ option, limitSeconds, isCertain }) =>
      option !== undefined && secondsOf(option.value) >= limitSeconds
        ? finding('fence-delay-eats-timeout', seriousIf(isCertain), option.at, {
            message: `${option.name}=${option.value} counts towards the fencing timeout of ${seconds} s.`,
            consequence: `Fencing times out before it is done, and nothing takes over${isCertain ? '' : ', unless you run Pacemaker 2.1.6 or newer'}.`,
            remedy: `Make ${timeout?.name ?? 'stonith-timeout'} longer than the delay plus the time that the device needs.`,
            about: nodes.filter((node) =>
              devicesThatCanFence(configuration, node, nodes).some((each) => each.id === id),
            ),
            set: [
              `${deviceTimeout ? id : 'property'}.${timeout?.name ?? 'stonith-timeout'}=${secondsOf(option.value) + 60}s`,
            ],
          })
        : [],
    );
  });
};

export const watchdogWithoutSbd: Rule = (configuration) => {
  const property = watchdogPropertyOf(configuration);
  const sbdTimeout = optionOf(sbdOptionsOf(configuration), 'SBD_WATCHDOG_TIMEOUT');
  const hasSbd = sbdOf(configuration) !== undefined;
  if (property === undefined) return [];
  // Without SBD's configuration file, its timeout is unknown. Use 0 then, so that Pacemaker's timeout is
  // never reported as shorter.
  const timeout =
    sbdTimeout?.value ?? (sbdOptionsOf(configuration).length > 0 ? String(defaultWatchdogSeconds) : '0');
  if (hasSbd && !(secondsOf(property.value) < secondsOf(timeout))) return [];
  return finding('watchdog-without-sbd', 'serious', property.at, {
    message: hasSbd
      ? `${property.name}=${property.value} is shorter than SBD_WATCHDOG_TIMEOUT=${timeout}${sbdTimeout ? '' : ', the default'}.`
      : `${property.name} is set, but Pacemaker has found no SBD (have-watchdog is false).`,
    consequence: hasSbd
      ? 'Pacemaker shuts down if it notices this. Otherwise it can take over before the watchdog has reset a lost server.'
      : 'Pacemaker shuts down on every server on which SBD does not run.',
    remedy: hasSbd
      ? 'Make it twice as long as SBD_WATCHDOG_TIMEOUT.'
      : `Enable sbd.service on all servers, or remove ${property.name}.`,
  });
};

export const sbdWithoutMajority: Rule = (configuration) => {
  const sbd = sbdOf(configuration);
  const nodeCount = Math.max(0, ...nodeLists(configuration).map(({ length }) => length));
  if (sbd?.disks.length !== 0 || nodeCount !== 2) return [];
  if (corosyncOf(configuration) === undefined || quorumDeviceOf(configuration) !== undefined) return [];
  return finding('sbd-without-majority', 'serious', sbd.at, {
    message: 'SBD has neither a disk nor a third vote.',
    consequence: 'When one of the two servers fails, the survivor resets itself too.',
    remedy: `Add a quorum device or a shared disk${resourcesOf(configuration, 'fence').length > 0 ? ', or do without SBD' : ''}.`,
  });
};

export const watchdogShorterThanQdeviceTimeout: Rule = (configuration) => {
  const sbd = sbdOf(configuration);
  const device = quorumDeviceOf(configuration);
  const seconds = secondsOf(sbd?.watchdog?.value ?? String(defaultWatchdogSeconds));
  if (sbd === undefined || device === undefined || 1000 * seconds >= device.syncMs) return [];
  const hasSbdFile = sbdOptionsOf(configuration).length > 0;
  // With a disk, the timeout is in the disk's header. Without one, it is in SBD's configuration file, or else
  // has its default.
  const isTimeoutKnown = sbd.disks.length > 0 ? sbd.watchdog !== undefined : hasSbdFile;
  const at = sbd.watchdog?.at ?? device.at;
  const message = `The quorum device may take ${device.syncMs / 1000} s to vote (sync_timeout), but the SBD watchdog waits only ${seconds} s${isTimeoutKnown ? '' : ' by default'}.`;
  // With so short a timeout, SBD cannot rely on quorum, so it depends on its disk. Without a disk, the
  // problem is more serious.
  return sbd.disks.length > 0
    ? finding('sbd-needs-disk', 'warning', at, {
        message,
        consequence: 'SBD then cannot rely on quorum, so every server resets itself if it loses the disk.',
        remedy: 'Make sync_timeout shorter than the watchdog timeout on the disk.',
      })
    : finding('watchdog-before-vote', seriousIf(isTimeoutKnown), at, {
        message,
        consequence:
          'When one server fails, the survivor can reset itself before it gets the vote. Newer releases of SBD refuse to start instead.',
        remedy:
          'Make SBD_WATCHDOG_TIMEOUT longer than sync_timeout, and stonith-watchdog-timeout twice as long as that.',
      });
};
