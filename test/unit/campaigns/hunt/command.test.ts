import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { readStepsFile, stepsFileText } from '../../../../lab/campaigns/hunt/steps-file.ts';
import { findingsIn } from '../../../../lab/campaigns/hunt/findings.ts';
import { scenarioOf } from '../../../../lab/campaigns/hunt/scenario.ts';
import { addMissingServers } from '../../../../lab/store/migrations/older-hunt.ts';
import type { Step } from '../../../../lab/results/hunts/hunt-steps.ts';
import type { Hunt } from '../../../../lab/results/hunts/hunt.ts';
import { initialState, type ServerState } from '../../../../lab/results/state/cluster-state.ts';
import {
  CommandError,
  NotRecoveredError,
  InfrastructureError,
  messageOf,
} from '../../../../lab/util/errors.ts';
import { fakeTargets, fakeStage } from '../../../fakes/stage.ts';
import { inFolder, runLab } from '../../cli/run-lab.ts';
import { simulated } from './simulated-cluster.ts';
import { ownExports } from '../../../../lab/cli/load/own-file.ts';
import { isPath } from '../../../../lab/cli/load/is-path.ts';
import { scenarios } from '../../../../lab/cli/registry/scenarios.ts';

const steps: Step[] = [
  { do: 'port-cut', on: 'standby' },
  { wait: 5, do: 'power-off', on: 'active' },
];

