import type { Advice } from '../../results/advice.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { tokenValues } from '../../software/corosync/advice.ts';
import { deadtimeValues } from '../../software/heartbeat/advice.ts';
import { advertValues } from '../../software/keepalived/advice.ts';
import { pauseBetweenHeartbeatsMs, pauseSecondsOf } from '../../software/pause-limit.ts';
import type { DetectionValues } from '../../software/shorter-detection.ts';
import type { PauseLimit } from '../../stack.ts';
import { withAssignments } from '../../stack/settings.ts';
import type { Change, DetectionRules, Subject } from './subject.ts';

type Cluster = Pick<LabSpec, 'stack' | 'settings'>;

function pauseLimitsOf({ stack, settings }: Pick<Cluster, 'stack' | 'settings'>): readonly PauseLimit[] {
  const { pauseLimits, detectionMs, heartbeatIntervalMs } = stack.manager(settings);
  return pauseLimits ?? [{ ms: pauseBetweenHeartbeatsMs(detectionMs, heartbeatIntervalMs) }];
}

/** Returns the longest pause of a server that all timers ride out. */
export function longestPauseSeconds(cluster: Pick<Cluster, 'stack' | 'settings'>): number {
  return pauseSecondsOf(Math.min(...pauseLimitsOf(cluster).map(({ ms }) => ms)));
}

/** Says why the cluster may not survive the pause of the goal, even if one such pause did no harm. */
export function shortOfPause(
  cluster: Cluster,
  rideOutSeconds: number | null,
  rules: DetectionRules = {},
): string | undefined {
  const seconds = longestPauseSeconds(cluster);
  if (rideOutSeconds === null || seconds >= rideOutSeconds) return undefined;
  const shortest = pauseLimitsOf(cluster)
    .filter(({ ms }) => pauseSecondsOf(ms) < rideOutSeconds)
    .toSorted((a, b) => a.ms - b.ms)
    .find(({ obstacle }) => obstacle !== undefined);
  const longer = leastThatRidesOut(cluster, rideOutSeconds);
  const why = shortest?.obstacle ?? (longer && rules.whyNotLonger?.(withAdvice(cluster, longer)));
  const shortfall = `The timers allow a pause of only ${seconds} s, and the goal is ${rideOutSeconds} s.`;
  return why === undefined ? shortfall : `${shortfall} ${why}`;
}

/**
 * Returns the change that makes the cluster declare a server dead as soon as a pause of this length allows;
 * undefined without such a goal, if it does that already, if no value of its timer would do, or if the rules forbid
 * the change.
 */
export function detectionFor(
  cluster: Cluster,
  rideOutSeconds: number | null,
  rules: DetectionRules,
): Change | undefined {
  if (rideOutSeconds === null) return undefined;
  const changeFor = (seconds: number): Change | undefined => {
    const advice = leastThatRidesOut(cluster, seconds);
    if (advice === undefined) return undefined;
    const change = longestPauseSeconds(cluster) < seconds ? longer : shorter;
    return withFurtherRisk(change(cluster, advice, rules), rules);
  };
  const change = changeFor(rideOutSeconds);
  return change && { ...change, milder: changeFor(rideOutSeconds + 1) };
}

export function detectionGainSeconds(cluster: Cluster, change: Change): number {
  return (detectionMsOf(cluster) - detectionMsOf(withAdvice(cluster, change))) / 1000;
}

const unfenced =
  'The audit finds no-fencing, so a false alarm can cause a split brain, and lab does not shorten the detection. ' +
  'Add a fence device, or accept that finding in lab.yaml.';

/** Forbids a shorter detection for as long as the changes leave the cluster without fencing. */
export async function withFencingRule(subject: Subject): Promise<Subject> {
  const { flaws } = await subject.variant(subject.changes);
  if (subject.whyKeepDetection !== undefined || flaws.every(({ id }) => id !== 'no-fencing')) return subject;
  return { ...subject, whyKeepDetection: unfenced, assumptions: [...subject.assumptions, unfenced] };
}

function longer(cluster: Cluster, advice: Advice, { whyNotLonger }: DetectionRules): Change | undefined {
  const next = withAdvice(cluster, advice);
  if (whyNotLonger?.(next) !== undefined) return undefined;
  const reason = `a pause of more than ${longestPauseSeconds(cluster)} s could cause a failover`;
  const change = { ...advice, reason, purpose: 'pause', riskShowsIn: 'pause' } as const;
  if (detectionMsOf(next) <= detectionMsOf(cluster)) return change;
  const risk = fences(cluster)
    ? 'a takeover begins later, and a server that reboots quickly may be back before it is fenced'
    : 'a takeover begins later';
  return { ...change, risk };
}

function shorter(cluster: Cluster, advice: Advice, { whyKeepDetection }: DetectionRules): Change | undefined {
  const next = withAdvice(cluster, advice);
  if (whyKeepDetection !== undefined || detectionMsOf(next) >= detectionMsOf(cluster)) return undefined;
  const nowSeconds = longestPauseSeconds(cluster);
  const nextSeconds = longestPauseSeconds(next);
  const harm = fences(cluster) ? 'a failover' : 'a split brain, because nothing fences';
  const risk = `pauses of ${nextSeconds} to ${nowSeconds} s can now cause ${harm}`;
  return { ...advice, ...(nextSeconds < nowSeconds && { risk }), purpose: 'stall', riskShowsIn: 'pause' };
}

function withFurtherRisk(change: Change | undefined, { furtherRisk }: DetectionRules): Change | undefined {
  if (change === undefined || furtherRisk === undefined) return change;
  return { ...change, risk: change.risk === undefined ? furtherRisk : `${change.risk}; ${furtherRisk}` };
}

const detectionMsOf = ({ stack, settings }: Cluster): number => stack.manager(settings).detectionMs;

const fences = ({ stack, settings }: Cluster): boolean => stack.faultTargets(settings).fences;

function withAdvice(cluster: Cluster, { set = [] }: Advice): Cluster {
  const stack = { ...cluster.stack, validate: () => [] };
  return { ...cluster, settings: withAssignments({ ...cluster, stack }, set) };
}

function valuesOf(cluster: Cluster): DetectionValues | undefined {
  const { settings } = cluster;
  return tokenValues(settings, detectionMsOf(cluster)) ?? deadtimeValues(settings) ?? advertValues(settings);
}

/** Finds the value by bisection, because it is the stack that knows how the timers of its cluster add up. */
function leastThatRidesOut(cluster: Cluster, seconds: number): Advice | undefined {
  const values = valuesOf(cluster);
  if (values === undefined) return undefined;
  const { least, most, step, adviceFor } = values;
  const ridesOut = (steps: number): boolean =>
    longestPauseSeconds(withAdvice(cluster, adviceFor(steps * step))) >= seconds;
  let [low, high] = [least / step, most / step];
  if (!ridesOut(high)) return undefined;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (ridesOut(middle)) high = middle;
    else low = middle + 1;
  }
  return adviceFor(low * step);
}
