import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { execa } from 'execa';
import { drillStallsOf } from '../../lab/results/clients/drill-stalls.ts';
import type { RunRecord, Verdict } from '../../lab/results/record.ts';
import { readRecordFile } from '../../lab/store/record-files.ts';
import { waitFor } from '../../lab/util/time/wait.ts';
import type { Network } from './network.ts';

export const labProgram = [process.execPath, fileURLToPath(new URL('../../bin/lab.js', import.meta.url))];

export interface Drill {
  record: RunRecord;
  /** The report, on one line. */
  text: string;
  /** Everything that lab has printed, and its files. */
  everything: string;
}

/** Runs `lab measure` on the client, for a case in which it must not begin. */
export async function refusal(network: Network, ...args: string[]): Promise<string> {
  const [program, words, options] = network.onClient(...labProgram, 'measure', ...args, '--for', '1s');
  const { exitCode, stderr } = await execa(program, words, { ...options, reject: false, timeout: 120_000 });
  expect(exitCode, stderr).to.equal(69);
  expect(stderr).to.not.match(/could not (?:remove|drop)|still (?:be )?on/);
  return stderr;
}

/**
 * Runs `lab measure` on the client, calls `fault` when lab asks for it, and then presses Enter.
 * @param fault gets a function that waits until lab has printed a text
 */
export async function drill(
  network: Network,
  args: readonly string[],
  fault: (untilSaid: (text: string) => Promise<void>) => Promise<void>,
): Promise<Drill> {
  const [program, words, options] = network.onClient(
    ...labProgram,
    'measure',
    ...args,
    '--reports',
    'reports',
  );
  const running = execa(program, words, { ...options, reject: false, timeout: 540_000 });
  let progress = '';
  running.stderr.on('data', (chunk: Buffer) => (progress += chunk.toString()));
  const untilSaid = async (text: string): Promise<void> => {
    const poll = () => {
      if (progress.includes(text)) return { done: true, value: true } as const;
      if (running.nodeChildProcess.exitCode !== null) throw new Error(`lab has ended: ${progress}`);
      return { done: false, state: progress } as const;
    };
    await waitFor(text, poll, { timeoutMs: 180_000, everyMs: 50 });
  };
  await untilSaid('Cause the failover now');
  await fault(untilSaid);
  running.stdin.write('\n');
  const { exitCode, stdout } = await running;
  if (process.env['LAB_TEST_VERBOSE'] === '1') process.stdout.write(`${stdout}\n`);
  const record = await readRecordFile(join(network.folder, 'lab-results/latest/record.json'));
  expect(exitCode, stdout + progress).to.equal({ pass: 0, fail: 1, unknown: 2 }[record.verdict]);
  const files = ['lab-results/latest/report.html', 'reports/junit.xml', 'reports/runs.csv'].map((file) =>
    readFileSync(join(network.folder, file), 'utf8'),
  );
  const everything = [stdout, progress, JSON.stringify(record), ...files].join('\n');
  return { record, text: stdout.replaceAll('\n', ' '), everything };
}

/** These two say whether the host was too busy. */
const hostChecks = ['measurement-sound', 'clients-followed'];

/** Returns the checks that did not pass, except for those that depend on the host. */
export function problemsOf({ checks }: RunRecord): Record<string, Verdict> {
  const problems = checks.filter(({ name, verdict }) => verdict !== 'pass' && !hostChecks.includes(name));
  return Object.fromEntries(problems.map(({ name, verdict }) => [name, verdict]));
}

/** Returns how each server that acknowledged commits relates to the one before it. */
export function changesOf({ measurement }: RunRecord): (string | null)[] {
  return measurement?.targets[0]?.database?.answering.slice(1).map(({ change }) => change) ?? [];
}

export const leftoversOf = ({ measurement }: RunRecord): string => measurement?.leftovers.join(' ') ?? '';

/**
 * Compares the longest stall with the servers' logs.
 * @param answeredMs when a server has answered one of the client's operations
 * @param backMs when the service was back. How soon a client notices depends on the host, so that is only printed.
 */
export function expectStallAsLogged(record: RunRecord, answeredMs: readonly number[], backMs: number): void {
  const times = answeredMs.toSorted((a, b) => a - b);
  const gaps = times.slice(1).map((toMs, n) => ({ fromMs: times[n] ?? toMs, toMs }));
  const { fromMs, toMs } = gaps.reduce((a, b) => (b.toMs - b.fromMs > a.toMs - a.fromMs ? b : a));
  const startMs = fromMs + (record.clients[0]?.samples.intervalMs ?? 0);
  const seconds = Math.max(...drillStallsOf(record).map((stall) => stall.seconds));
  const [logged, down] = [toMs, backMs].map((ms) => ((ms - startMs) / 1000).toFixed(3));
  process.stdout.write(
    `      lab: ${seconds} s; logs: ${logged} s without an answer, ${down} s until it was back\n`,
  );
  expect(seconds).to.be.closeTo((toMs - startMs) / 1000, 0.5);
  expect(backMs).to.be.within(fromMs, toMs + 500);
}
