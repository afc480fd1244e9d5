import { expect } from 'chai';
import { galleryRun } from '../../../fixtures/gallery.ts';
import { brokenInvariants, invariants } from './invariants.ts';

describe('the invariants of a report', () => {
  // In the order of the invariants, each for the run with meatware.
  const contradictions = [
    'No fence device was tried.',
    'Writes stall, because DRBD on rad2 has lost its disk. They waited, although rad2 had current data.',
    'The timer op_defaults.timeout=60s (crm.txt:9) had another 5 s to run. The stop times out (5 times, until 9 s)',
    'The cluster repeated itself: fencing of rad1 has failed 8 times. fencing of rad1 fails (22 times, until 9 s)',
    'Writes stall, because a server that has booted waits for its peer. db2 failed units: corosync.service',
    'The first trouble on rad2, 500 s into the stall: “failed”.',
    'After 97.1 s, lab stepped in to repair the cluster. The first trouble on rad2: “failed”.',
  ];

  for (const [n, name] of Object.keys(invariants).entries())
    it(`catch a report that contradicts this: ${name}`, () => {
      expect(brokenInvariants(contradictions[n] ?? '', galleryRun('meatware'))).to.deep.equal([name]);
    });
});