describe('a scenario in YAML', () => {
  it('takes its steps, lets the cluster come to rest, and switches servers on before it heals the rest', () =>
    inFolder(async (cwd) => {
      writeFileSync(join(cwd, 'stale.yaml'), stepsFileText(steps));
      const scenario = await readStepsFile(join(cwd, 'stale.yaml'), scenarios);
      expect(scenario).to.include({
        name: 'stale',
        title: 'replication is cut on the second server; 5 s later, the first server loses power',
      });
      const { stage, calls } = fakeStage();
      await scenario.run(stage);
      expect(calls.filter((each) => /^(?:inject|observe|rest|heal)/.test(each))).to.deep.equal([
        'inject port-cut nfs01',
        'observe 5000',
        'inject power-off nfs02',
        'rest',
        'heal power-off nfs02',
        'heal port-cut nfs01',
      ]);
    }));

  it('has the name of its folder if it is called scenario.yaml, unless that name is taken', () =>
    inFolder(async (cwd) => {
      for (const [folder, name] of [
        ['One Returns', 'one-returns'],
        ['hard-halt', 'scenario'],
      ] as const) {
        mkdirSync(join(cwd, folder));
        writeFileSync(join(cwd, folder, 'scenario.yaml'), stepsFileText(steps));
        expect(await readStepsFile(join(cwd, folder, 'scenario.yaml'), scenarios)).to.include({ name });
      }
    }));

  it('is loaded whatever the case of its ending', () =>
    inFolder(async (cwd) => {
      writeFileSync(join(cwd, 'steps.YAML'), stepsFileText(steps));
      expect(isPath('steps.YAML')).to.equal(true);
      expect((await ownExports(join(cwd, 'steps.YAML')))['scenario']).to.include({ name: 'steps' });
    }));

  it('gives a command as it is to the machine that it names', async () => {
    const orders: unknown[] = [];
    const { stage } = fakeStage({ runCommand: (order) => Promise.resolve(void orders.push(order)) });
    const command = `echo "$(hostname)" 'a b'`;
    await scenarioOf({ name: 'a', steps: [{ do: 'run', on: 'sv01', command, mayFail: true }] }).run(stage);
    expect(orders[0]).to.include({ node: 'sv01', command, mayFail: true });
  });

  for (const [step, said] of [
    ['{ do: run, on: active }', 'line 1: run takes a command'],
    ['{ do: halt, on: active, command: ls }', 'line 1: only run takes command'],
    ['{ do: run, on: nfs03, command: ls }', "unknown machine 'nfs03'"],
    ['{ do: halt, on: sv01 }', 'sv01 is not a server'],
    ['{ do: slow-disk, on: nfs01, with: { path: / } }', 'only on the disks of /data'],
    ['{ do: disk-full, on: nfs01, with: { path: var } }', 'must begin with /'],
  ] as const)
    it(`refuses ${step} before a machine starts`, () =>
      inFolder(async (cwd) => {
        writeFileSync(join(cwd, 'a.yaml'), `steps: [${step}]`);
        const { code, stderr } = await runLab(cwd, ['scenario', './a.yaml', '--stack', 'heartbeat-sarge']);
        expect([code, stderr.includes(said)], stderr).to.deep.equal([64, true]);
      }));

  it('holds the manager back through the reset of a slow start', async () => {
    const { stage, calls } = fakeStage();
    await scenarioOf({ name: 'a', steps: [{ do: 'slow-start', on: 'standby' }] }).run(stage);
    expect(calls.filter((each) => /^(?:inject|rest|heal)/.test(each))).to.deep.equal([
      'inject slow-start nfs01',
      'inject reset nfs01',
      'heal reset nfs01',
      'rest',
      'heal slow-start nfs01',
    ]);
  });

  it('clears the failures of a server whose disk it has repaired, and no others', async () => {
    const clearFailures = (node: string) => ({ node, title: '', command: 'clear' });
    const state = initialState(['nfs01', 'nfs02']);
    for (const server of Object.values(state.servers)) server.failed = true;
    const { stage, calls } = fakeStage({
      faultTargets: () => ({ ...fakeTargets, clearFailures }),
      state: () => state,
    });
    await scenarioOf({
      name: 'a',
      steps: [
        { do: 'disk-error', on: 'active' },
        { do: 'port-cut', on: 'standby' },
      ],
    }).run(stage);
    expect(calls.filter((each) => /^(?:heal|order)/.test(each))).to.deep.equal([
      'heal disk-error nfs02',
      'heal port-cut nfs01',
      'order nfs02 clear',
    ]);
  });

  it('goes on if the cluster takes a server down during a step, and breaks on any other error', async () => {
    const endWith = (change: Partial<ServerState>) => {
      const state = initialState(['nfs02']);
      Object.assign(state.servers['nfs02'] ?? {}, change);
      const { stage } = fakeStage({
        inject: () => Promise.reject(new InfrastructureError('connection lost')),
        until: (awaited) =>
          'state' in awaited && awaited.state(state)
            ? Promise.resolve(state)
            : Promise.reject(new NotRecoveredError('no')),
      });
      return scenarioOf({ name: 'a', steps: [{ do: 'disk-error', on: 'active' }] })
        .run(stage)
        .then(() => 'repaired', messageOf);
    };
    expect(await endWith({ power: 'booting' })).to.equal('repaired');
    expect(await endWith({ power: 'up' })).to.equal('connection lost');
    expect(await endWith({ power: 'down', downBy: 'power-off' })).to.equal('connection lost');
  });

  it('moves the service back if the cluster prefers the first server, and has no ban to lift', async () => {
    const { standby, takeover } = fakeTargets.moves;
    const ordersIf = async (failsBack: boolean) => {
      const { stage, calls } = fakeStage({
        failsBack,
        faultTargets: () => ({ ...fakeTargets, moves: { standby, takeover } }),
        settled: () => Promise.resolve('nfs01'),
      });
      await scenarioOf({ name: 'a', steps: [{ do: 'move', on: 'active' }] }).run(stage);
      return calls.filter((each) => each.startsWith('order')).slice(1);
    };
    expect(await ordersIf(true)).to.deep.equal([`order nfs02 ${takeover('nfs02', 'nfs01').command}`]);
    expect(await ordersIf(false)).to.deep.equal([]);
  });

  it('gives a manager that has just started ten tries to take a command', async () => {
    const state = initialState(['nfs02']);
    for (const server of Object.values(state.servers)) server.failed = true;
    const endAfter = (refusals: number) => {
      const { stage } = fakeStage({
        faultTargets: () => ({ ...fakeTargets, clearFailures: fakeTargets.revive }),
        state: () => state,
        runCommand: () =>
          refusals-- > 0 ? Promise.reject(new CommandError('nfs02', 'clear', 102, '')) : Promise.resolve(),
      });
      return scenarioOf({ name: 'a', steps: [{ do: 'disk-error', on: 'active' }] })
        .run(stage)
        .then(() => 'repaired', messageOf);
    };
    expect([await endAfter(9), await endAfter(10)]).to.deep.equal([
      'repaired',
      'nfs02: "clear" ended with status 102',
    ]);
  });

  describe('with several moves', () => {
    const forget = (node: string) => ({ node, title: '', command: 'forget' });
    const parts = {
      faultTargets: () => ({ ...fakeTargets, moves: { ...fakeTargets.moves, forget } }),
      state: () => initialState(['nfs01', 'nfs02']),
    };
    const ordersOf = async (...targets: string[]) => {
      const { stage, calls } = fakeStage(parts);
      await scenarioOf({ name: 'a', steps: targets.map((on) => ({ do: 'move', on })) }).run(stage);
      return calls.filter((each) => each.startsWith('order')).map((each) => each.replace('order ', ''));
    };

    it('lifts the first ban before it moves the service back', async () => {
      expect(await ordersOf('active', 'standby')).to.deep.equal([
        'nfs02 standby',
        'nfs02 forget',
        'nfs01 standby',
        'nfs01 forget',
      ]);
    });

    it('keeps the bans that one step has asked for', async () => {
      expect((await ordersOf('both')).slice(0, 2)).to.deep.equal(['nfs02 standby', 'nfs01 standby']);
    });

    it('counts a ban that cannot be lifted as a failure of the cluster', async () => {
      const { stage } = fakeStage({
        ...parts,
        runCommand: ({ node, command }) =>
          command === 'forget' ? Promise.reject(new CommandError(node, command, 102, '')) : Promise.resolve(),
      });
      const scenario = scenarioOf({ name: 'a', steps: [{ do: 'move', on: 'active' }] });
      expect(await scenario.run(stage).catch((error: unknown) => error)).to.be.instanceOf(NotRecoveredError);
    });
  });

  it('takes a move back before it concludes that nothing takes over', async () => {
    const forget = (node: string) => ({ node, title: '', command: 'forget' });
    const { stage, calls } = fakeStage({
      faultTargets: () => ({ ...fakeTargets, moves: { ...fakeTargets.moves, forget } }),
      state: () => initialState(['nfs01', 'nfs02']),
      clientsWrite: (): Promise<void> =>
        calls.includes('order nfs02 forget')
          ? Promise.resolve()
          : Promise.reject(new NotRecoveredError('blocked')),
    });
    await scenarioOf({
      name: 'a',
      steps: [
        { do: 'move', on: 'active' },
        // The state has no faults, as after a boot that has ended this one.
        { do: 'kill-daemon', on: 'active' },
        { do: 'power-off', on: 'standby' },
      ],
    }).run(stage);
    expect(calls.filter((each) => /^(?:order|end)/.test(each))).to.deep.equal([
      'order nfs02 standby',
      'order nfs02 forget',
      'end of window',
      'end of window',
    ]);
  });

  for (const [step, message] of [
    ['{ do: power-of, on: active }', /line 2: unknown action 'power-of'[^]*power-off/],
    ['{ do: halt, on: actve }', /unknown machine 'actve'/],
    ['{ do: halt, on: active, wiat: 1 }', /line 2: unknown key[^]*wait/],
    ['{ do: delay, on: active, with: { ms: soon } }', /delay: .*must be a number/],
  ] as const)
    it(`is refused with ${step}`, () =>
      inFolder(async (cwd) => {
        writeFileSync(join(cwd, 'a.yaml'), `steps:\n  - ${step}\n`);
        const { code, stderr } = await runLab(cwd, [
          'scenario',
          'a.yaml',
          '--check',
          '--stack',
          'heartbeat-sarge',
        ]);
        expect(stderr).to.match(message);
        expect(code).to.equal(64);
      }));
});

