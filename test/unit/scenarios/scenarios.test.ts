import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'chai';
import type { FaultTargets } from '../../../lab/stack/fault-targets.ts';
import { stacks } from '../../../lab/cli/registry/stacks.ts';
import { scenarios as allScenarios } from '../../../lab/cli/registry/scenarios.ts';
import { scenariosByFault } from '../../../lab/cli/registry/scenarios-by-fault.ts';
import { InfrastructureError } from '../../../lab/util/errors.ts';
import { resolveSettings } from '../../../lab/stack/settings.ts';
import { failureOf } from '../../fakes/failure.ts';
import { fakeStack } from '../../fakes/stack.ts';
import { fakeTargets, fakeStage } from '../../fakes/stage.ts';
import type { Scenario, Stage } from '../../../lab/scenario.ts';

/** test/unit/own-vagrant/ has the scenario that is only for Vagrant projects. */
const scenarios = allScenarios.filter(({ name }) => name !== 'second-failure');
const usual = { settings: {} } as const;

/** The fake cluster runs heartbeat, which has no maintenance mode, and has one system on both servers. */
const otherTargets: Record<string, Partial<FaultTargets>> = {
  maintenance: { clusterService: 'pacemaker' },
  'mixed-versions': { midUpgrade: { older: 'nfs01', newer: 'nfs02' } },
};
const targetsFor = ({ name }: Scenario): FaultTargets => ({ ...fakeTargets, ...otherTargets[name] });

const stageFor = (scenario: Scenario, overrides: Partial<Stage> = {}) =>
  fakeStage({ faultTargets: () => targetsFor(scenario), ...overrides });

for (const scenario of scenarios)
  describe(`every scenario: ${scenario.name}`, () => {
    it('asks a question in one line', () => {
      expect(scenario.question).to.match(/^[A-Z][^\n]{20,110}\?$/);
      expect(scenario.title).to.match(/^[A-Z][^\n]{20,130}$/);
    });

    it('watches first, and heals what it broke, each fault once, the last one first unless that is its question', async () => {
      const standing: unknown[] = [];
      let broken = 0;
      const { stage, calls } = stageFor(scenario, {
        inject: (fault) => {
          broken += 1;
          standing.push(fault);
          return Promise.resolve({ elapsedMs: 0 });
        },
        heal: (fault) => {
          const isInOrder = scenario.name !== 'fence-device-fails';
          expect(isInOrder ? standing.pop() : standing.shift()).to.equal(fault);
          return Promise.resolve();
        },
      });
      await scenario.run(stage);
      expect(calls[0]).to.equal('baseline 3000');
      expect(standing).to.deep.equal([]);
      const asksForProof = scenario.checks.some(({ name }) => name === 'faults-proven');
      expect(asksForProof).to.equal(broken > 0);
    });

    it('measures in windows, waits for the replicas, and says where the service should be at the end', async () => {
      const { stage, calls } = stageFor(scenario);
      await scenario.run(stage);
      expect(calls.filter((each) => each.startsWith('window')).length).to.be.greaterThan(0);
      expect(calls).to.include('redundant');
      expect(calls.some((each) => /^(serviceOn|settled)/.test(each))).to.equal(true);
    });

    it('heals inside of a window: what the way back costs the clients is measured, too', async () => {
      const { stage, calls } = stageFor(scenario);
      await scenario.run(stage);
      const outside = calls.reduce<{ open: boolean; heals: string[] }>(
        ({ open, heals }, each) => ({
          open: each.startsWith('window') || (open && each !== 'end of window'),
          heals: !open && each.startsWith('heal') ? [...heals, each] : heals,
        }),
        { open: false, heals: [] },
      );
      expect(outside.heals).to.deep.equal([]);
    });

    it('asks nothing more of a cluster whose fault was not proven, or that did not obey', async () => {
      const { stage, calls } = stageFor(scenario, {
        inject: () => Promise.reject(new InfrastructureError('it did not bite')),
        runCommand: () => Promise.reject(new InfrastructureError('it did not obey')),
      });
      expect((await failureOf(scenario.run(stage))).message).to.match(/^it did not/);
      expect(calls.at(-1)).to.match(/^window/);
    });

    it('needs what its faults need', async () => {
      const needed = new Set<string>();
      const { stage } = stageFor(scenario, {
        inject: ({ needs }) => {
          for (const need of needs) needed.add(need);
          return Promise.resolve({ elapsedMs: 0 });
        },
      });
      await scenario.run(stage);
      expect(new Set(scenario.needs)).to.deep.equal(needed);
    });
  });

