import { expect } from 'chai';
import { execa } from 'execa';
import { parse } from 'yaml';
import { z } from 'zod';
import { ciJobs, githubMatrix, gitlabPipeline } from '../../../../lab/campaigns/nightly/ci-matrix.ts';
import { exampleCell } from '../../../fixtures/night-plans.ts';

const cells = ['a', 'b', 'c'].flatMap((stack) => ['x', 'y'].map((scenario) => exampleCell(stack, scenario)));
const evil = "x'; echo evil; '";

describe('a night as jobs', () => {
  it('has each cell in one job, and says how long each takes', () => {
    const jobs = ciJobs(cells, 3, ['--seed', '7']);
    expect(jobs.flatMap((job) => job.cells).sort()).to.deep.equal(cells.map(({ key }) => key).sort());
    expect(jobs.map(({ args, minutes }) => [args, minutes])).to.deep.equal([
      ['--shard 1/3 --seed 7', 5],
      ['--shard 2/3 --seed 7', 5],
      ['--shard 3/3 --seed 7', 5],
    ]);
  });

  it('has no job that would run nothing', () => {
    expect(ciJobs([exampleCell('a', 'x')], 3, [])).to.have.length(1);
  });
});

describe('the matrix of GitHub Actions', () => {
  it('is one line of JSON with a list called include', () => {
    const text = githubMatrix(ciJobs(cells, 2, ['--seed', '7']));
    expect(text).not.to.contain('\n');
    const { include } = JSON.parse(text) as { include: Record<string, unknown>[] };
    expect(include).to.have.length(2);
    expect(include[0]).to.have.all.keys('shard', 'name', 'args', 'minutes');
    expect(include[1]?.['shard']).to.equal('2of2');
  });

  it('quotes what it hands to a shell', async () => {
    const [job] = ciJobs(cells, 1, ['--set', evil]);
    const { stdout } = await execa('sh', ['-c', `printf '%s\\n' ${job?.args ?? ''}`]);
    expect(stdout.split('\n')).to.deep.equal(['--shard', '1/1', '--set', evil]);
  });
});

describe('the child pipeline of GitLab', () => {
  const Job = z.object({
    stage: z.literal('nightly'),
    script: z.tuple([z.string()]),
    timeout: z.string().regex(/^\d+ minutes$/),
    variables: z.object({ RUNNER_SCRIPT_TIMEOUT: z.string().regex(/^\d+m$/) }),
    artifacts: z.object({ when: z.literal('always'), paths: z.tuple([z.literal('lab-results/')]) }),
  });
  const jobsOf = (budgetSeconds: number | undefined, command = './bin/lab.js'): z.infer<typeof Job>[] => {
    const text = gitlabPipeline(ciJobs(cells, 2, ['--seed', '7', '--set', evil]), {
      command,
      out: 'lab-results',
      budgetSeconds,
    });
    const { stages, ...jobs } = parse(text) as Record<string, unknown>;
    expect(stages).to.deep.equal(['nightly']);
    expect(Object.keys(jobs).every((name) => name.startsWith('nightly '))).to.equal(true);
    return Object.values(jobs).map((job) => Job.parse(job));
  };

  it('is YAML with a job for each shard that keeps its results', () => {
    const jobs = jobsOf(undefined);
    expect(jobs).to.have.length(2);
    expect(jobs[0]?.script[0]).to.contain('./bin/lab.js nightly --shard 1/2 --seed 7');
  });

  it('ends the script of a job after its budget, and the job after its script', () => {
    const hosted = 180;
    for (const [budget, least] of [
      [2 * 3600, 120],
      [90 * 60 + 1, 91],
      [undefined, 10],
    ] as const) {
      for (const { timeout, variables } of jobsOf(budget)) {
        const job = Number.parseInt(timeout);
        const script = Number.parseInt(variables.RUNNER_SCRIPT_TIMEOUT);
        expect(script).to.be.at.least(least + 30);
        expect(job).to.be.within(script + 10, hosted);
      }
    }
  });

  it('accepts the verdict of a part, and fails with any other exit code', async () => {
    for (const [status, expected] of [
      [0, 0],
      [1, 0],
      [2, 0],
      [64, 1],
      [69, 1],
      [130, 1],
    ] as const) {
      const [job] = jobsOf(undefined, 'ends');
      const shell = `ends() { return ${status}; }\n${job?.script[0] ?? ''}`;
      const { exitCode } = await execa('bash', ['-eo', 'pipefail', '-c', shell], { reject: false });
      expect(exitCode, String(status)).to.equal(expected);
    }
  });
});
