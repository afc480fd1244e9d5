import { quorumDeviceOf, sbdOf, usualWatchdogSeconds, watchdogWaitOf } from '../own-cluster/fencing.ts';
import { nodeLists } from '../own-cluster/nodes.ts';
import { resourcesOf } from '../own-cluster/resources.ts';
import { finding, type Rule } from './finding.ts';

export const watchdogWithoutSbd: Rule = (configuration) => {
  const wait = watchdogWaitOf(configuration);
  if (wait === undefined || sbdOf(configuration) !== undefined) return [];
  return [
    finding('watchdog-without-sbd', 'serious', wait.at, {
      message: `${wait.name} is set, but Pacemaker has found no SBD (have-watchdog is false).`,
      consequence: 'Pacemaker shuts down on each server without SBD.',
      remedy: `Enable sbd.service on all servers, or remove ${wait.name}.`,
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
  if (sbd?.disks.length !== 0 || device === undefined || 1000 * seconds >= device.syncMs) return [];
  const isKnown = configuration.sbd.length > 0;
  return [
    finding('watchdog-before-vote', isKnown ? 'serious' : 'warning', sbd.watchdog?.at ?? device.at, {
      message: `The quorum device may take ${device.syncMs / 1000} s to vote (sync_timeout), but the watchdog of SBD waits only ${seconds} s${isKnown ? '' : ' by default'}.`,
      consequence:
        'When one server fails, the survivor can reset itself before it gets the vote. Newer releases of SBD refuse to start instead.',
      remedy:
        'Make SBD_WATCHDOG_TIMEOUT longer than sync_timeout, and stonith-watchdog-timeout twice as long as that.',
    }),
  ];
};