describe('scenarios that make no sense', () => {
  /** Why each is refused on a cluster with this anatomy, by name. */
  const refused = (targets: Partial<FaultTargets>): Record<string, string> => {
    const daemons = fakeTargets.daemons.slice(0, 2);
    const stack = fakeStack({ faultTargets: () => ({ ...fakeTargets, daemons, ...targets }) });
    return Object.fromEntries(
      scenarios.flatMap((scenario) => {
        const reason = scenario.unsuited?.({ stack, ...usual });
        return reason === undefined ? [] : [[scenario.name, reason]];
      }),
    );
  };
  const elsewhere = [
    ...['kill-corosync', 'hang-corosync', 'kill-pacemakerd', 'kill-apache', 'kill-tgtd'],
    ...['minority-cut', 'quorum-device-loss', 'one-link-cut', 'fence-device-fails', 'maintenance'],
    ...['disk-hang', 'mixed-versions'],
  ];

  it('are those that need what the stack does not have', () => {
    expect(refused({})).to.have.all.keys(...elsewhere, 'fencing-race');
    expect(refused({})['kill-tgtd']).to.equal('fake-stack does not run tgtd');
  });

  it('are a split brain where a lost server is fenced', () => {
    const reasons = refused({ fences: true });
    expect(reasons).to.have.all.keys(...elsewhere, 'split-brain');
    expect(reasons['split-brain']).to.include('powered off before the other one takes over');
  });

  it('are not a disk that hangs for good where Pacemaker can fence its server', () => {
    expect(refused({ clusterService: 'pacemaker' })['disk-hang']).to.include('only Pacemaker with fencing');
    expect(refused({ clusterService: 'pacemaker', fences: true })).to.not.have.property('disk-hang');
  });

  it('are a split brain where a serial line joins the servers', () => {
    const networks = { ...fakeTargets.networks, serialLine: true };
    expect(refused({ networks })).to.have.all.keys(...elsewhere, 'split-brain', 'fencing-race');
  });

  it('are those about replicas where the disk is shared', () => {
    const reasons = refused({ sharedDisk: 'storage' });
    expect(Object.keys(reasons).filter((name) => reasons[name]?.includes('shared disk'))).to.have.members([
      ...['replication-cut', 'slow-replication', 'lossy-replication', 'resync-under-load', 'split-brain'],
      ...['disk-error', 'disk-stall', 'disk-hang', 'stale-standby', 'both-disks-fail'],
      ...['standby-disk-stall', 'slow-disk', 'large-frames'],
    ]);
  });

  it('are the same, and a busy mount, where there is no disk', () => {
    const reasons = refused({ replication: { ...fakeTargets.replication, backingDisk: '', mountPoint: '' } });
    expect(reasons).to.have.all.keys(...Object.keys(refused({ sharedDisk: 'storage' })), 'busy-mount');
  });

  it('include a resync under load where DRBD has no file system to write to', () => {
    const reasons = refused({ replication: { ...fakeTargets.replication, mountPoint: '' } });
    expect(reasons['resync-under-load']).to.equal('its servers mount no file system');
  });

  it('are not those about quorum where there is a quorum device', () => {
    expect(refused({ quorumDevice: 'quorum' })).to.not.have.any.keys('minority-cut', 'quorum-device-loss');
  });

  it('are none of those that every stack can have', () => {
    for (const stack of stacks) {
      const settings = resolveSettings(stack, {});
      const names = scenarios
        .filter((each) => each.unsuited?.({ stack, settings }) !== undefined)
        .map(({ name }) => name);
      const fenced = stack.faultTargets(settings).fences;
      const expected = fenced
        ? /^(?:(?:kill|hang|minority|mixed|quorum|sbd|one-link)-|split-brain$)/
        : /^(?:(?:kill|hang|minority|mixed|quorum|sbd|one-link|fence)-|fencing-race$|disk-hang$|maintenance$)/;
      for (const name of names) expect(name, stack.name).to.match(expected);
    }
  });
});

