import { expect } from 'chai';
import { freeze } from '../../../lab/faults/freeze.ts';
import { halt } from '../../../lab/faults/halt.ts';
import { linkCut } from '../../../lab/faults/link-cut.ts';
import { partition } from '../../../lab/faults/partition.ts';
import { portCut } from '../../../lab/faults/port-cut.ts';
import { powerOff } from '../../../lab/faults/power-off.ts';
import { reset } from '../../../lab/faults/reset.ts';
import { howItEnds } from '../../../lab/faults/parts/how-it-ends.ts';
import type { Fault } from '../../../lab/fault.ts';

describe('how a fault ends that was injected by hand', () => {
  const isFenced = { node: 'nfs01', isFenced: true };
  const notFenced = { node: 'nfs01', isFenced: false };
  const undo = "Run 'lab heal' to undo it";
  const cases: [Fault, string, string][] = [
    [halt, `${undo}.`, 'The cluster fences nfs01 as soon as it detects the failure'],
    [freeze(), `${undo}.`, 'The cluster fences nfs01 as soon as it detects the failure'],
    [powerOff(), `${undo}.`, `${undo}. Fencing does not switch nfs01 on again.`],
    [reset(), 'nfs01 is booting; there is nothing to undo.', 'nfs01 is booting; there is nothing to undo.'],
    [linkCut('eth1'), `${undo}.`, 'restarts the server but does not end the fault.'],
    [
      partition({ networks: ['lan'] }),
      `${undo}; otherwise it ends after 15 minutes.`,
      'restarts the server but does not end the fault.',
    ],
    [
      portCut(7788),
      `${undo}; otherwise it ends after 15 minutes.`,
      'If the cluster fences nfs01 meanwhile, the reboot ends the fault.',
    ],
  ];
  it('does not promise that a reboot empties a full disk', () => {
    expect(howItEnds({ effects: { disk: 'full' }, needs: [], ttlMs: 900_000 }, isFenced))
      .to.include('A reboot or a takeover cancels that timer')
      .and.not.include('ends the fault');
  });

  for (const [fault, alone, fenced] of cases)
    it(`depends on fencing: ${fault.name}`, () => {
      expect(howItEnds(fault, notFenced)).to.equal(alone);
      expect(howItEnds(fault, isFenced)).to.include(fenced);
    });
});
