import { readFileSync, readdirSync } from 'node:fs';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { digestOf } from '../lab/results/digest.ts';
import type { RunRecord } from '../lab/results/record.ts';
import { lab, withWorkFolder } from './labs.ts';
import type { BenchRow } from './row.ts';
import { processStat } from '../lab/util/programs/process-stat.ts';

const project = join(import.meta.dirname, '..');
const release = '1875b49';

/**
 * What a user waits for, beside an earlier release that runs one cluster at a time. Each has a cache of its
 * own, empty at first.
 */
export async function benchCost(): Promise<BenchRow[]> {
  const folder = await mkdtemp(join(tmpdir(), 'lab-bench-'));
  const old = join(folder, 'checkout');
  const sides = [old, project].map((checkout, i) => async (...args: string[]): Promise<number> => {
    const cwd = join(folder, String(i));
    await mkdir(cwd, { recursive: true });
    const env = { LAB_PROVIDER: 'qemu', XDG_CACHE_HOME: join(cwd, 'cache') };
    const command = [join(checkout, 'bin', 'lab.js'), ...args];
    return (
      (await execa(process.execPath, command, { cwd, env, stdin: 'ignore', timeout: 3_600_000 })).durationMs /
      1000
    );
  });
  const rows: BenchRow[] = [];
  const compare = async (what: string, goal: number, stack: string, ...more: string[]): Promise<void> => {
    const seconds: number[] = [];
    for (const side of sides)
      seconds.push(await side('scenario', 'hard-halt', '--stack', stack, '--seed', '7', ...more));
    const [before = NaN, now = NaN] = seconds;
    const measured = `${now.toFixed(0)} s; ${release}: ${before.toFixed(0)} s`;
    process.stderr.write(`${what}: ${measured}\n`);
    rows.push({ what, measured, goal: `${goal} of that`, ratio: (now / before).toFixed(2) });
  };
  try {
    await execa('git', ['clone', '--quiet', project, old]);
    await execa('git', ['checkout', '--quiet', release], { cwd: old });
    for (const side of sides) await side('--version');
    await compare("from an empty cache to the README's answer", 0.75, 'heartbeat-sarge');
    await compare('hard-halt on a frozen heartbeat-sarge', 0.65, 'heartbeat-sarge');
    await compare('four such runs, by default', 0.4, 'heartbeat-sarge', '--repeat', '4');
    await Promise.all(
      sides.map((side) => side('up', 'pacemaker-nfs').then(() => side('down', 'pacemaker-nfs'))),
    );
    await compare('hard-halt on a frozen pacemaker-nfs', 0.75, 'pacemaker-nfs');
    return rows;
  } finally {
    for (const side of sides)
      for (const stack of ['heartbeat-sarge', 'pacemaker-nfs'])
        await side('down', stack).catch(() => undefined);
    await rm(folder, { recursive: true, force: true });
  }
}

/** Short runs with 1, 2, 4 and 8 jobs: time, digests, and the most that they take of the host. */
export async function benchJobs(): Promise<BenchRow[]> {
  return await withWorkFolder(async (folder) => {
    await lab(folder, ['up', 'heartbeat-sarge']);
    await lab(folder, ['down']);
    const rows: BenchRow[] = [];
    let alone = NaN;
    for (const jobs of [1, 2, 4, 8]) {
      const runs = Math.max(4, jobs);
      const stop = watchHost(folder);
      const words = `scenario link-flap --stack heartbeat-sarge --seed 7 --json --repeat ${runs} --jobs ${jobs}`;
      const { seconds, stdout } = await lab(folder, words.split(' '));
      const digests = (JSON.parse(stdout) as { records: RunRecord[] }).records.map((each) =>
        digestOf(each).slice(0, 8),
      );
      if (jobs === 1) alone = seconds / runs;
      rows.push({
        what: `${runs} runs of link-flap, --jobs ${jobs}`,
        measured: `${seconds.toFixed(0)} s; ${await stop()}; digests ${digests.slice(0, 4).join(' ')}`,
        goal: jobs === 2 ? '0.6 of one job' : '',
        ratio: (seconds / runs / alone).toFixed(2),
      });
    }
    return rows;
  });
}

/**
 * Looks at memory, disk and the fabrics, which schedule virtual time.
 * @returns a function that ends it, and tells the result
 */
function watchHost(folder: string): () => Promise<string> {
  const freeMib = (): number => Number(/MemAvailable:\s+(\d+)/.exec(textOf('/proc/meminfo'))?.[1]) / 1024;
  const diskMib = async (): Promise<number> =>
    parseInt((await execa('du', ['-sm', join(folder, '.lab')], { reject: false })).stdout);
  const [freeBefore, diskBefore] = [freeMib(), diskMib()];
  const [free, disk] = [[freeBefore], [diskBefore]];
  const ticks = new Map<string, number>();
  const timer = setInterval(() => {
    free.push(freeMib());
    disk.push(diskMib());
    for (const pid of readdirSync('/proc').filter((each) =>
      textOf(`/proc/${each}/cmdline`).includes('fabric.json'),
    )) {
      const stat = processStat(Number(pid));
      if (stat !== undefined) ticks.set(pid, stat.cpuTicks);
    }
  }, 1000);
  return async () => {
    clearInterval(timer);
    const mostDisk = Math.max(...(await Promise.all(disk))) - (await diskBefore);
    const each = [...ticks.values()].reduce((sum, one) => sum + one, 0) / ticks.size / 100;
    return `${(freeBefore - Math.min(...free)).toFixed(0)} MiB of memory, ${mostDisk} MiB of disk, ${each.toFixed(1)} s of CPU for each fabric`;
  };
}

function textOf(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
