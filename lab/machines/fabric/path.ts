import type { Path, Port, RuleState } from './port.ts';

/** What `admit` returns for a frame that a rule drops. */
export const refused = -1;

const effectOrder = { drop: 0, loss: 1, rate: 2, delay: 3 } as const;

/** The path between two ports, up to date with the rules of their segment. */
export function pathBetween(from: Port, to: Port): Path {
  let path = from.paths.get(to);
  if (path === undefined) {
    path = { from, to, version: -1, steps: [], lastReleaseMs: 0, waiting: [] };
    from.paths.set(to, path);
  }
  refreshRules(path);
  return path;
}

export function refreshRules(path: Path): void {
  const { from, to } = path;
  const { rules, rulesVersion } = from.network;
  if (path.version === rulesVersion) return;
  const before = new Map(path.steps.map((step) => [step.rule, step]));
  path.steps = rules
    .filter(({ from: sender }) => sender === undefined || sender === from.node)
    .filter(({ to: receiver }) => receiver === undefined || receiver === to.node)
    .sort((a, b) => effectOrder[a.effect.kind] - effectOrder[b.effect.kind])
    .map((rule) => before.get(rule) ?? { rule, busyUntilMs: 0 });
  path.version = rulesVersion;
}

/**
 * Applies the path's rules to a frame and counts their hits.
 * @returns `refused`, or the time on the lab's clock at which the frame leaves
 */
export function admit(path: Path, frameBytes: number, nowMs: number, random: () => number): number {
  let leavesMs = nowMs;
  for (const step of path.steps) {
    const { effect } = step.rule;
    switch (effect.kind) {
      case 'drop':
        step.rule.hits++;
        return refused;
      case 'loss':
        if (random() >= effect.probability) break;
        step.rule.hits++;
        return refused;
      case 'rate': {
        step.rule.hits++;
        const startMs = Math.max(nowMs, step.busyUntilMs);
        const queuedBytes = ((startMs - nowMs) / 1000) * effect.bytesPerSecond;
        if (queuedBytes > 0 && queuedBytes + frameBytes > effect.queueBytes) return refused;
        step.busyUntilMs = startMs + (frameBytes / effect.bytesPerSecond) * 1000;
        leavesMs = Math.max(leavesMs, step.busyUntilMs);
        break;
      }
      case 'delay':
        step.rule.hits++;
        leavesMs += Math.max(0, effect.delayMs + (random() * 2 - 1) * effect.jitterMs);
        break;
    }
  }
  return Math.max(leavesMs, path.waiting.length === 0 ? 0 : path.lastReleaseMs);
}

/** Returns true if no delay or rate rule applies to this path. */
export function passesAtOnce(path: Path): boolean {
  return path.steps.every(({ rule }) => rule.effect.kind !== 'delay' && rule.effect.kind !== 'rate');
}

/** Returns the drop rule of this path, if any. That rule also drops the frames that are being delayed. */
export function dropRuleOf(path: Path): RuleState | undefined {
  return path.steps.find(({ rule }) => rule.effect.kind === 'drop')?.rule;
}
