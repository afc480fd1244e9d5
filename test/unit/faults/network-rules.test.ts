import { expect } from 'chai';
import { TimeoutError } from '../../../lab/util/errors.ts';
import type { Fault, FaultContext } from '../../../lab/fault.ts';
import { partition } from '../../../lab/faults/partition.ts';
import { delayed, lossy, throttled } from '../../../lab/faults/slow-link.ts';
import type { ActiveRule, NetworkRule } from '../../../lab/machines/fabric/network.ts';
import { watchCluster } from '../../../lab/run/observe/cluster-watch.ts';
import { startJournal } from '../../../lab/run/observe/journal.ts';
import { stageFaults } from '../../../lab/run/stage/stage-faults.ts';
import { stageLog } from '../../../lab/run/stage/stage-log.ts';
import { silent } from '../../../lab/util/progress.ts';
import { pause } from '../../../lab/util/time/wait.ts';
import { failureOf } from '../../fakes/failure.ts';
import { fakeLab, fakeTopology } from '../../fakes/lab.ts';

const never = new AbortController().signal;
const quick = { ttlMs: 5000, provenWithinMs: 60 };

/** A network that keeps rules; each frame that it is told of hits those that name its ends. */
function rig(): {
  context: FaultContext;
  rules: ActiveRule[];
  added: NetworkRule[];
  hit: (i: number) => void;
} {
  const nodes = fakeTopology.nodes.map((node) =>
    node.role === 'server' ? { ...node, nics: [...node.nics, { name: 'eth2', network: 'cross' }] } : node,
  );
  const lab = { ...fakeLab().lab, topology: { ...fakeTopology, nodes } };
  const rules: ActiveRule[] = [];
  const added: NetworkRule[] = [];
  lab.network.addRule = (rule) => {
    added.push(rule);
    rules.push({ ...rule, id: `r${added.length}`, expiresInMs: rule.ttlMs, hits: 0 });
    return Promise.resolve(`r${added.length}`);
  };
  lab.network.removeRule = (id) => {
    const at = rules.findIndex((rule) => rule.id === id);
    if (at >= 0) rules.splice(at, 1);
    return Promise.resolve(at >= 0);
  };
  lab.network.rules = () => Promise.resolve(rules);
  const hit = (i: number): void => {
    const rule = rules[i];
    if (rule !== undefined) rule.hits += 3;
  };
  return {
    context: { lab, node: 'nfs01', consoleFromByte: 0, signal: never, tell: () => undefined },
    rules,
    added,
    hit,
  };
}

