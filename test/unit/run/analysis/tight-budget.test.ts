import { expect } from 'chai';
import { tightBudget } from '../../../../lab/run/analysis/tight-budget.ts';
import type { Phase } from '../../../../lab/results/record.ts';
import type { Stack } from '../../../../lab/stack.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import { heartbeatSarge } from '../../../../provisioners/heartbeat-sarge.ts';
import { pacemakerNfs } from '../../../../provisioners/pacemaker-nfs.ts';

const lost = { cause: 'node-lost', from: 'nfs01', to: 'nfs02', emulated: false } as const;

function budgetFor(stack: Stack, seconds: Record<string, number>): number {
  const settings = resolveSettings(stack, {});
  const phases = Object.entries(seconds).map(
    ([name, each]) => ({ name, seconds: each, includes: [] }) as unknown as Phase,
  );
  return tightBudget({ budget: stack.budget(lost, settings), phases }, [stack.timing(lost, settings)])
    .seconds;
}

describe('a budget in virtual time', () => {
  it('is twice what timers, work and retries explain', () => {
    // 15 s, 1.8 s by which the timers could have been longer, and 3 s after a refused connection.
    expect(budgetFor(pacemakerNfs, { detect: 6, fence: 5, mount: 4, resume: 0.3 })).to.equal(39.6);
  });

  it('does not allow for a grace period that should end early', () => {
    expect(budgetFor(pacemakerNfs, { detect: 6, fence: 5, mount: 4, grace: 90 })).to.equal(39.6);
  });

  it('does not grow with work beyond its allowance', () => {
    expect(budgetFor(pacemakerNfs, { detect: 6, fence: 5, mount: 70 })).to.equal(2 * (25.6 + 3));
  });

  it('stays as it is if a timer of the clients explains it', () => {
    expect(budgetFor(heartbeatSarge, { detect: 9, mount: 2, reconnect: 2.4 })).to.equal(63);
  });
});
