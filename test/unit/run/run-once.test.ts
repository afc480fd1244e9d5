import { existsSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect } from 'chai';
import { seededRandom } from '../../../lab/util/seeded-random.ts';
import {
  CommandError,
  HostError,
  InterruptedError,
  InfrastructureError,
  messageOf,
} from '../../../lab/util/errors.ts';
import type { Check } from '../../../lab/check.ts';
import type { Fault } from '../../../lab/fault.ts';
import { isDirty, labDirectory, readLabJson, withLock } from '../../../lab/run/cluster/lab-folder.ts';
import { noNfsLock } from '../../../lab/run/writers/nfs-lock.ts';
import type { Provider } from '../../../lab/provider.ts';
import type { ClientPrograms } from '../../../lab/run/observe/session.ts';
import { runOnce, type RunOptions } from '../../../lab/run/run-once.ts';
import type { Scenario } from '../../../lab/scenario.ts';
import type { Stack } from '../../../lab/stack.ts';
import { openStore } from '../../../lab/store/open-store.ts';
import { readRecordFile } from '../../../lab/store/record-files.ts';
import { hasHostWork } from '../../../lab/util/time/lab-clock.ts';
import { pause } from '../../../lab/util/time/wait.ts';
import { failureOf } from '../../fakes/failure.ts';
import { fakeLab, type FakeLab, type FakeShell } from '../../fakes/lab.ts';
import { fakeManager, fakeSpec, fakeStack, fakeWriters, heardProgress } from '../../fakes/stack.ts';
import { runLab } from '../cli/run-lab.ts';

const told: string[] = [];
const fault: Fault = {
  name: 'halt',
  title: 'halt -f',
  needs: ['power'],
  inject: () => Promise.resolve(),
  proven: () => Promise.resolve({ proof: ['it was seen'] }),
  heal: ({ node }) => {
    told.push(`heal ${node}`);
    return Promise.resolve();
  },
  healed: () => Promise.resolve(),
};

const scenario = (run: Scenario['run'], changes: Partial<Scenario> = {}): Scenario => ({
  name: 'test',
  title: 'A test',
  question: 'does it work?',
  needs: ['power'],
  run,
  checks: [{ name: 'fine', judge: () => ({ verdict: 'pass', message: 'fine' }) }],
  ...changes,
});

