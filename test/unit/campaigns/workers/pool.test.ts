import { existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import type { FinishedRun } from '../../../../lab/run/record/save-record.ts';
import { HostError, InterruptedError } from '../../../../lab/util/errors.ts';
import { silent } from '../../../../lab/util/progress.ts';
import { copyFrozen, openPoolFolder, removeOrphans } from '../../../../lab/campaigns/workers/copies.ts';
import { openPool } from '../../../../lab/campaigns/workers/pool.ts';
import { hardHalt } from '../../../../scenarios/hard-halt.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeSpec } from '../../../fakes/stack.ts';
import { inFolder } from '../../cli/run-lab.ts';

interface Rig {
  run: (name: string, changes?: object) => Promise<FinishedRun>;
  jobs: () => { name: string; isFirst: boolean; home: string }[];
  home: string;
  out: string;
}

const withPool = (act: (rig: Rig) => Promise<void>) =>
  inFolder(async (out) => {
    const { spec, remove } = fakeSpec(fakeLab().lab);
    const program = new URL('scripted-worker.ts', import.meta.url);
    const pool = await openPool({
      home: spec.home,
      program,
      keepsClusters: true,
    });
    const options = { outDirectory: out, progress: silent, signal: new AbortController().signal };
    try {
      await act({
        run: (name, changes) => pool.run(spec, { ...hardHalt, name }, { ...options, ...changes }),
        jobs: () =>
          readFileSync(join(out, 'jobs'), 'utf8')
            .trim()
            .split('\n')
            .map((line) => JSON.parse(line) as never),
        home: spec.home,
        out,
      });
      await pool.close();
      expect(readdirSync(spec.home).filter((name) => name.startsWith('.workers'))).to.deep.equal([]);
    } finally {
      await pool.close();
      remove();
    }
  });

describe('a pool of workers', () => {
  it('lets one run prepare the cluster in its usual folder, and gives each other one a folder of its own', () =>
    withPool(async ({ run, jobs, home }) => {
      await Promise.all([run('a'), run('b'), run('c')]);
      expect(jobs().map((job) => [job.isFirst, job.home === home])).to.deep.equal([
        [true, true],
        [false, false],
        [false, false],
      ]);
      expect(new Set(jobs().map((job) => job.home)).size).to.equal(3);
    }));

  it('records the run of a killed worker as unknown, and lets the next one prepare the cluster', () =>
    withPool(async ({ run, jobs }) => {
      const [{ record, directory }, next] = await Promise.all([run('dies'), run('b')]);
      expect([record.verdict, record.broken]).to.deep.equal([
        'unknown',
        'the worker of this run was killed by SIGKILL',
      ]);
      expect(existsSync(join(directory, 'record.json'))).to.equal(true);
      expect([next.directory, jobs().map(({ isFirst }) => isFirst)]).to.deep.equal(['b', [true, true]]);
    }));

  it('tries a run again for which the host has no room beside another one', () =>
    withPool(async ({ run, jobs, out }) => {
      const progress = {
        ...silent,
        note: () => {
          writeFileSync(join(out, 'go'), '');
        },
      };
      await Promise.all([run('waits'), run('lacks-memory', { progress })]);
      expect(jobs().map(({ name }) => name)).to.deep.equal(['waits', 'lacks-memory', 'lacks-memory']);
    }));

  it('throws that error if the run was alone', () =>
    withPool(async ({ run }) => {
      const error = await failureOf(run('lacks-memory'));
      expect(error)
        .to.be.instanceOf(HostError)
        .and.include({ message: 'not enough memory', hint: 'buy some' });
    }));

  it('ends a worker when it is interrupted, and records nothing', () =>
    withPool(async ({ run, out }) => {
      const stop = new AbortController();
      const step: typeof silent.step = (_title, work) => {
        stop.abort();
        return work(silent);
      };
      const error = await failureOf(run('waits', { signal: stop.signal, progress: { ...silent, step } }));
      expect(error).to.be.instanceOf(InterruptedError);
      expect(readdirSync(out)).to.deep.equal(['jobs']);
    }));
});

describe('the folders of workers', () => {
  it('share the frozen files of a cluster, and nothing of its running machines', () =>
    inFolder(async (folder) => {
      const frozen = ['lab.json', 'machines.json', 'inspection.json', 'snapshots/healthy/sv01.memory'];
      for (const file of [...frozen, 'dirty', 'nodes/sv01/disk.qcow2']) {
        mkdirSync(dirname(join(folder, 'a/one', file)), { recursive: true });
        writeFileSync(join(folder, 'a/one', file), file);
      }
      await copyFrozen('one', join(folder, 'a'), join(folder, 'b'));
      expect(readdirSync(join(folder, 'b/one'))).to.have.members([
        'lab.json',
        'machines.json',
        'inspection.json',
        'snapshots',
      ]);
      expect(frozen.map((file) => statSync(join(folder, 'b/one', file)).nlink)).to.deep.equal([2, 2, 2, 2]);
      expect(await failureOf(copyFrozen('other', folder, folder))).to.be.instanceOf(HostError);
    }));

  it('are removed if their command is gone, and only then', () =>
    inFolder(async (home) => {
      const living = await openPoolFolder(home);
      mkdirSync(join(home, '.workers-00000000/1/one'), { recursive: true });
      await removeOrphans(home);
      expect([existsSync(living.folder), existsSync(join(home, '.workers-00000000'))]).to.deep.equal([
        true,
        false,
      ]);
      await living.close();
      expect(readdirSync(home)).to.deep.equal([]);
    }));
});