describe('faults that are rules on frames', () => {
  const peers = { networks: ['lan'], peer: 'nfs02' };
  const effects: [string, Fault, NetworkRule['effect']][] = [
    ['partition', partition(peers, quick), { kind: 'drop' }],
    [
      'delay',
      delayed(peers, { delayMs: 50, jitterMs: 5 }, quick),
      { kind: 'delay', delayMs: 50, jitterMs: 5 },
    ],
    ['loss', lossy(peers, 0.3, quick), { kind: 'loss', probability: 0.3 }],
    ['rate', throttled(peers, 4000, quick), { kind: 'rate', bytesPerSecond: 4000, queueBytes: 1514 }],
  ];
  for (const [name, fault, effect] of effects)
    it(`${name}: one rule for each direction, which ends by itself`, async () => {
      const { context, added } = rig();
      await fault.inject(context);
      expect(fault.name).to.equal(name);
      expect(added).to.deep.equal([
        { network: 'lan', from: 'nfs01', to: 'nfs02', effect, ttlMs: 5000 },
        { network: 'lan', to: 'nfs01', from: 'nfs02', effect, ttlMs: 5000 },
      ]);
      expect(fault.ttlMs).to.equal(5000);
      await fault.heal(context);
    });

  it('date a partition from when its rules are switched on, with the time that this takes', async () => {
    const { context, hit } = rig();
    const { lab } = context;
    const journal = startJournal();
    const moments = { preparedMs: Infinity, onMs: Infinity };
    lab.network.prepareRules = async (rules) => {
      await pause(30);
      moments.preparedMs = journal.nowMs();
      const switchOn = async (): Promise<void> => {
        await pause(20);
        for (const [n, rule] of rules.entries())
          await lab.network.addRule(rule).then(() => {
            hit(n);
          });
        moments.onMs = journal.nowMs();
      };
      return { ids: [], switchOn };
    };
    const observers = { leave: () => undefined, rejoin: () => Promise.resolve() };
    const faults = stageFaults(
      { lab, journal, observers, writers: [], signal: never },
      watchCluster(journal, ['nfs01', 'nfs02'], undefined),
      stageLog(journal, silent, never),
    );
    await faults.inject(partition(peers, quick), 'nfs01');
    const { atMs = NaN, uncertaintyMs = NaN } =
      journal.events.find(({ kind }) => kind === 'fault-injected') ?? {};
    expect(faults.results[0]?.injectedMs).to.be.within(moments.preparedMs, moments.onMs);
    expect(moments.onMs).to.be.within(atMs, atMs + uncertaintyMs);
  });

  it('are proven by guests that have switched them on, even if these are too busy to list them', async () => {
    const { context } = rig();
    context.lab.network.prepareRules = () => Promise.resolve({ ids: [], switchOn: () => Promise.resolve() });
    const fault = partition(peers, quick);
    await fault.inject(context);
    expect((await fault.proven(context)).proof).to.deep.equal([
      'the guests confirmed that all 2 rules were switched on',
    ]);
  });

  it('go one way where that is asked, on every network that is named, between all where no peer is', async () => {
    const { context, added } = rig();
    await partition({ networks: ['lan', 'cross'], direction: 'in' }).inject(context);
    expect(added.map(({ network, from, to }) => [network, from, to])).to.deep.equal([
      ['lan', undefined, 'nfs01'],
      ['cross', undefined, 'nfs01'],
    ]);
    added.length = 0;
    await partition({ ...peers, direction: 'out' }).inject(context);
    expect(added.map(({ from, to }) => [from, to])).to.deep.equal([['nfs01', 'nfs02']]);
  });

  it('cut a peer off only on the networks that it is on', async () => {
    const { context, added } = rig();
    await partition({ networks: ['lan', 'cross'], peer: ['sv01', 'nfs02'], direction: 'out' }).inject(
      context,
    );
    expect(added.map(({ network, to }) => `${network} ${to}`)).to.have.members([
      'lan sv01',
      'lan nfs02',
      'cross nfs02',
    ]);
  });

  it('are proven when every rule met a frame, and say how many', async () => {
    const { context, hit } = rig();
    const fault = partition(peers, quick);
    await fault.inject(context);
    hit(0);
    hit(1);
    expect((await fault.proven(context)).proof).to.deep.equal([
      'the fabric dropped 3 frames from nfs01 to nfs02 on lan',
      'the fabric dropped 3 frames from nfs02 to nfs01 on lan',
    ]);
  });

  it('are not proven without rules, or by rules of others', async () => {
    const { context, hit } = rig();
    const fault = partition(peers, quick);
    const refused = async (): Promise<string> => {
      const error = await failureOf(fault.proven(context));
      expect(error).to.be.instanceOf(TimeoutError);
      return error.message;
    };
    expect(await refused()).to.include('0 of 2 rules are active');
    await lossy(peers, 0.5).inject(context);
    hit(0);
    hit(1);
    expect(await refused()).to.include('0 of 2 rules are active');
  });

  for (const [name, fault] of effects)
    it(`${name}: is proven on an idle link, and says so`, async () => {
      const { context, hit } = rig();
      await fault.inject(context);
      hit(1);
      const { proof } = await fault.proven(context);
      expect(proof[0]).to.match(/^no frame from nfs01 to nfs02 on lan was \w+ yet; the rule is active$/);
      expect(proof[1]).to.match(/^the fabric \w+ 3 frames from nfs02 to nfs01 on lan$/);
      await fault.heal(context);
    });

  it('are not proven when one of them is no longer in force', async () => {
    const { context, hit, rules } = rig();
    const fault = partition({ networks: ['lan', 'cross'], peer: 'nfs02' }, quick);
    await fault.inject(context);
    hit(2);
    hit(3);
    rules.shift();
    expect((await failureOf(fault.proven(context))).message).to.include('3 of 4 rules are active');
  });

  it('heal by taking away their own rules alone, also twice and after half an injection', async () => {
    const { context, rules } = rig();
    await context.lab.network.addRule({ network: 'lan', effect: { kind: 'drop' }, ttlMs: 1 });
    const fault = partition(peers, quick);
    let count = 0;
    const addRule = context.lab.network.addRule.bind(context.lab.network);
    context.lab.network.addRule = async (rule) => {
      if (count++ === 1) throw new Error('the fabric is gone');
      return await addRule(rule);
    };
    expect((await failureOf(fault.inject(context))).message).to.equal('the fabric is gone');
    expect(rules).to.have.length(2);
    await fault.heal(context);
    await fault.heal(context);
    await fault.healed(context);
    expect(rules.map((rule) => rule.id)).to.deep.equal(['r1']);
  });
});
