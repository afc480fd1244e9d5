import type { DetectionRules } from '../../campaigns/tune/subject.ts';
import { serversOf } from '../../machines/topology.ts';
import type { OwnCluster } from '../../own-cluster/cluster.ts';
import { sbdOf } from '../../own-cluster/fencing.ts';
import { isOn, optionOf, placeText, secondsOf } from '../../own-cluster/source.ts';
import { startDelaySeconds } from '../../software/sbd/timers.ts';

type Cluster = Parameters<NonNullable<DetectionRules['whyNotLonger']>>[0];

/**
 * SBD_DELAY_START keeps a server that has reset itself away until its fencing is over, so it must exceed token,
 * consensus and the waits of the fencing (sbd(8)). Says so if it would not with these timers.
 */
export function shortStartDelay({ configurations }: OwnCluster, cluster: Cluster): string | undefined {
  const options = configurations
    .filter((each) => sbdOf(each) !== undefined)
    .flatMap(({ sbd }) => optionOf(sbd, 'SBD_DELAY_START') ?? []);
  for (const { value, at } of options) {
    const seconds = startDelaySeconds(isOn(value), secondsOf(value), cluster.settings);
    const fencedSeconds = secondsUntilFenced(cluster);
    if (seconds === undefined || seconds > fencedSeconds) continue;
    return (
      `With a token for that, fencing a server takes up to ${fencedSeconds} s, but SBD_DELAY_START (${placeText(at)}) ` +
      `lets it back in after ${seconds} s. lab does not change the timers of SBD: first raise that delay to ` +
      `${fencedSeconds + 1}, and TimeoutStartSec of sbd.service above it.`
    );
  }
  return undefined;
}

function secondsUntilFenced({ stack, settings }: Cluster): number {
  const { fenceLevels } = stack.faultTargets(settings);
  // Pacemaker may have to try every level.
  const waitsMs = serversOf(stack.topology(settings)).map(({ name }) =>
    (fenceLevels?.(name) ?? []).reduce((sum, { waitMs }) => sum + waitMs, 0),
  );
  return Math.ceil((stack.manager(settings).detectionMs + Math.max(...waitsMs)) / 1000);
}