describe('the steps of every scenario', () => {
  it('are those of the golden file (LAB_UPDATE_GOLDEN=1 writes it)', async () => {
    const steps = await Promise.all(
      scenarios.map(async (scenario) => {
        const { stage, calls } = stageFor(scenario);
        await scenario.run(stage);
        return `${scenario.name}\n${calls.map((call) => `  ${call}\n`).join('')}`;
      }),
    );
    const file = new URL('../../golden/scenarios.txt', import.meta.url);
    if (process.env['LAB_UPDATE_GOLDEN'] === '1') writeFileSync(file, steps.join('\n'));
    expect(steps.join('\n')).to.equal(readFileSync(file, 'utf8'));
  });

  it('inject the faults for which they are suggested', async () => {
    const injecting = new Map<string, Set<string>>();
    for (const scenario of scenarios) {
      const { stage, calls } = stageFor(scenario);
      await scenario.run(stage);
      for (const [verb, fault = ''] of calls.map((call) => call.split(' ')))
        if (verb === 'inject') injecting.getOrInsert(fault, new Set()).add(scenario.name);
    }
    for (const { name } of allScenarios) injecting.delete(name);
    const suggested = [...scenariosByFault].map(([fault, names]) => [fault, new Set(names)] as const);
    expect(new Map(suggested)).to.deep.equal(injecting);
  });

  for (const name of ['standby-loss', 'standby-disk-stall', 'large-frames'])
    for (const [how, fences, waitsForFencing, outageMs] of [
      ['without fencing', false, undefined, 10_500],
      ['with fencing', true, undefined, 60_000],
      ['with fencing that DRBD does not wait for', true, false, 10_500],
      ['with a fence-peer handler alone', false, true, 60_000],
    ] as const)
      it(`allow ${outageMs} ms in ${name} if detection takes a minute, ${how}`, async () => {
        const replication = { ...fakeTargets.replication, waitsForFencing };
        const { stage, calls } = fakeStage({
          detectionMs: 60_000,
          faultTargets: () => ({ ...fakeTargets, fences, fenceLevels: () => [], replication }),
        });
        await scenarios.find((each) => each.name === name)?.run(stage);
        expect(calls.find((each) => each.startsWith('window'))).to.include(`outageMs=${outageMs}`);
      });

  it('give the peer power in degraded-boot as soon as a fenced cluster rests without the service', async () => {
    const { stage, calls } = fakeStage({
      faultTargets: () => ({ ...fakeTargets, fences: true }),
      state: () => ({ servers: {} }),
    });
    await scenarios.find(({ name }) => name === 'degraded-boot')?.run(stage);
    expect(calls[calls.indexOf('rest') + 1]).to.match(/^heal power-off/);
    expect(calls.filter((each) => each.startsWith('heal'))).to.have.length(2);
  });

  it('include a wait of split-brain for replicas that refuse each other, not for replicas that reconnect', async () => {
    const looks: RegExp[] = [];
    const { stage } = fakeStage({
      see: ({ prints }) => {
        looks.push(prints);
        return Promise.resolve('');
      },
    });
    await scenarios.find((each) => each.name === 'split-brain')?.run(stage);
    const [prints] = looks;
    const line = (cs: string): string => ` 0: cs:${cs} ro:Primary/Unknown ds:UpToDate/DUnknown C r-----\n`;
    expect(prints?.test(line('StandAlone'))).to.equal(true);
    for (const other of ['Connected', 'WFConnection', 'SyncTarget'])
      expect(prints?.test(line(other))).to.equal(false);
  });
});
