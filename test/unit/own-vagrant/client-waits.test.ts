import { expect } from 'chai';
import { outcomeOf } from '../../../lab/own-vagrant/run/client-waits.ts';

describe('the wait for the clients of a Vagrant project', () => {
  const cases: [
    what: string,
    now: number,
    trouble: number,
    blockedSince: number | undefined,
    outcome?: string,
  ][] = [
    ['goes on while the cluster may not have noticed the fault', 59, 2, undefined],
    ['ends when its time is up', 60, 2, undefined, 'steady'],
    ['goes on just after a stall', 65, 58, undefined],
    ['goes on while a client is blocked', 299, 299, 1],
    ['gives up on a client that stays blocked', 301, 301, 1, 'blocked'],
    ['does not count a stall from before it began', 100, 100, -300],
    ['gives up on a service that works on and off', 370, 365, undefined, 'unsteady'],
  ];
  for (const [what, now, trouble, blockedSince, outcome] of cases)
    it(what, () => {
      const blockedSinceMs = blockedSince && 1000 * blockedSince;
      const seen = { beganMs: 0, nowMs: 1000 * now, troubleMs: 1000 * trouble, blockedSinceMs };
      expect(outcomeOf(seen, { atLeastMs: 60_000, blockedMs: 300_000 })).to.equal(outcome);
    });
});
