import { expect } from 'chai';
import { Hunt } from '../../../../lab/results/hunts/hunt.ts';
import { StoredHunt } from '../../../../lab/store/migrations/older-hunt.ts';

describe('an older hunt.json', () => {
  const state = 'down | standby, no disk, just before the takeover';
  const moment = { when: {}, state, isAtRest: false, down: [], behind: [] };
  const harm = { kind: 'lost-writes', cause: 'both servers were active', message: '' };
  const outcome = { run: 'a', digest: 'b', harm, isMissed: false, moments: [moment], timeline: [] };
  const remedy = { setting: 'a=b', harm: { ...harm, cause: 'a power-off and a partition' } };
  const older = {
    schema: 1,
    stack: 'heartbeat-sarge',
    name: 'hunt',
    set: [],
    seed: 1,
    actions: ['power-off'],
    lag: 4,
    shard: { index: 1, of: 1 },
    limit: {},
    seconds: 0,
    isComplete: true,
    tries: [{ steps: [], state, outcome }],
    findings: [{ harm, steps: [], seen: 1, firstTry: 1, timeline: [], windows: [], remedy }],
    runs: { key: outcome },
  };

  it('is valid only after its migration, which a second one does not change', () => {
    expect(Hunt.safeParse(older).success).to.equal(false);
    const hunt = StoredHunt.parse(older);
    expect(Hunt.parse(hunt)).to.deep.equal(hunt);
    expect(StoredHunt.parse(hunt)).to.deep.equal(hunt);
  });

  it('says that the hash of its cluster and the version of its records are not known', () => {
    const { cluster, suspects, runs } = StoredHunt.parse(older);
    expect([cluster, suspects, runs['key']?.recordSchema]).to.deep.equal([null, [], null]);
  });

  it('gets the state of the servers from its texts', () => {
    const { tries, runs } = StoredHunt.parse(older);
    const servers = { words: 'down | standby, no disk', situations: ['old-data'], diskless: ['standby'] };
    expect(tries[0]?.servers).to.deep.equal(servers);
    expect(runs['key']?.moments[0]?.servers).to.deep.equal(servers);
  });

  it('gets the id of a known cause, and of no other', () => {
    const [finding] = StoredHunt.parse(older).findings;
    expect([finding?.harm.causeId, finding?.remedy?.harm?.causeId]).to.deep.equal(['both-active', undefined]);
  });
});
