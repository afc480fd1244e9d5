import type { Fault, FaultTimeLimits } from '../fault.ts';
import { rulesFault, type RuleRequest } from './parts/network-rules.ts';
import { effectsOfLoss, rulesFor, type Between } from './partition.ts';

/** Frames are delayed by delayMs plus or minus up to jitterMs, in each direction that is selected. */
export function delayed(
  between: Between,
  { delayMs, jitterMs = 0 }: { delayMs: number; jitterMs?: number },
  limits: FaultTimeLimits = {},
): Fault {
  const jitter = jitterMs === 0 ? '' : ` ± ${jitterMs} ms`;
  const title = `${delayMs} ms${jitter} of delay`;
  return degraded({ kind: 'delay', delayMs, jitterMs }, { title, verb: 'delayed' }, between, limits);
}

/** Frames are lost with this probability, from 0 to 1. */
export function lossy(between: Between, probability: number, limits: FaultTimeLimits = {}): Fault {
  const title = `${(probability * 100).toFixed(0)} % packet loss`;
  return degraded({ kind: 'loss', probability }, { title, verb: 'dropped' }, between, limits);
}

/**
 * Limits the bandwidth. The queue holds 100 ms of traffic, or one full frame (1514 bytes) if that is more.
 */
export function throttled(between: Between, bytesPerSecond: number, limits: FaultTimeLimits = {}): Fault {
  const title = `bandwidth limit of ${bytesPerSecond} bytes/s`;
  const queueBytes = Math.max(bytesPerSecond / 10, 1514);
  return degraded({ kind: 'rate', bytesPerSecond, queueBytes }, { title, verb: 'queued' }, between, limits);
}

function degraded(
  effect: RuleRequest['effect'],
  { title, verb }: { title: string; verb: string },
  between: Between,
  limits: FaultTimeLimits,
): Fault {
  const peer = [between.peer ?? 'all other nodes'].flat().join(' and ');
  return rulesFault(
    {
      name: effect.kind,
      programs: effect.kind === 'loss' ? [] : ['tc'],
      title: `${title} to ${peer}`,
      effects: effect.kind === 'loss' ? effectsOfLoss(between) : {},
    },
    ({ node }) => rulesFor(node, between, effect),
    verb,
    limits,
  );
}
