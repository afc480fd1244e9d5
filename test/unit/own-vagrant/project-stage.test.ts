import { expect } from 'chai';
import { scenarios } from '../../../lab/cli/registry/scenarios.ts';
import type { Fault } from '../../../lab/fault.ts';
import { rolesOf } from '../../../lab/own-vagrant/run/cast.ts';
import { nextIntact, openProjectStage, type StageParts } from '../../../lab/own-vagrant/run/project-stage.ts';
import { startJournal } from '../../../lab/run/observe/journal.ts';
import { isPortable, type BasicStage } from '../../../lab/scenario.ts';
import { NotRecoveredError } from '../../../lab/util/errors.ts';
import { failureOf } from '../../fakes/failure.ts';
import { fakeLab } from '../../fakes/lab.ts';
import { heardProgress } from '../../fakes/stack.ts';
import { toldFault } from '../run/stage/stage-rig.ts';

/** Plays a scenario on a project without clients, whose faults do nothing. Returns what was done, in order. */
function play(name: string, { healthy, status = 0 }: { healthy?: string; status?: number } = {}) {
  const steps: string[] = [];
  const { lab } = fakeLab((node, _command, { input }) => {
    if (input === healthy && node === 'nfs01') steps.push('healthy?');
    return { status };
  });
  const timers = ['watch', 'wait', 'resync', 'detection'].map((timer) => [`${timer}.seconds`, 0.01] as const);
  const running = {
    journal: startJournal(),
    clients: [],
    writers: [],
    callers: [],
    servers: { changedMs: -Infinity },
  };
  const { stage, played } = openProjectStage({
    project: { file: 'Vagrantfile', targets: [], healthy },
    machines: [],
    lab: { ...lab, reachable: () => Promise.resolve() },
    settings: Object.fromEntries(timers),
    running,
    roles: { active: 'nfs01', standby: 'nfs02' },
    progress: heardProgress(),
    signal: AbortSignal.timeout(10_000),
  } as unknown as StageParts);
  const harmless = new Map<Fault, Fault>();
  const act = (action: 'inject' | 'heal') => (fault: Fault, node: string) => {
    steps.push(`${action} ${fault.name} ${node}`);
    return stage[action](harmless.getOrInsert(fault, toldFault(fault.name, [])), node);
  };
  const now = () => Promise.resolve();
  const quick = {
    ...stage,
    inject: act('inject'),
    heal: act('heal'),
    prepare: now,
    baseline: now,
    observe: now,
  };
  const scenario = scenarios.filter(isPortable).find((each) => each.name === name) ?? expect.fail(name);
  return { steps, played, ended: scenario.run(quick as BasicStage) };
}

describe('a scenario on a Vagrant project', () => {
  for (const { name } of scenarios.filter(isPortable))
    it(`${name} needs no model, and has a window for its faults`, async () => {
      const { ended, played } = play(name, { healthy: 'true' });
      await ended;
      expect(played.faults).to.not.eql([]);
      expect(played.windows[0]?.startMs).to.be.at.most(played.faults[0]?.injectedMs ?? -1);
    });

  it('breaks the second server only once the cluster is healthy again, and leaves it off', async () => {
    const { ended, steps } = play('second-failure', { healthy: 'true' });
    await ended;
    expect(steps).to.eql([
      'inject power-off nfs01',
      'heal power-off nfs01',
      'healthy?',
      'inject power-off nfs02',
    ]);
  });

  it('does not reboot the active server while the standby is not healthy', async () => {
    const { ended, steps } = play('rolling-reboot', { healthy: 'false', status: 1 });
    expect(await failureOf(ended)).to.be.instanceOf(NotRecoveredError);
    expect(steps.filter((step) => step.startsWith('inject'))).to.eql(['inject reboot nfs02']);
  });

  it('says that it has only waited for a resync, if there is no command healthy', async () => {
    const { ended, played } = play('rolling-reboot');
    await ended;
    expect(played.faults.map(({ node }) => node)).to.eql(['nfs02', 'nfs01']);
    expect([...played.cautions].join()).to.include('A resync may not have ended by then');
  });
});

describe('the roles in a Vagrant project', () => {
  const servers = ['db1', 'db2', 'db3'];

  it('give the named server the role that the scenario breaks', () => {
    expect(rolesOf('active', servers, { victim: 'db2' })).to.eql({
      roles: { active: 'db2', standby: 'db1' },
      broken: ['db2'],
    });
    expect(rolesOf('standby', servers, { victim: 'db1' })).to.eql({
      roles: { active: 'db2', standby: 'db1' },
      broken: ['db1'],
    });
  });

  it('follow the active server if none is named', () => {
    expect(rolesOf('standby', servers, { active: 'db1' }).broken).to.eql(['db2']);
    expect(rolesOf('all', servers, { active: 'db3' }).broken).to.eql(servers);
  });

  it('go to the next server without a fault if lab cannot tell who took over', () => {
    expect(nextIntact(servers, 'db3', ['db3'])).to.equal('db1');
  });
});
