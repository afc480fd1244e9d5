import type { Fault } from '../fault.ts';
import type { FaultBounds } from './parts/bounds.ts';
import { rulesFault, type RuleRequest } from './parts/network-rules.ts';
import { rulesFor, type Between } from './partition.ts';

/** Frames are delayed by delayMs plus or minus up to jitterMs, in each direction that is selected. */
export function delayed(
  between: Between,
  { delayMs, jitterMs = 0 }: { delayMs: number; jitterMs?: number },
  bounds: FaultBounds = {},
): Fault {
  const jitter = jitterMs === 0 ? '' : ` ± ${jitterMs} ms`;
  return degraded(
    { name: 'delay', title: `${delayMs} ms${jitter} of delay`, counted: 'delayed' },
    between,
    { kind: 'delay', delayMs, jitterMs },
    bounds,
  );
}

/** Frames are lost with this probability, from 0 to 1. */
export function lossy(between: Between, probability: number, bounds: FaultBounds = {}): Fault {
  return degraded(
    { name: 'loss', title: `${(probability * 100).toFixed(0)} % packet loss`, counted: 'dropped' },
    between,
    { kind: 'loss', probability },
    bounds,
  );
}

/** The bandwidth is limited, with a queue of a tenth of a second, but of at least one full frame. */
export function throttled(between: Between, bytesPerSecond: number, bounds: FaultBounds = {}): Fault {
  return degraded(
    { name: 'rate', title: `bandwidth limit of ${bytesPerSecond} bytes/s`, counted: 'queued' },
    between,
    { kind: 'rate', bytesPerSecond, queueBytes: Math.max(bytesPerSecond / 10, 1514) },
    bounds,
  );
}

function degraded(
  { name, title, counted }: { name: string; title: string; counted: string },
  between: Between,
  effect: RuleRequest['effect'],
  bounds: FaultBounds,
): Fault {
  const peer = [between.peer ?? 'all other nodes'].flat().join(' and ');
  return rulesFault(
    { name, title: `${title} to ${peer}` },
    ({ node }) => rulesFor(node, between, effect),
    counted,
    bounds,
  );
}
