import { expect } from 'chai';
import { gatherFinalState } from '../../../../lab/run/stage/final-state.ts';
import { startJournal } from '../../../../lab/run/observe/journal.ts';
import type { FinalState } from '../../../../lab/results/record.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeStack } from '../../../fakes/stack.ts';
import { blindWaiting } from '../../../fakes/waiting.ts';

const identical = { method: 'verify', identical: true, found: '0 KiB' };

describe('the final state of a lab', () => {
  /** A lab in which nfs01 is a member from the given look on. */
  async function look(memberFrom: number, replicas: FinalState['replicas']) {
    let looks = 0;
    const stack = fakeStack({
      active: () => Promise.resolve(['nfs02']),
      health: () => {
        looks += 1;
        return Promise.resolve([{ what: 'nfs01 is a member', ok: looks >= memberFrom, found: '' }]);
      },
    });
    const journal = startJournal();
    const state = await gatherFinalState({ stack, settings: {} }, fakeLab().lab, {
      expectedActive: 'nfs02',
      replicas,
      journal,
      waiting: blindWaiting(journal),
    });
    return { state, looks, told: journal.events.map(({ kind, text }) => `${kind}: ${text}`) };
  }

  it('is that of a whole cluster at once', async () => {
    const { state, looks, told } = await look(1, identical);
    expect(state).to.deep.include({ active: ['nfs02'], expectedActive: 'nfs02', replicas: identical });
    expect([looks, told]).to.deep.equal([1, []]);
  });

  it('waits for a server that is taken back late, and says so', async () => {
    const { state, told } = await look(2, identical);
    expect(state.health[0]?.ok).to.equal(true);
    expect(told).to.deep.equal([
      'whole-again: healthy after a delay; until then: the check "nfs01 is a member" failed: ',
    ]);
  });

  it('does not wait for what only an operator can repair, and stores no mark of that', async () => {
    let looks = 0;
    const ban = { what: 'no ban', ok: false, found: 'a ban' };
    const health = () => {
      looks += 1;
      return Promise.resolve([
        { ...ban, needsOperator: true as const },
        { what: 'a member', ok: looks >= 3, found: '' },
      ]);
    };
    const journal = startJournal();
    const parts = { expectedActive: 'nfs02', replicas: identical, journal, waiting: blindWaiting(journal) };
    const state = await gatherFinalState(
      { stack: fakeStack({ health }), settings: {} },
      fakeLab().lab,
      parts,
    );
    expect(looks).to.equal(3);
    expect(state.health[0]).to.deep.equal(ban);
  });

  it('waits for nothing where the replicas have not met', async () => {
    const { state, looks } = await look(2, null);
    expect(state.health[0]?.ok).to.equal(false);
    expect(looks).to.equal(1);
  });
});
