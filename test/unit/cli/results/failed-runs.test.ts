import { expect } from 'chai';
import { writeFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { join } from 'node:path';
import { hardHalt } from '../../../../scenarios/hard-halt.ts';
import { linkFlap } from '../../../../scenarios/link-flap.ts';
import {
  failedBatches,
  labOf,
  newestSeries,
  repeatCommand,
} from '../../../../lab/cli/results/failed-runs.ts';
import type { CliContext } from '../../../../lab/cli/program.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import { openStore } from '../../../../lab/store/open-store.ts';
import { heartbeatSarge } from '../../../../provisioners/heartbeat-sarge.ts';
import { recordWithLoss } from '../../../fixtures/bad-records.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { exampleSummary, smallRecord } from '../../../fixtures/runs.ts';
import { collector, inFolder, runLab } from '../run-lab.ts';

const options = { colour: false, provider: 'qemu' };
const wanted = {
  out: 'lab-results',
  stack: undefined,
  scenarios: [hardHalt, linkFlap],
  onlyThese: false,
  repeat: 1,
};

function contextIn(cwd: string): { context: CliContext; told: () => string } {
  const stderr = collector();
  const context: CliContext = {
    cwd,
    env: { HOME: cwd, XDG_CACHE_HOME: join(cwd, 'cache') },
    stdin: Readable.from([]),
    stdout: collector().stream,
    stderr: stderr.stream,
    signal: new AbortController().signal,
    exitWith: () => undefined,
  };
  return { context, told: stderr.text };
}

const deadtime5 = resolveSettings(heartbeatSarge, { deadtime: 5 });
const blow = { seed: 7, run: 3, of: 5, heartbeatIntervalMs: 2000, waitMs: 5 };

async function withRuns(runs: Partial<RunRecord>[], work: (folder: string) => Promise<void>): Promise<void> {
  await inFolder(async (folder) => {
    const store = openStore(join(folder, 'lab-results'));
    for (const [i, run] of runs.entries())
      await store.keep((run.verdict === 'pass' ? exampleRecord : smallRecord)({ id: `run-${i}`, ...run }));
    await work(folder);
  });
}

describe('runs that --failed repeats', () => {
  it('are the newest of their scenario on their stack', () => {
    const runs = (
      [
        ['old', 'hard-halt', 1],
        ['new', 'hard-halt', null],
        ['newer', 'hard-halt', null],
        ['repeat-1', 'link-flap', 2],
        ['between', 'kill-nfsd', 2],
        ['repeat-2', 'link-flap', 2],
      ] as const
    ).map(([id, scenario, seed]) => exampleSummary({ id, scenario, seed }));
    const elsewhere = exampleSummary({ id: 'elsewhere', stack: 'pacemaker-centos7' });
    const otherSettings = exampleSummary({
      id: 'other',
      scenario: 'kill-nfsd',
      seed: 2,
      settings: deadtime5,
    });
    const ids = newestSeries([elsewhere, ...runs, otherSettings]).map((series) => series.map(({ id }) => id));
    expect(ids).to.deep.equal([['elsewhere'], ['newer'], ['repeat-1', 'repeat-2'], ['other']]);
  });

  it('never take their stack from lab.yaml', () =>
    inFolder(async (folder) => {
      await writeFile(join(folder, 'lab.yaml'), 'stack: pacemaker-nfs\n');
      const recorded = { stack: undefined, edition: 'current', settings: {} } as const;
      const outcome = await labOf(contextIn(folder).context, options, recorded).then(
        ({ spec }) => spec.stack.name,
        String,
      );
      expect(outcome).to.match(/no stack/);
    }));

  it('keep their --max-stall, unless a new one is given', () => {
    const budget = { seconds: 5, terms: [{ name: 'max-stall', seconds: 5, from: '' }] };
    const windows = smallRecord().windows.map((each) => ({ ...each, budget }));
    const failed = { verdict: 'fail', settings: deadtime5 } as const;
    return withRuns(
      [
        { ...failed, windows },
        { ...failed, scenario: 'link-flap' },
      ],
      async (folder) => {
        const limits = async (maxStall?: string) => {
          const { batches } = await failedBatches(
            contextIn(folder).context,
            { ...options, maxStall },
            wanted,
          );
          return batches.map(({ spec }) => spec.maxStallSeconds);
        };
        expect(await limits()).to.deep.equal([5, undefined]);
        expect(await limits('20')).to.deep.equal([20]);
      },
    );
  });

  it('have their settings and timing again, as often as asked', () =>
    withRuns([{ verdict: 'fail', settings: deadtime5, blow }], async (folder) => {
      const { context } = contextIn(folder);
      const { batches } = await failedBatches(context, options, { ...wanted, repeat: 2 });
      const repeat = { seed: 7, run: 3, of: 5 };
      expect(batches.map(({ runs }) => runs)).to.deep.equal([
        [{ scenario: hardHalt, repeats: [repeat, repeat] }],
      ]);
      expect(batches[0]?.spec.settings).to.deep.equal(deadtime5);
    }));

  it('do not get a recommended safeguard that their record leaves out', () =>
    withRuns(
      [{ verdict: 'fail', settings: { ...deadtime5, recommended: true, 'heartbeat.media': 'eth+serial' } }],
      async (folder) => {
        const { batches } = await failedBatches(contextIn(folder).context, options, wanted);
        expect(batches[0]?.spec.settings).to.include({ 'heartbeat.dopd': false });
      },
    ));

  it('include a failure that other runs of the same command followed, until it is repeated', async () => {
    const runs: Partial<RunRecord>[] = (['pass', 'fail', 'fail', 'pass'] as const).map((verdict, i) => ({
      verdict,
      settings: deadtime5,
      blow: { ...blow, run: i + 1 },
    }));
    const repeatedIn = async (folder: string): Promise<unknown> => {
      const { batches } = await failedBatches(contextIn(folder).context, options, wanted);
      return batches.flatMap((batch) =>
        batch.runs.flatMap(({ repeats }) => repeats.map((each) => each?.run)),
      );
    };
    await withRuns(runs, async (folder) => {
      expect(await repeatedIn(folder)).to.deep.equal([2, 3]);
    });
    await withRuns([...runs, { ...runs[1], verdict: 'pass' }], async (folder) => {
      expect(await repeatedIn(folder)).to.deep.equal([3]);
    });
  });

  it('share a cluster if their settings are the same', () =>
    withRuns(
      [
        { verdict: 'fail', settings: deadtime5, blow: null },
        { verdict: 'fail', settings: deadtime5, blow: null, scenario: 'link-flap' },
      ],
      async (folder) => {
        const { batches } = await failedBatches(contextIn(folder).context, options, wanted);
        expect(batches).to.have.length(1);
        expect(batches[0]?.runs.map(({ repeats }) => repeats)).to.deep.equal([[undefined], [undefined]]);
      },
    ));

  it('are skipped with the reason if this release cannot run them', () =>
    withRuns(
      [
        { verdict: 'fail', settings: { gone: 1 } },
        { verdict: 'fail', stack: 'lost-stack' },
        { verdict: 'fail', scenario: 'my-own' },
      ],
      async (folder) => {
        const { context, told } = contextIn(folder);
        expect(await failedBatches(context, options, wanted)).to.deep.equal({
          batches: [],
          skipped: 3,
        });
        expect(told()).to.contain(
          'note: hard-halt on heartbeat-sarge is skipped: heartbeat-sarge has no setting',
        );
        expect(told()).to.contain('note: hard-halt on lost-stack is skipped: ');
        expect(told()).to.contain(
          'note: my-own on heartbeat-sarge is skipped: it is not built in; add its file',
        );
        const { code, stdout } = await runLab(folder, ['scenario', '--failed']);
        expect([code, stdout]).to.deep.equal([2, 'nothing was repeated\n']);
      },
    ));
});

describe('lab scenario --failed', () => {
  it('is printed after a failure with the file, lab and folder of the run', () => {
    expect(repeatCommand(['hard-halt'], { out: 'lab-results' })).to.equal(
      'lab scenario --failed --keep-failed',
    );
    expect(repeatCommand([], { out: 'lab-results', stack: 'b' }, { LAB_STACK: 'a' })).to.equal(
      'lab scenario --stack b --failed --keep-failed',
    );
    expect(repeatCommand(['steps.yaml'], { out: 'lab-results' })).to.equal(
      'lab scenario steps.yaml --failed --keep-failed',
    );
    expect(repeatCommand(['hard-halt', './my own.ts'], { out: 'here', name: 'one' })).to.equal(
      "lab scenario hard-halt './my own.ts' --name one --out here --failed --keep-failed",
    );
    expect(repeatCommand(['hard-halt'], { out: 'lab-results', stack: './clusters/prod' })).to.equal(
      'lab scenario --stack ./clusters/prod --failed --keep-failed',
    );
  });

  it('names the stack if it has left out the failures of other stacks', () =>
    withRuns(
      [
        { verdict: 'fail', stack: 'pacemaker-nfs' },
        { verdict: 'pass', stack: 'heartbeat-sarge' },
      ],
      async (folder) => {
        const { stdout } = await runLab(folder, ['scenario', '--failed', '--stack', 'heartbeat-sarge']);
        expect(stdout).to.include('the newest runs of heartbeat-sarge in');
      },
    ));

  it('does not say that all runs passed if only the named scenario did', () =>
    withRuns([{ verdict: 'pass' }, { verdict: 'fail', scenario: 'link-flap' }], async (folder) => {
      const { stdout } = await runLab(folder, ['scenario', '--failed', 'hard-halt']);
      expect(stdout).to.equal('nothing to repeat: the newest runs of hard-halt in lab-results passed\n');
    }));

  it('says so if nothing failed', () =>
    withRuns([{ verdict: 'pass' }], async (folder) => {
      const { code, stdout } = await runLab(folder, ['scenario', '--failed']);
      expect(stdout).to.equal('nothing to repeat: the newest runs in lab-results passed\n');
      expect(code).to.equal(0);
      expect((await runLab(folder, ['scenario', '--failed', '--json'])).stdout).to.equal('[]\n');
    }));

  it("repeats a run that passed, but fails today's checks", () =>
    withRuns([{ ...recordWithLoss(), settings: deadtime5, verdict: 'pass' }], async (folder) => {
      const { batches } = await failedBatches(contextIn(folder).context, options, wanted);
      expect(batches.flatMap(({ runs }) => runs.map(({ scenario }) => scenario.name))).to.deep.equal([
        'hard-halt',
      ]);
    }));

  it('does not take a missing run for a pass', () =>
    withRuns([{ verdict: 'pass' }], async (folder) => {
      for (const [more, message] of [
        [['--out', 'elsewhere'], 'there is no run in elsewhere'],
        [['link-flap'], 'there is no such run in lab-results'],
      ] as const) {
        const { code, stderr } = await runLab(folder, ['scenario', '--failed', ...more]);
        expect(stderr).to.contain(message);
        expect(code).to.equal(64);
      }
    }));

  it('refuses what would change the runs, and a command without any scenario', () =>
    inFolder(async (folder) => {
      const set = await runLab(folder, ['scenario', '--failed', '--set', 'deadtime=5']);
      expect(set.stderr).to.contain('--set cannot be used with --failed');
      const none = await runLab(folder, ['scenario']);
      expect(none.stderr).to.contain('no scenario given');
      expect([set.code, none.code]).to.deep.equal([64, 64]);
    }));
});