describe('a run of a scenario', () => {
  let folder: string;
  const cleanups: (() => void)[] = [];
  beforeEach(() => {
    told.length = 0;
    folder = mkdtempSync(join(tmpdir(), 'lab-scenario-test-'));
    cleanups.push(() => {
      rmSync(folder, { recursive: true });
    });
  });
  afterEach(() => {
    for (const clean of cleanups.splice(0)) clean();
  });

  async function savedRun() {
    const [summary = expect.fail('no run was saved')] = await openStore(folder).summaries();
    return { summary, record: await readRecordFile(join(folder, summary.id, 'record.json')) };
  }

  function rig(parts: { stack?: Partial<Stack>; provider?: Partial<Provider>; shell?: FakeShell } = {}) {
    const fake: FakeLab = fakeLab(parts.shell);
    const { spec, asked, remove } = fakeSpec(fake.lab, fakeStack(parts.stack), parts.provider);
    cleanups.push(remove);
    const controller = new AbortController();
    const writers = fakeWriters();
    const progress = heardProgress();
    return {
      fake,
      spec,
      asked,
      controller,
      writers,
      progress,
      run: (
        what: Scenario,
        {
          startLockWatch = () =>
            Promise.resolve({ conclude: () => Promise.resolve(), stop: () => Promise.resolve(noNfsLock) }),
          ...options
        }: Partial<RunOptions & Pick<ClientPrograms, 'startLockWatch'>> = {},
      ) =>
        runOnce(spec, what, {
          outDirectory: folder,
          clients: { startWriter: writers.startWriter, startLockWatch },
          progress,
          signal: controller.signal,
          ...options,
        }),
    };
  }

  it('leaves a record that can be read again, with its files, and everything it started ended', async () => {
    const { fake, run, writers, spec } = rig({
      shell: (_node, command) => ({ stdout: command === 'versions' ? 'drbd 8.4.11\n' : 'a log' }),
      stack: { monitors: () => [{ node: 'nfs01', command: 'events', parse: () => undefined }] },
    });
    const { record, directory } = await run(
      scenario(async ({ window, inject, heal, clientsWrite }) => {
        await window({ name: 'failover', title: 'it', from: 'nfs01', cause: 'node-lost' }, async () => {
          await inject(fault, 'nfs01');
          await clientsWrite({ timeoutMs: 500 });
        });
        await heal(fault, 'nfs01');
      }),
    );
    expect(record.verdict).to.equal('pass');
    expect(record.broken).to.equal(null);
    expect(record.versions['nfs01']).to.deep.equal({ drbd: '8.4.11' });
    expect(record.final?.expectedActive).to.equal('nfs01');
    expect(await readRecordFile(join(directory, 'record.json'))).to.deep.equal(record);
    expect(readdirSync(directory).sort()).to.deep.equal([
      'nodes',
      'record.json',
      'samples.json.gz',
      'summary.json',
    ]);
    expect((await openStore(folder).summaries()).map(({ id }) => id)).to.deep.equal([record.id]);
    expect(record.files).to.include('nodes/nfs01/ha-log');
    for (const file of record.files) expect(existsSync(join(directory, file)), file).to.equal(true);
    expect(writers.stopped).to.include.members(['sv01', 'sv02']);
    expect(fake.machine('nfs01').streams.every((stream) => stream.stopped)).to.equal(true);
    expect(fake.done).to.include('stop observing');
    expect(fake.closed).to.equal(true);
    expect(isDirty(labDirectory(spec.home, spec.name))).to.equal(true);
    expect(told).to.deep.equal(['heal nfs01']);
  });

  it('names its cluster in the record', async () => {
    const { run, spec } = rig();
    const { record } = await run(scenario(() => Promise.resolve()));
    const { name, createdAt } = (await readLabJson(labDirectory(spec.home, spec.name))) ?? {};
    expect(record.lab).to.deep.equal({ name, createdAt }).and.to.include({ name: spec.name });
  });

  it('pauses the clock of the lab at a breakpoint until it is released', async () => {
    const { run } = rig();
    const seen: boolean[] = [];
    const reached = Promise.withResolvers<undefined>();
    const released = Promise.withResolvers<undefined>();
    const running = scenario(async () => {
      await reached.promise;
      seen.push(hasHostWork());
      released.resolve(undefined);
      await nextTurn();
      seen.push(hasHostWork());
    });
    const atBreakpoint = () => {
      reached.resolve(undefined);
      return released.promise;
    };
    await run(running, { breakpoint: { atMs: 20, pause: atBreakpoint } });
    expect(seen).to.deep.equal([true, false]);
  });

  it('holds the lock of its lab until it reaches a breakpoint', async () => {
    const { run, spec } = rig();
    const tryLock = (): Promise<string> =>
      withLock(labDirectory(spec.home, spec.name), 'a test', () => Promise.resolve('free')).catch(messageOf);
    const seen: string[] = [];
    const { promise: paused, resolve } = Promise.withResolvers<undefined>();
    const atBreakpoint = async (): Promise<void> => {
      seen.push(await tryLock());
      resolve(undefined);
    };
    await run(
      scenario(() => paused),
      {
        onRestored: async () => void seen.push(await tryLock()),
        breakpoint: { atMs: 0, pause: atBreakpoint },
      },
    );
    expect(seen).to.deep.equal([`cluster one is in use by process ${process.pid} (running test)`, 'free']);
  });

  it('waits before its first fault as long as was drawn, and only there, and keeps what the draw follows from', async () => {
    const { run } = rig({ stack: { manager: () => ({ ...fakeManager, heartbeatIntervalMs: 60 }) } });
    const other = { ...fault };
    const broken = scenario(async ({ inject }) => {
      await inject(fault, 'nfs01');
      await inject(other, 'nfs02');
    });
    const { record } = await run(broken, { repeat: { seed: 7, run: 3, of: 5 } });
    const waitMs = Math.floor(seededRandom(7, 'test', '3') * 60);
    expect(record.blow).to.deep.equal({ seed: 7, run: 3, of: 5, heartbeatIntervalMs: 60, waitMs });
    const delayed = record.events.filter((event) => event.kind === 'fault-delayed');
    expect(delayed).to.have.length(1);
    const [first] = record.faults;
    expect(first?.injectedMs).to.be.at.least((delayed[0]?.atMs ?? Infinity) + waitMs - 1);
  });

  it('waits before its first window where no fault is the blow, and in no other place', async () => {
    const { run } = rig({ stack: { manager: () => ({ ...fakeManager, heartbeatIntervalMs: 60 }) } });
    const ordered = scenario(async ({ window, inject }) => {
      await window({ name: 'switchover', title: 'it', from: 'nfs01', cause: 'planned' }, () =>
        Promise.resolve(),
      );
      await inject(fault, 'nfs01');
    });
    const { record } = await run(ordered, { repeat: { seed: 7, run: 3, of: 5 } });
    const delayed = record.events.filter((event) => event.kind === 'fault-delayed');
    expect(delayed).to.have.length(1);
    const waitMs = record.blow?.waitMs ?? Infinity;
    expect(record.windows[0]?.startMs).to.be.at.least((delayed[0]?.atMs ?? Infinity) + waitMs - 1);
  });

  it('watches a lock where it is told to, concludes it after the scenario, and keeps what became of it', async () => {
    const { fake, run } = rig();
    const done: string[] = [];
    const { record } = await run(
      scenario(() => {
        done.push('scenario');
        return Promise.resolve();
      }),
      {
        startLockWatch: (lab, workload) => {
          done.push(`lock on ${lab.name} in ${workload.kind}`);
          return Promise.resolve({
            conclude: ({ timeoutMs }) => {
              done.push(`conclude within ${timeoutMs}`);
              return Promise.resolve();
            },
            stop: () => {
              done.push('stop');
              return Promise.resolve({ ...noNfsLock, reason: 'so it was' });
            },
          });
        },
      },
    );
    expect(record.locks?.reason).to.equal('so it was');
    expect(done).to.deep.equal(['lock on fake in nfs-append', 'scenario', 'conclude within 120000', 'stop']);
    expect(fake.closed).to.equal(true);
  });

  it('compares stalls with --max-stall, where it is given, instead of the budget of the stack', async () => {
    const { run, spec } = rig();
    spec.maxStallSeconds = 30;
    const { record } = await run(
      scenario(async ({ window }) => {
        for (const cause of ['node-lost', 'none'] as const)
          await window({ name: cause, title: 'it', from: 'nfs01', cause }, () => Promise.resolve());
      }),
    );
    expect(record.windows.map(({ budget }) => budget.seconds)).to.deep.equal([30, 30]);
  });

  it('does not wait before its fault when nothing is drawn', async () => {
    const { run } = rig();
    const { record } = await run(
      scenario(async ({ inject }) => {
        await inject(fault, 'nfs01');
      }),
    );
    expect(record.blow).to.equal(null);
    expect(record.events.map((event) => event.kind)).not.to.include('fault-delayed');
  });

  it('does not begin where its record could not be kept', async () => {
    const { run, asked } = rig({});
    writeFileSync(join(folder, 'file'), '');
    const elsewhere = failureOf(
      run(
        scenario(() => Promise.resolve()),
        { outDirectory: join(folder, 'file') },
      ),
    );
    expect(await elsewhere).to.be.instanceOf(HostError);
    expect((await elsewhere).message).to.include(join(folder, 'file'));
    expect(asked).to.deep.equal([]);
  });

  it('is unknown before anything starts when the provider lacks a capability', async () => {
    const { run, asked } = rig({ provider: { capabilities: new Set(['power'] as const) } });
    const { record } = await run(scenario(() => Promise.resolve(), { needs: ['power', 'fabric', 'link'] }));
    expect(record.verdict).to.equal('unknown');
    expect(record.broken).to.equal('qemu does not support frame capture or unplugging cables');
    expect(asked).to.deep.equal([]);
  });

  it('is unknown when a machine dies, tells its last words, and is healed and ended', async () => {
    const { run, fake, writers } = rig();
    const { record, directory } = await run(
      scenario(async ({ inject, observe }) => {
        await inject(fault, 'nfs01');
        setImmediate(() => {
          fake.break('the machine of nfs02 died; last lines: panic');
        });
        await observe(60_000);
      }),
    );
    expect(record.verdict).to.equal('unknown');
    expect(record.broken).to.include('nfs02 died').and.include('panic');
    expect(record.events.map((event) => event.kind)).to.include('broken');
    expect(told).to.deep.equal(['heal nfs01']);
    expect(writers.stopped).to.have.members(['sv01', 'sv02']);
    expect(fake.closed).to.equal(true);
    expect((await readRecordFile(join(directory, 'record.json'))).broken).to.equal(record.broken);
  });

  it('heals and ends everything when it is interrupted, saves what it has seen outside the night, and then says so', async () => {
    const { run, controller, writers, fake } = rig({
      stack: { monitors: () => [{ node: 'nfs02', command: 'events', parse: () => undefined }] },
    });
    const error = await failureOf(
      run(
        scenario(async ({ inject, observe }) => {
          await inject(fault, 'nfs01');
          setImmediate(() => {
            controller.abort();
          });
          await observe(60_000);
        }),
        { night: 'tonight' },
      ),
    );
    expect(error).to.be.instanceOf(InterruptedError);
    expect(told).to.deep.equal(['heal nfs01']);
    expect(writers.stopped).to.have.members(['sv01', 'sv02']);
    expect(fake.machine('nfs02').streams.every((stream) => stream.stopped)).to.equal(true);
    expect(fake.closed).to.equal(true);
    const { summary, record } = await savedRun();
    expect(summary).to.include({ night: null, verdict: 'unknown', broken: 'it was interrupted' });
    expect(record.events.map(({ kind }) => kind)).to.include.members(['fault-injected', 'broken']);
    expect(record.clients.map(({ acknowledged }) => acknowledged)).to.deep.equal([1, 1]);
    expect(record.files).to.include('nodes/nfs01/console.log');
    const explained = await runLab(folder, ['explain', '--out', folder]);
    expect(explained.code, explained.stderr).to.equal(0);
    expect(explained.stdout)
      .to.include('could not be judged: it was interrupted')
      .and.include('nfs01: halt -f on nfs01');
  });

  it('has saved the facts and the logs of a run before it judges it', async () => {
    const { run } = rig({ shell: () => ({ stdout: 'a log' }) });
    let saved: { record: unknown; hasLog: boolean } | undefined;
    const looks: Check = {
      name: 'looks',
      judge: ({ id }) => {
        saved = {
          record: JSON.parse(readFileSync(join(folder, id, 'record.json'), 'utf8')),
          hasLog: existsSync(join(folder, id, 'nodes/nfs01/ha-log')),
        };
        return { verdict: 'pass', message: 'it has looked' };
      },
    };
    const injects = scenario(
      async ({ inject }) => {
        await inject(fault, 'nfs01');
      },
      { checks: [looks] },
    );
    await run(injects);
    expect(saved?.hasLog).to.equal(true);
    expect(saved?.record).to.containSubset({
      verdict: 'unknown',
      broken: 'lab ended before it had judged the run',
      faults: [{ name: 'halt' }],
    });
    expect((await savedRun()).record).to.include({ verdict: 'pass', broken: null });
  });

  it('saves the facts of a run whose analysis fails, and then reports the bug', async () => {
    const bug = new TypeError('no timing');
    const timing = () => {
      throw bug;
    };
    const { run } = rig({ stack: { timing } });
    const failover = scenario(({ window, inject }) =>
      window({ name: 'failover', title: 'it', from: 'nfs01', cause: 'node-lost' }, async () => {
        await inject(fault, 'nfs01');
      }),
    );
    expect(await failureOf(run(failover, { night: 'tonight' }))).to.equal(bug);
    const { summary, record } = await savedRun();
    expect(summary).to.include({ night: null, verdict: 'unknown', broken: 'its analysis failed: no timing' });
    expect(record.windows.map(({ name }) => name)).to.deep.equal(['failover']);
    expect(record.faults.map(({ name }) => name)).to.deep.equal(['halt']);
    const explained = await runLab(folder, ['explain', '--out', folder]);
    expect(explained.stdout, explained.stderr).to.include(
      'could not be judged: its analysis failed: no timing',
    );
  });

  it('heals and ends everything when the scenario itself has a bug, which is told as one', async () => {
    const { run, writers, fake } = rig();
    const bug = new TypeError('a bug');
    const error = await failureOf(
      run(
        scenario(async ({ inject }) => {
          await inject(fault, 'nfs01');
          throw bug;
        }),
      ),
    );
    expect(error).to.equal(bug);
    expect((await savedRun()).record.broken).to.equal('an error in lab or in the scenario ended it: a bug');
    expect(told).to.deep.equal(['heal nfs01']);
    expect(writers.stopped).to.have.members(['sv01', 'sv02']);
    expect(fake.closed).to.equal(true);
  });

  it('keeps a capture of each network when it is asked to, and leaves no other file', async () => {
    const { run, fake } = rig();
    const { record, directory } = await run(
      scenario(() => Promise.resolve()),
      { capture: true },
    );
    for (const { name } of fake.lab.topology.networks) {
      expect(record.files).to.include(`${name}.pcap`);
      expect(readFileSync(join(directory, `${name}.pcap`), 'utf8')).to.equal('frames');
    }
    expect(readdirSync(folder).filter((entry) => entry.startsWith('.capturing-'))).to.deep.equal([]);
  });

  it('judges a cluster that does not recover, instead of calling the rig broken', async () => {
    const { run } = rig({ stack: { redundant: () => Promise.resolve({ ok: false, found: 'StandAlone' }) } });
    const { record } = await run(
      scenario(
        async ({ inject, redundant }) => {
          await inject(fault, 'nfs01');
          await redundant({ timeoutMs: 30 });
        },
        { checks: [{ name: 'bad', judge: () => ({ verdict: 'fail', message: 'it did not' }) }] },
      ),
    );
    expect(record.broken).to.equal(null);
    expect(record.verdict).to.equal('fail');
    expect(record.events.find((event) => event.kind === 'not-recovered')?.text).to.include('StandAlone');
    expect(told).to.deep.equal(['heal nfs01']);
    const kinds = record.events.map(({ kind }) => kind);
    expect(kinds.indexOf('fault-healed')).to.be.above(kinds.indexOf('not-recovered'));
  });

  describe('whose repair fails', () => {
    const failingRepair = scenario(async ({ window, inject }) => {
      await window({ name: 'failover', title: 'it', from: 'nfs01', cause: 'node-lost' }, async () => {
        await inject(fault, 'nfs01');
      });
      throw new CommandError('nfs01', 'repair', 102, '');
    });
    const error = 'nfs01: "repair" ended with status 102';

    it('fails if harm is proven, and names the repair', async () => {
      const lost = { ...noNfsLock, outcome: 'lost' } as const;
      const startLockWatch = () =>
        Promise.resolve({ conclude: () => Promise.resolve(), stop: () => Promise.resolve(lost) });
      const { record } = await rig().run(failingRepair, { startLockWatch });
      expect(record).to.include({ verdict: 'fail', broken: null });
      expect(record.checks.find(({ name }) => name === 'ran-to-end')?.message).to.equal(
        `the scenario ended early: ${error}`,
      );
      expect(told).to.deep.equal(['heal nfs01']);
    });

    it('is unknown if only a check fails that the repair may have spoilt', async () => {
      const spoilt: Check = {
        name: 'redundancy-restored',
        judge: () => ({ verdict: 'fail', message: 'no' }),
      };
      const { record } = await rig().run({ ...failingRepair, checks: [spoilt] });
      expect(record).to.include({ verdict: 'unknown', broken: error });
    });
  });

  it('keeps the logs of the nodes that still answer when it broke', async () => {
    const { run } = rig({
      shell: (node, command) =>
        node === 'nfs01' && command.includes('tail')
          ? Promise.reject(new InfrastructureError('no route'))
          : { stdout: 'a log' },
    });
    const { record, directory } = await run(
      scenario(() => Promise.reject(new InfrastructureError('it broke'))),
    );
    expect(record.broken).to.equal('it broke');
    expect(readFileSync(join(directory, 'nodes/nfs02/ha-log'), 'utf8')).to.equal('a log');
    expect(readFileSync(join(directory, 'nodes/nfs01/ha-log'), 'utf8')).to.include('no route');
  });

  it('is unknown when the lab does not come up, but a host that cannot do it is an error', async () => {
    const broken = rig({ provider: { up: () => Promise.reject(new InfrastructureError('no boot')) } });
    const { record } = await broken.run(scenario(() => Promise.resolve()));
    expect(record.verdict).to.equal('unknown');
    expect(record.broken).to.include('did not come up: no boot');
    const poor = rig({ provider: { up: () => Promise.reject(new HostError('no memory')) } });
    expect(await failureOf(poor.run(scenario(() => Promise.resolve())))).to.be.instanceOf(HostError);
  });

  it('keeps the logs of a lab that was made and did not come up', async () => {
    const { fake, run } = rig({
      shell: () => ({ stdout: 'a log' }),
      stack: {
        health: (_lab, _settings, { signal }) => (
          fake.break('nfs01 died'),
          pause(60_000, signal).then(() => [])
        ),
      },
    });
    fake.consoles.set('nfs01', 'Kernel panic');
    const { record, directory } = await run(scenario(() => Promise.resolve()));
    expect(record.broken).to.include('the cluster did not come up: ').and.include('nfs01 died');
    expect(record.files).to.include.members(['nodes/nfs01/console.log', 'nodes/nfs02/ha-log']);
    expect(readFileSync(join(directory, 'nodes/nfs01/console.log'), 'utf8')).to.equal('Kernel panic');
    expect(readFileSync(join(directory, 'nodes/nfs02/ha-log'), 'utf8')).to.equal('a log');
  });

  it('ends what it began when its observers cannot be started', async () => {
    const { run, fake } = rig({
      stack: {
        monitors: () => {
          throw new InfrastructureError('no monitors');
        },
      },
    });
    const { record } = await run(scenario(() => pause(60_000)));
    expect(record.broken).to.equal('no monitors');
    expect(fake.done).to.include('stop observing');
    expect(fake.closed).to.equal(true);
  });
});