describe('lab hunt --merge', () => {
  async function merge(cwd: string, ...shards: Partial<Hunt>[]) {
    const folders = shards.map((changes, n) => {
      const tries = changes.tries ?? [
        addMissingServers({ steps: steps.slice(0, 1), state: 'active | standby', outcome: simulated([]) }),
      ];
      const hunt = {
        schema: 1,
        stack: 'a',
        name: 'a',
        set: [],
        seed: 1,
        actions: ['port-cut', 'freeze'],
        lag: 4,
        shard: { index: n + 1, of: 2 },
        limit: {},
        seconds: 60,
        isComplete: true,
        runs: {},
      };
      mkdirSync(join(cwd, `${n}`));
      writeFileSync(
        join(cwd, `${n}`, 'hunt.json'),
        JSON.stringify({ ...hunt, tries, findings: findingsIn(tries), ...changes }),
      );
      return `${n}`;
    });
    return await runLab(cwd, ['hunt', '--merge', ...folders]);
  }

  it('reports a cause once, with its file, a page and JUnit', () =>
    inFolder(async (cwd) => {
      const tries = [
        addMissingServers({ steps, state: 'active | standby, old data', outcome: simulated(steps) }),
      ];
      const { code, stdout } = await merge(cwd, { tries }, { tries });
      expect(stdout)
        .to.include('1. Acknowledged writes are lost: a standby with old data took over')
        .and.include('Seen in 2 tries');
      const read = (name: string) =>
        readFileSync(join(cwd, /Report: (.*)\//.exec(stdout)?.[1] ?? '', name), 'utf8');
      expect(read('finding-1.yaml')).to.include('{ wait: 5, do: power-off, on: active }');
      expect(read('report.html')).to.include('<li>5\u00a0s later, the first server loses power</li>');
      expect(read('junit.xml')).to.include('<failure type="lost-writes"');
      expect(code).to.equal(1);
    }));

  it('passes without a finding, and says what was never tried', () =>
    inFolder(async (cwd) => {
      const { code, stdout } = await merge(cwd, {}, {});
      expect(stdout)
        .to.include('No finding.')
        .and.include('Never tried: freeze. No step was tried during a takeover');
      expect(code).to.equal(0);
    }));

  it('names a try whose failed writes are no finding', () =>
    inFolder(async (cwd) => {
      const tries = [
        addMissingServers({ steps, state: '', outcome: { ...simulated([]), excused: 'sv01 got EIO' } }),
      ];
      const { code, stdout } = await merge(cwd, {}, { tries });
      expect(stdout).to.include('Writes failed or a lock was lost in try 2.');
      expect(readFileSync(join(cwd, /Report: (.*)/.exec(stdout)?.[1] ?? ''), 'utf8')).to.include(
        'no finding, but sv01 got EIO',
      );
      expect(code).to.equal(0);
    }));

  const broken = [addMissingServers({ steps, state: '', outcome: { ...simulated([]), doubt: 'no room' } })];
  for (const [what, shards, expected] of [
    ['a shard is missing', [{}], 2],
    ['a try could not be judged', [{}, { tries: broken }], 2],
    ['the files of the cluster differ', [{ cluster: 'a' }, { cluster: 'b' }], 64],
    ['only one shard had a limit for stalls', [{ maxStall: '30' }, {}], 64],
    ['the seeds differ', [{}, { seed: 2 }], 64],
  ] as const)
    it(`exits with ${expected} if ${what}`, () =>
      inFolder(async (cwd) => {
        expect((await merge(cwd, ...shards)).code).to.equal(expected);
      }));
});
