import { existsSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { z } from 'zod';
import { HostError, InterruptedError, InfrastructureError, UsageError } from '../../../../lab/util/errors.ts';
import {
  isDirty,
  labDirectory,
  markDirty,
  readLabJson,
  readLabs,
  withLock,
  writeLabJson,
} from '../../../../lab/run/cluster/lab-folder.ts';
import type { Provider } from '../../../../lab/provider.ts';
import { down, up, attach } from '../../../../lab/run/cluster/life-cycle.ts';
import { inspectedClusterOf } from '../../../../lab/run/cluster/cluster-facts.ts';
import { descriptionOf } from '../../../../lab/run/cluster/description.ts';
import { saveHealthyInspection } from '../../../../lab/run/inspection/inspect-lab.ts';
import { bringUp } from '../../../../lab/run/cluster/up.ts';
import type { Stack } from '../../../../lab/stack.ts';
import { pause } from '../../../../lab/util/time/wait.ts';
import { run } from '../../../../provisioners/parts/guest/steps.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab, type FakeMachine } from '../../../fakes/lab.ts';
import { fakeSpec, fakeStack, heardProgress } from '../../../fakes/stack.ts';

describe('bringing a lab up', () => {
  const cleanups: (() => void)[] = [];
  afterEach(() => {
    for (const clean of cleanups.splice(0)) clean();
  });

  /** A lab that was up and healthy before. */
  async function rig(parts: { provider?: Partial<Provider>; stack?: Partial<Stack>; known?: boolean } = {}) {
    const fake = fakeLab();
    const { spec, asked, remove } = fakeSpec(fake.lab, fakeStack(parts.stack), parts.provider);
    cleanups.push(remove);
    const directory = labDirectory(spec.home, spec.name);
    const controller = new AbortController();
    const progress = heardProgress();
    await withLock(directory, 'test', async () => {
      if (parts.known === false) return;
      await writeLabJson(directory, descriptionOf(spec, 'healthy'));
      await saveHealthyInspection(directory, inspectedClusterOf(spec, fakeLab().lab), controller.signal);
    });
    return {
      fake,
      spec,
      asked,
      directory,
      controller,
      progress,
      up: (options?: Parameters<typeof bringUp>[3]) => bringUp(spec, progress, controller.signal, options),
    };
  }
  const lab = (): ReturnType<typeof fakeLab>['lab'] => fakeLab().lab;

  it('attaches when it runs undisturbed', async () => {
    const { up, asked } = await rig({ provider: { attach: () => Promise.resolve(lab()) } });
    expect((await up()).how).to.equal('attached');
    expect(asked).to.deep.equal(['attach']);
  });

  describe('with a setting that a running cluster can take over', () => {
    const settings = [
      {
        name: 'deadtime',
        description: 'd',
        defaults: { current: 10 },
        schema: z.coerce.number(),
      },
    ];
    const live: Stack['live'] = {
      accepts: (name) => name === 'deadtime',
      steps: ({ deadtime }) => [run(['nfs01'], 'Reload', [`reload ${deadtime}`])],
    };

    it('restores the frozen cluster, changes it, and notes the value', async () => {
      const restored = fakeLab().lab;
      const provider = { restore: () => Promise.resolve(restored), attach: () => Promise.resolve(lab()) };
      const { spec, asked, directory, progress, controller } = await rig({
        stack: { settings, live },
        provider,
      });
      const upWith = (deadtime: number) =>
        bringUp({ ...spec, settings: { deadtime } }, progress, controller.signal);
      expect((await upWith(4)).how).to.equal('restored');
      expect(JSON.stringify((restored.machine('nfs01') as FakeMachine).executed)).to.include('reload 4');
      expect((await readLabJson(directory))?.settings).to.deep.equal({ deadtime: 4 });
      expect((await upWith(4)).how).to.equal('attached');
      expect((await upWith(10)).how).to.equal('restored');
      expect((await readLabJson(directory))?.settings).to.deep.equal({ deadtime: 10 });
      expect(asked).to.deep.equal(['restore', 'attach', 'restore']);
    });
  });

  it('writes everything to the disks before it freezes a new lab', async () => {
    const fake = fakeLab();
    let lastCommands: unknown[] = [];
    const snapshot = () => {
      lastCommands = fake.lab.machines.map((machine) => (machine as FakeMachine).executed.at(-1)?.command);
      return Promise.resolve();
    };
    const { up } = await rig({
      known: false,
      provider: { up: () => Promise.resolve({ ...fake.lab, snapshot }) },
    });
    await up();
    expect(lastCommands).to.deep.equal(['sync', 'sync', 'sync', 'sync']);
  });

  it('restores it when it is dirty, when it must be pristine, and when it is not healthy', async () => {
    const provider = { attach: () => Promise.resolve(lab()), restore: () => Promise.resolve(lab()) };
    const dirty = await rig({ provider });
    await markDirty(dirty.directory, 'hard-halt');
    expect((await dirty.up()).how).to.equal('restored');
    expect(dirty.asked).to.deep.equal(['restore']);
    expect(isDirty(dirty.directory)).to.equal(false);

    const pristine = await rig({ provider });
    expect((await pristine.up({ pristine: true })).how).to.equal('restored');
    expect(pristine.asked).to.deep.equal(['restore']);

    let looks = 0;
    const sick = fakeLab();
    const unhealthy = await rig({
      provider: { ...provider, attach: () => Promise.resolve(sick.lab) },
      stack: { health: () => Promise.resolve([{ what: 'DRBD', ok: ++looks > 1, found: 'StandAlone' }]) },
    });
    expect((await unhealthy.up()).how).to.equal('restored');
    expect(sick.closed).to.equal(true);
    expect(unhealthy.progress.notes.join()).to.include('the check "DRBD" failed: StandAlone');
  });

  it('provisions it anew when there is no snapshot, or one that does not load', async () => {
    const none = await rig();
    expect((await none.up()).how).to.equal('provisioned');
    expect(none.asked).to.deep.equal(['attach', 'restore', 'destroy', 'up']);
    const unfit = await rig({
      provider: { restore: () => Promise.reject(new InfrastructureError('bad section')) },
    });
    expect((await unfit.up()).how).to.equal('provisioned');
    expect(unfit.progress.notes.join()).to.include('bad section');
    expect((await readLabJson(unfit.directory))?.snapshot).to.equal('healthy');
  });

  it('provisions it again if a step of the plan changed, but not for new wording or a per-run setting', async () => {
    const { spec, progress, controller } = await rig({
      known: false,
      provider: { attach: () => Promise.resolve(lab()) },
    });
    const upWith = async (command: string, title: string, settings = {}) => {
      const step = { kind: 'run' as const, title, nodes: [], commands: [command], timeoutMs: 1000 };
      const plan: Stack['plan'] = (given, secrets) => ({
        ...spec.stack.plan(given, secrets),
        settings: given,
        sections: [{ title, steps: [step] }],
      });
      const changed = {
        ...spec,
        stack: { ...spec.stack, plan },
        settings: { ...spec.settings, ...settings },
      };
      return (await bringUp(changed, progress, controller.signal)).how;
    };
    expect(await upWith('true', 'a')).to.equal('provisioned');
    expect(await upWith('true', 'b')).to.equal('attached');
    expect(await upWith('true', 'a', { load: 'files' })).to.equal('attached');
    expect(await upWith('sync', 'a')).to.equal('provisioned');
  });

  for (const [what, hashOf] of [
    ['without a hash', () => ({})],
    ['with the hash of today', (today: object) => today],
  ] as const)
    it(`provisions it again, and says so once, if its lab.json has version 1, ${what}`, async () => {
      const provider = { attach: () => Promise.resolve(lab()), restore: () => Promise.resolve(lab()) };
      const { up, asked, directory, progress, spec } = await rig({ provider });
      const description = {
        ...hashOf(descriptionOf(spec, 'healthy')),
        schema: 1,
        name: spec.name,
        stack: spec.stack.name,
        edition: 'current',
        provider: 'qemu',
        settings: { deadtime: 10 },
        createdAt: '2024-05-01T12:00:00.000Z',
        snapshot: 'healthy',
      };
      await writeFile(join(directory, 'lab.json'), JSON.stringify(description));
      expect((await up()).how).to.equal('provisioned');
      expect(asked).to.deep.equal(['destroy', 'up']);
      expect((await up()).how).to.equal('attached');
      expect(progress.notes).to.deep.equal([
        'an older version of lab built this cluster; provisioning it again',
      ]);
    });

  it('provisions it again if the inspection of the healthy cluster is damaged', async () => {
    const { up, directory, progress } = await rig({ provider: { restore: () => Promise.resolve(lab()) } });
    await writeFile(join(directory, 'inspection.json'), '');
    expect((await up({ pristine: true })).how).to.equal('provisioned');
    expect(progress.notes).to.include('its inspection.json is missing or out of date');
    expect((await up({ pristine: true })).how).to.equal('restored');
  });

  it('restores it once more when a machine dies meanwhile', async () => {
    let tries = 0;
    const restore = () =>
      ++tries === 1 ? Promise.reject(new InfrastructureError('nfs01 ended')) : Promise.resolve(lab());
    const unlucky = await rig({ provider: { restore } });
    expect((await unlucky.up({ pristine: true })).how).to.equal('restored');
    expect(unlucky.asked).to.deep.equal(['restore', 'restore']);
  });

  it('restores a new lab in virtual time before a scenario, because all later runs begin like that', async () => {
    for (const accelerator of ['virtual', 'tcg']) {
      const made = { ...lab(), accelerator };
      const provider = { up: () => Promise.resolve(made), restore: () => Promise.resolve(made) };
      const { up, asked } = await rig({ provider, known: false });
      expect((await up({ pristine: true })).how).to.equal('provisioned');
      expect(asked.includes('restore'), accelerator).to.equal(accelerator === 'virtual');
    }
  });

  it('provisions it anew when it was asked to, or was made with other settings', async () => {
    const fresh = await rig();
    await fresh.up({ fresh: true });
    expect(fresh.asked).to.deep.equal(['destroy', 'up']);
    const other = await rig();
    other.spec.settings = { deadtime: 6 };
    await other.up();
    expect(other.asked).to.deep.equal(['destroy', 'up']);
    expect((await readLabJson(other.directory))?.settings).to.deep.equal({ deadtime: 6 });
  });

  it('passes on that the host cannot restore it, and an interruption of that', async () => {
    const poor = await rig({ provider: { restore: () => Promise.reject(new HostError('no memory')) } });
    expect(await failureOf(poor.up())).to.be.instanceOf(HostError);
    const controller = new AbortController();
    const interrupted = await rig({
      provider: {
        restore: () => {
          controller.abort();
          return Promise.reject(new InfrastructureError('torn'));
        },
      },
    });
    expect(await failureOf(bringUp(interrupted.spec, heardProgress(), controller.signal))).to.be.instanceOf(
      InfrastructureError,
    );
    expect(interrupted.asked).not.to.include('up');
  });

  const failures: [
    string,
    (
      fake: ReturnType<typeof fakeLab>,
      abort: () => void,
    ) => { provider?: Partial<Provider>; stack?: Partial<Stack> },
  ][] = [
    [
      'the machines do not start',
      () => ({ provider: { up: () => Promise.reject(new InfrastructureError('no boot')) } }),
    ],
    [
      'it is interrupted',
      (_fake, abort) => ({
        stack: { health: (_lab, _settings, { signal }) => (abort(), pause(60_000, signal).then(() => [])) },
      }),
    ],
    [
      'a machine dies',
      (fake) => ({
        provider: { up: () => Promise.resolve(fake.lab) },
        stack: {
          health: (_lab, _settings, { signal }) => (
            fake.break('nfs01 died'),
            pause(60_000, signal).then(() => [])
          ),
        },
      }),
    ],
  ];
  for (const [what, parts] of failures)
    it(`leaves nothing of a lab that is being provisioned when ${what}`, async function () {
      this.timeout(15_000);
      const fake = fakeLab();
      const controller = new AbortController();
      const opened = await rig({
        known: false,
        ...parts(fake, () => {
          setImmediate(() => {
            controller.abort();
          });
        }),
      });
      const error = await failureOf(bringUp(opened.spec, heardProgress(), controller.signal));
      expect(error).to.be.instanceOf(what === 'it is interrupted' ? InterruptedError : InfrastructureError);
      expect(opened.asked).to.deep.equal(['destroy', 'up', 'purge']);
      expect(await readLabJson(opened.directory)).to.equal(undefined);
    });

  it('leaves machines that could not all be made where the next attempt goes on from there', async () => {
    const { up, asked, directory } = await rig({
      known: false,
      provider: { resumesUp: true, up: () => Promise.reject(new HostError('no address')) },
    });
    expect((await failureOf(up())).message).to.equal('no address');
    expect(asked).to.deep.equal(['destroy', 'up']);
    expect(await readLabJson(directory)).to.equal(undefined);
  });

  it('leaves nothing of machines that were half provisioned, wherever they could be made again', async () => {
    const sick = fakeLab();
    const { up, asked } = await rig({
      known: false,
      provider: { resumesUp: true, up: () => Promise.resolve(sick.lab) },
      stack: {
        health: (_lab, _settings, { signal }) => (
          sick.break('nfs01 died'),
          pause(60_000, signal).then(() => [])
        ),
      },
    });
    expect((await failureOf(up())).message).to.include('nfs01 died');
    expect(asked).to.deep.equal(['destroy', 'up', 'purge']);
    expect(sick.closed).to.equal(true);
  });

  it('keeps the logs of a lab that did not come up until it does, or is purged', async () => {
    let well = false;
    let made = fakeLab();
    const { spec, progress, controller } = await rig({
      known: false,
      provider: { up: () => Promise.resolve(made.lab) },
      stack: {
        health: (_lab, _settings, { signal }) => {
          if (well) return Promise.resolve([{ what: 'DRBD', ok: true, found: 'UpToDate' }]);
          made.break('nfs01 died');
          return pause(60_000, signal).then(() => []);
        },
      },
    });
    const logs = join(spec.home, `${spec.name}.failed`);
    const panic = join(logs, 'nodes', 'nfs01', 'console.log');
    const fails = async (): Promise<void> => {
      made = fakeLab();
      made.consoles.set('nfs01', 'Kernel panic');
      expect((await failureOf(up(spec, progress, controller.signal))).message).to.include('nfs01 died');
      expect(readFileSync(panic, 'utf8')).to.equal('Kernel panic');
    };
    await fails();
    expect(progress.notes.join()).to.include(`the logs of its nodes are in ${logs}`);
    await writeFile(join(logs, 'stale'), '');
    await fails();
    expect(existsSync(join(logs, 'stale'))).to.equal(false);
    expect(await readLabs(spec.home, () => Promise.resolve(false))).to.deep.equal([]);
    await down(spec, { purge: false });
    expect(existsSync(panic)).to.equal(true);
    await down(spec, { purge: true });
    expect(existsSync(logs)).to.equal(false);
    await fails();
    made = fakeLab();
    well = true;
    await up(spec, progress, controller.signal);
    expect(existsSync(logs)).to.equal(false);
  });

  it('tells the logs of a lab that was restored and does not get well', async () => {
    const restored = fakeLab();
    restored.consoles.set('nfs02', 'out of memory');
    const { up: bring } = await rig({
      provider: { restore: () => Promise.resolve(restored.lab) },
      stack: {
        health: (_lab, _settings, { signal }) => (
          restored.break('nfs02 died'),
          pause(60_000, signal).then(() => [])
        ),
      },
    });
    const told = new Map<string, string>();
    const onFailedLogs = (files: ReadonlyMap<string, string>): Promise<void> => {
      for (const [name, text] of files) told.set(name, text);
      return Promise.resolve();
    };
    expect((await failureOf(bring({ onFailedLogs }))).message).to.include('nfs02 died');
    expect(told.get('nodes/nfs02/console.log')).to.equal('out of memory');
    expect(restored.closed).to.equal(true);
  });

  it('keeps the logs, but not the machines, of a lab whose start was interrupted', async () => {
    const controller = new AbortController();
    const { spec, asked } = await rig({
      known: false,
      stack: {
        health: (_lab, _settings, { signal }) => (controller.abort(), pause(60_000, signal).then(() => [])),
      },
    });
    expect(await failureOf(up(spec, heardProgress(), controller.signal))).to.be.instanceOf(InterruptedError);
    expect(existsSync(join(spec.home, `${spec.name}.failed`, 'nodes', 'nfs01', 'console.log'))).to.equal(
      true,
    );
    expect(asked.at(-1)).to.equal('purge');
  });

  it('leaves the machines of a failed start running only if asked to, and can then attach to them', async () => {
    const fake = fakeLab();
    const step = {
      kind: 'run',
      title: 'Start it',
      nodes: ['nfs01'],
      commands: ['start'],
      timeoutMs: 1000,
    } as const;
    const plan = () => ({
      ...fakeStack().plan({}, {}),
      sections: [{ title: 'a', steps: [step] }],
    });
    const provider = {
      up: () => Promise.resolve(fakeLab(() => ({ status: 1 })).lab),
      attach: () => Promise.resolve(fake.lab),
    };
    const { spec, asked, controller, up } = await rig({ known: false, provider, stack: { plan } });
    await failureOf(up());
    expect(asked.at(-1)).to.equal('purge');
    await failureOf(up({ keepsFailedStart: true }));
    expect(asked.at(-1)).to.equal('up');
    expect(await attach(spec, controller.signal)).to.equal(fake.lab);
  });

  it('refuses settings that need what the provider cannot do, before anything is asked of it', async () => {
    const needs: Stack['needs'] = () => [{ capability: 'fence', setting: 'fencing=host' }];
    const lacking = await rig({ stack: { needs } });
    const error = await failureOf(lacking.up());
    expect(error).to.be.instanceOf(HostError);
    expect(error.message).to.equal('qemu does not support fencing, which fake-stack needs for fencing=host');
    expect(error).to.have.property('hint').that.contains('lab list providers');
    expect(lacking.asked).to.deep.equal([]);
    const able = await rig({
      stack: { needs },
      provider: { capabilities: new Set(['fence']), attach: () => Promise.resolve(lab()) },
    });
    expect((await able.up()).how).to.equal('attached');
  });

  it('names the command that starts this very lab', async () => {
    const { spec, controller } = await rig({ known: false });
    const own = { ...spec, name: 'second', ownStack: { file: '/srv/my cluster', plan: '' } };
    expect(await failureOf(attach(own, controller.signal))).to.have.property(
      'hint',
      "start it with: lab up '/srv/my cluster' --name second",
    );
  });

  it('attaches only to what exists and runs', async () => {
    const unknown = await rig({ known: false });
    expect(await failureOf(attach(unknown.spec, unknown.controller.signal))).to.be.instanceOf(UsageError);
    const stopped = await rig();
    expect(await failureOf(attach(stopped.spec, stopped.controller.signal))).to.be.instanceOf(
      InfrastructureError,
    );
  });
});

describe('taking a lab down', () => {
  it('keeps the disks of a lab whose lab.json is unreadable', async () => {
    const { spec, asked, remove } = fakeSpec(fakeLab().lab);
    const directory = labDirectory(spec.home, spec.name);
    try {
      await withLock(directory, 'a test', () => writeFile(join(directory, 'lab.json'), '{'));
      await down(spec, { purge: false });
      expect(asked).to.have.length(1).and.not.include('purge');
    } finally {
      remove();
    }
  });

  it('waits for nobody: a lab that another command holds, finished or not, is busy', async () => {
    const { spec, asked, remove } = fakeSpec(fakeLab().lab);
    try {
      await withLock(labDirectory(spec.home, spec.name), 'bringing it up', async () => {
        const error = await failureOf(down(spec, { purge: false }));
        expect(error).to.be.instanceOf(HostError);
        expect(error.message).to.include('(bringing it up)');
      });
      expect(asked).to.deep.equal([]);
      await down(spec, { purge: false });
      expect(asked).to.deep.equal(['purge']);
    } finally {
      remove();
    }
  });
});
