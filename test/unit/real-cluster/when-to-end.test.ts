import { expect } from 'chai';
import { reasonToEnd, type Situation } from '../../../lab/real-cluster/when-to-end.ts';

/** Returns the second at which a measurement ends by itself, and why. */
function endOf(changes: Partial<Situation>) {
  const calm = {
    beganMs: 0,
    forMs: undefined,
    command: undefined,
    blockedSinceMs: undefined,
    lastTroubleMs: undefined,
    steadyFromMs: -Infinity,
  };
  for (let seconds = 0; ; seconds++) {
    const situation = {
      ...calm,
      clusterChangedMs: 0,
      maxStallMs: undefined,
      ...changes,
      nowMs: 1000 * seconds,
    };
    const reason = reasonToEnd(situation);
    if (reason !== undefined) return [seconds, reason];
  }
}

describe('the end of a measurement', () => {
  const returned = { command: { endedMs: 2000 } };
  const hangs = { command: { endedMs: undefined } };
  const cases: [string, Partial<Situation>, number, string][] = [
    ['without a command, it is left to the operator for four hours', { lastTroubleMs: 5000 }, 14_400, 'time'],
    [
      '--for is kept, whatever the command does',
      { ...returned, forMs: 900_000, blockedSinceMs: 0 },
      900,
      'time',
    ],
    ['it comes 20 s after an outage', { ...returned, lastTroubleMs: 15_000 }, 35, 'quiet'],
    [
      'it waits for a cluster that still moves',
      { ...returned, lastTroubleMs: 15_000, clusterChangedMs: 30_000 },
      50,
      'quiet',
    ],
    [
      'it waits while single requests still fail',
      { ...returned, lastTroubleMs: 15_000, steadyFromMs: 54_000 },
      54,
      'quiet',
    ],
    ['it gives a fault a minute to take effect', returned, 62, 'quiet'],
    ['it does not wait for ever for a command that hangs', { ...hangs, lastTroubleMs: 15_000 }, 135, 'quiet'],
    ['it gives a command that has had no effect ten minutes', hangs, 600, 'quiet'],
    ['it gives blocked clients ten minutes', { ...returned, blockedSinceMs: 3000 }, 603, 'blocked'],
    [
      'it gives them twice a longer limit',
      { ...returned, blockedSinceMs: 3000, maxStallMs: 400_000 },
      803,
      'blocked',
    ],
  ];
  for (const [title, situation, ...expected] of cases)
    it(title, () => {
      expect(endOf(situation)).to.deep.equal(expected);
    });
});
