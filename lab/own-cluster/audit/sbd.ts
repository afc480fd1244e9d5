import { quorumDeviceOf, sbdOf, usualWatchdogSeconds, watchdogWaitOf } from '../fencing.ts';
import { nodeLists } from '../nodes.ts';
import { resourcesOf } from '../resources.ts';
import { optionOf, secondsOf } from '../source.ts';
import { finding, type Rule } from './finding.ts';

export const watchdogWithoutSbd: Rule = (configuration) => {
  const wait = watchdogWaitOf(configuration);
  const own = optionOf(configuration.sbd, 'SBD_WATCHDOG_TIMEOUT');
  const hasSbd = sbdOf(configuration) !== undefined;
  if (wait === undefined || (hasSbd && !(secondsOf(wait.value) < secondsOf(own?.value ?? '0')))) return [];
  return [
    finding('watchdog-without-sbd', 'serious', wait.at, {
      message: hasSbd
        ? `${wait.name}=${wait.value} is shorter than SBD_WATCHDOG_TIMEOUT=${own?.value ?? ''}.`
        : `${wait.name} is set, but Pacemaker has found no SBD (have-watchdog is false).`,
      consequence: `Pacemaker shuts down on each server ${hasSbd ? 'with this timeout' : 'without SBD'}.`,
      remedy: hasSbd
        ? 'Make it twice as long as the timeout of SBD.'
        : `Enable sbd.service on all servers, or remove ${wait.name}.`,
    }),
  ];
};

export const sbdWithoutMajority: Rule = (configuration) => {
  const sbd = sbdOf(configuration);
  const nodes = Math.max(0, ...nodeLists(configuration).map(({ length }) => length));
  if (
    sbd?.disks.length !== 0 ||
    nodes !== 2 ||
    configuration.corosync === undefined ||
    quorumDeviceOf(configuration) !== undefined
  )
    return [];
  return [
    finding('sbd-without-majority', 'serious', sbd.at, {
      message: 'SBD has neither a disk nor a third vote.',
      consequence: 'When one of the two servers fails, the survivor resets itself too.',
      remedy: `Add a quorum device or a shared disk${resourcesOf(configuration, 'fence').length > 0 ? ', or do without SBD' : ''}.`,
    }),
  ];
};

export const watchdogBeforeVote: Rule = (configuration) => {
  const [sbd, device] = [sbdOf(configuration), quorumDeviceOf(configuration)];
  const seconds = Number(sbd?.watchdog?.value ?? usualWatchdogSeconds);
  if (sbd === undefined || device === undefined || 1000 * seconds >= device.syncMs) return [];
  const isKnown = sbd.disks.length > 0 ? sbd.watchdog !== undefined : configuration.sbd.length > 0;
  const at = sbd.watchdog?.at ?? device.at;
  const message = `The quorum device may take ${device.syncMs / 1000} s to vote (sync_timeout), but the watchdog of SBD waits only ${seconds} s${isKnown ? '' : ' by default'}.`;
  return [
    sbd.disks.length > 0
      ? finding('sbd-needs-disk', 'warning', at, {
          message,
          consequence: 'SBD then distrusts the quorum, so every server resets itself if it loses the disk.',
          remedy: 'Make sync_timeout shorter than the watchdog timeout on the disk.',
        })
      : finding('watchdog-before-vote', isKnown ? 'serious' : 'warning', at, {
          message,
          consequence:
            'When one server fails, the survivor can reset itself before it gets the vote. Newer releases of SBD refuse to start instead.',
          remedy:
            'Make SBD_WATCHDOG_TIMEOUT longer than sync_timeout, and stonith-watchdog-timeout twice as long as that.',
        }),
  ];
};
