import { stringify } from 'yaml';
import { variantNameOf, type NightCell } from '../../results/nights/night.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { shardSeconds, splitCells } from './shard.ts';

/** The CI job that runs one shard (part) of a night. */
interface CiJob {
  /** For example `1of3`. */
  shard: string;
  name: string;
  /** Arguments of `lab nightly`, quoted for a shell. */
  args: string;
  /** How long the job will take, estimated from earlier runs on this host. */
  minutes: number;
  cells: string[];
}

export function ciJobs(cells: readonly NightCell[], shards: number, moreArgs: readonly string[]): CiJob[] {
  return splitCells(cells, shards).flatMap((shardCells, i) => {
    if (shardCells.length === 0) return [];
    const shardText = `${i + 1}/${shards}`;
    return {
      shard: `${i + 1}of${shards}`,
      name: `${shardText} ${[...new Set(shardCells.map(variantNameOf))].join(' ')}`,
      args: ['--shard', shardText, ...moreArgs].map(shellQuote).join(' '),
      minutes: Math.ceil(shardSeconds(shardCells, ({ estimate }) => estimate) / 60),
      cells: shardCells.map(({ key }) => key),
    };
  });
}

/** One line of JSON for `strategy.matrix` of GitHub Actions (through $GITHUB_OUTPUT and `fromJSON`). */
export function githubMatrix(jobs: readonly CiJob[]): string {
  return JSON.stringify({ include: jobs.map(({ cells: _cells, ...job }) => job) });
}

interface PipelineOptions {
  /** How a job calls lab, as written in a shell. */
  command: string;
  /** Results folder, relative to the checkout. */
  out: string;
  budgetSeconds: number | undefined;
}

/** Minutes that a GitLab job needs outside lab, to prepare the container and to upload the results. */
const overheadMinutes = 15;

/**
 * Minutes that a night may need beyond its budget: to install missing packages, to finish its last run and to
 * write the report.
 */
const afterBudgetMinutes = 45;

/** Returns the YAML of a GitLab child pipeline with one job per shard. */
export function gitlabPipeline(
  jobs: readonly CiJob[],
  { command, out, budgetSeconds }: PipelineOptions,
): string {
  const namedJobs = jobs.map(({ shard, name, args, minutes }) => {
    // Without a budget, allow twice the expected time, because the runner may be slower than this host.
    const nightMinutes = budgetSeconds === undefined ? 2 * minutes : Math.ceil(budgetSeconds / 60);
    const scriptMinutes = nightMinutes + afterBudgetMinutes;
    return [
      `nightly ${name}`,
      {
        stage: 'nightly',
        // Do not fail the job on exit code 1 or 2 (fail, unknown): the verdict is decided after the shards
        // are merged.
        script: [`${command} nightly ${args} || test $? -le 2`],
        timeout: `${scriptMinutes + overheadMinutes} minutes`,
        variables: {
          LAB_SHARD: shard, // For the user's own steps in the job; lab does not read it.
          // A job that reaches its timeout uploads no artifacts. So the script gets a shorter timeout, after
          // which the upload still runs.
          RUNNER_SCRIPT_TIMEOUT: `${scriptMinutes}m`,
        },
        artifacts: { when: 'always', paths: [`${out}/`], expire_in: '30 days' },
      },
    ];
  });
  return stringify({ stages: ['nightly'], ...Object.fromEntries(namedJobs) }, { lineWidth: 0 });
}
