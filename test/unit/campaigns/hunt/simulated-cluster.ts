import { addMissingCauseId, addMissingServers } from '../../../../lab/store/migrations/older-hunt.ts';
import type { Role, Step } from '../../../../lab/results/hunts/hunt-steps.ts';
import type { Violation, Outcome } from '../../../../lab/results/hunts/hunt.ts';

export const causes = {
  split: 'both servers were active',
  stale: 'a standby with old data took over',
  alone: 'a server booted alone and served its old data',
};

/**
 * Two servers without any safeguard, or with all of them. A standby needs 15 s to take over without its
 * replica.
 */
export function simulated(steps: readonly Step[], { isSafe = false } = {}): Outcome {
  const both: Role[] = ['active', 'standby'];
  const [down, behind] = [new Set<Role>(), new Set<Role>()];
  const other = (role: Role): Role => (role === 'active' ? 'standby' : 'active');
  let cause: string | undefined;
  for (const step of steps) {
    const targets = step.on === 'both' ? both : [step.on];
    if (step.do === 'partition' && down.size === 0) cause ??= causes.split;
    for (const role of targets) {
      if (step.do === 'power-off') down.add(role);
      if (/^(?:port-cut|disk-error)$/.test(step.do) && behind.size === 0) behind.add(role);
      if (step.do === 'heal' && down.delete(role) && behind.has(role) && down.size > 0)
        cause ??= causes.alone;
    }
    if (step.do !== 'power-off' || step.on === 'both' || down.has(other(step.on))) continue;
    if (!behind.has(other(step.on))) behind.add(step.on);
    else if ((step.wait ?? 0) < 15) cause ??= causes.stale;
  }
  const harm: Violation | undefined =
    cause === undefined || isSafe
      ? undefined
      : addMissingCauseId({ kind: 'lost-writes', cause, message: 'some are missing' });
  const state = both
    .map((role) => `${down.has(role) ? 'down' : role}${behind.has(role) ? ', old data' : ''}`)
    .join(' | ');
  const moment = { when: { wait: 5 }, state, isAtRest: true, down: [...down], behind: [...behind] };
  return {
    run: 'a-run',
    digest: '',
    recordSchema: null,
    isMissed: false,
    timeline: [],
    moments: harm ? [] : [addMissingServers(moment)],
    ...(harm && { harm }),
  };
}
