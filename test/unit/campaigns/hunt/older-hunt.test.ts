import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { readHunt, saveHunt } from '../../../../lab/campaigns/hunt/hunt-folder.ts';
import { canBeNextStep } from '../../../../lab/campaigns/hunt/actions.ts';
import { remediesFor } from '../../../../lab/campaigns/hunt/findings.ts';
import { gapsOf, headlineOf, summaryOf } from '../../../../reports/hunt/words.ts';
import { inFolder } from '../../cli/run-lab.ts';

const steps = [{ do: 'power-off', on: 'active' }];
const moments = ['active | standby, no disk', 'down | standby, just before promoted', 'down | standby'].map(
  (state) => ({ when: {}, state, isAtRest: false, down: [], behind: [] }),
);
const outcome = { run: 'a', digest: 'b', isMissed: false, moments, timeline: [] };
const finding = (cause: string) => ({
  harm: { kind: 'no-service', cause, message: '' },
  steps,
  seen: 1,
  firstTry: 1,
  timeline: [],
  windows: [],
});

/** As release 0.1.0 wrote it, with states and causes only in words. */
const older = {
  schema: 1,
  stack: 'a',
  name: 'a',
  set: [],
  seed: 1,
  actions: ['power-off'],
  lag: 4,
  shard: { index: 1, of: 1 },
  limit: {},
  seconds: 5,
  isComplete: true,
  tries: [{ steps, state: 'active, resyncing | standby, just before down | primary', outcome }],
  findings: [finding('fencing failed'), finding('after power-off')],
  runs: { key: outcome },
};

describe('hunt.json of an older release', () => {
  it('gets ids for its causes and states, and keeps them when it is saved', () =>
    inFolder(async (folder) => {
      writeFileSync(join(folder, 'hunt.json'), JSON.stringify(older));
      const hunt = await readHunt(folder);
      const harms = hunt.findings.map(({ harm }) => harm);
      expect(harms.map(({ causeId }) => causeId)).to.deep.equal(['fencing-failed', undefined]);
      expect(harms.map(headlineOf)).to.deep.equal([
        'Nothing takes over: fencing failed',
        'Nothing takes over after power-off',
      ]);
      expect(remediesFor({}, { 'property.stonith-timeout': 20 }, harms)).to.have.length(1);
      expect(summaryOf(hunt)).to.include('reached 3 combinations');
      const missed = hunt.tries.map((each) => ({ ...each, outcome: { ...each.outcome, isMissed: true } }));
      expect(summaryOf({ ...hunt, tries: missed })).to.include('reached 2 combinations');
      expect(gapsOf(hunt).join()).to.include('during a takeover').and.not.include('resync');
      const fitting = (action: string, on: 'active' | 'standby') =>
        hunt.runs['key']?.moments.map((each) => canBeNextStep({ do: action, on }, [], each));
      expect(fitting('reattach', 'standby')).to.deep.equal([true, false, false]);
      expect(fitting('reattach', 'active')).to.deep.equal([false, false, false]);
      expect(fitting('move', 'active')).to.deep.equal([true, false, false]);
      await saveHunt(folder, hunt);
      expect(await readHunt(folder)).to.deep.equal(hunt);
    }));
});
