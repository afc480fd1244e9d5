import type { ActiveRule, NetworkRule } from './network.ts';
import { labClock } from '../../util/time/lab-clock.ts';
import { UsageError } from '../../util/errors.ts';
import { didYouMean } from '../../util/input/did-you-mean.ts';
import { sendDueFrames } from './delay-line.ts';
import type { Segment } from './port.ts';
import type { Switch } from './switch.ts';

/** @throws UsageError for an unknown network, suggesting similar names */
export function segmentNamed(fabric: Switch, network: string): Segment {
  const segment = fabric.segments.get(network);
  if (segment !== undefined) return segment;
  throw new UsageError(
    `the fabric has no network ${network}`,
    didYouMean(network, [...fabric.segments.keys()]),
  );
}

/**
 * Applies a rule at once; it ends after its ttlMs.
 * @returns its id
 * @throws UsageError when the network is unknown or a named node has no port on it
 */
export function addRule(fabric: Switch, rule: NetworkRule): string {
  const segment = segmentNamed(fabric, rule.network);
  const nodes = [...new Set(segment.ports.map(({ node }) => node))];
  for (const node of [rule.from, rule.to])
    if (node !== undefined && !nodes.includes(node))
      throw new UsageError(`network ${rule.network} has no node ${node}`, didYouMean(node, nodes));
  const id = `r${++fabric.lastRule}`;
  const cancel = labClock.after(rule.ttlMs, () => {
    if (removeRule(fabric, id)) fabric.log(`rule ${id} on ${rule.network} ended: its time to live expired`);
  });
  segment.rules.push({ ...rule, id, endsAtMs: labClock.nowMs() + rule.ttlMs, hits: 0, cancel });
  rulesChanged(fabric, segment);
  return id;
}

/** Removes a rule. Frames that no longer have to wait leave at once, in order. */
export function removeRule(fabric: Switch, id: string): boolean {
  for (const segment of fabric.segments.values()) {
    const rule = segment.rules.find((one) => one.id === id);
    if (rule === undefined) continue;
    rule.cancel();
    segment.rules = segment.rules.filter((one) => one !== rule);
    rulesChanged(fabric, segment);
    return true;
  }
  return false;
}

export function activeRules(fabric: Switch): ActiveRule[] {
  const nowMs = labClock.nowMs();
  return [...fabric.segments.values()].flatMap(({ rules }) =>
    rules.map(({ cancel: _, endsAtMs, ...rule }) => ({
      ...rule,
      expiresInMs: Math.max(0, endsAtMs - nowMs),
    })),
  );
}

function rulesChanged(fabric: Switch, segment: Segment): void {
  segment.rulesVersion++;
  if (segment.delayedFrames > 0) sendDueFrames(fabric.delayLine);
}
