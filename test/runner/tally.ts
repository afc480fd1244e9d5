// Runs programs side by side, shows what is under way, and counts their results.
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { failuresIn } from './failures.ts';

export interface Counts {
  passed: number;
  failed: number;
}

export interface Ended extends Counts {
  isOk: boolean;
  seconds: number;
}

export interface Tally {
  /** Shows the output when the program has ended. Its counts are those that Mocha prints. */
  run(title: string, command: readonly string[]): Promise<Ended>;
  /** Counts what has not run as a program of this tally. @param line for the closing list */
  add(counts: Counts, line?: string): void;
  /** Stops what is running, and returns the failures, a line for each program, and the counts. */
  close(): Counts & { lines: string[] };
}

const root = join(import.meta.dirname, '..', '..');

export interface TallyOptions {
  env: NodeJS.ProcessEnv;
  print: (text: string) => void;
  progressMs: number;
}

export function openTally({ env, print, progressMs }: TallyOptions): Tally {
  const total: Counts = { passed: 0, failed: 0 };
  /** Repeated at the end, because CI systems show only the end of a long log. */
  const failures: string[] = [];
  const headings: string[] = [];
  const running = new Map<string, { seconds: () => number; stop: () => void }>();
  const ticker = setInterval(() => {
    const titles = [...running].map(([title, { seconds }]) => `${title} (${seconds()} s)`);
    if (titles.length > 0) print(`running: ${titles.join('; ')}\n`);
  }, progressMs).unref();

  const add: Tally['add'] = ({ passed, failed }, line) => {
    total.passed += passed;
    total.failed += failed;
    if (line !== undefined) headings.push(`== ${line}`);
  };

  const run: Tally['run'] = (title, [program = '', ...args]) => {
    const startedMs = performance.now();
    const seconds = (): number => Math.round((performance.now() - startedMs) / 1000);
    const { promise, resolve } = Promise.withResolvers<Ended>();
    const child = spawn(program, args, { cwd: root, env, stdio: ['ignore', 'pipe', 'pipe'] });
    let output = '';
    const end = (how: 'ok' | 'failed' | 'unfinished'): void => {
      if (!running.delete(title)) return;
      const ended = { ...countsIn(output, how === 'ok'), isOk: how === 'ok', seconds: seconds() };
      const line = `${title}: ${how}, ${ended.seconds} s`;
      print(`\n== ${line}\n${output}`);
      add(ended, line);
      if (!ended.isOk) failures.push(`== ${line}\n${failuresIn(output)}`);
      resolve(ended);
    };
    const stop = (): void => {
      child.kill('SIGINT');
      end('unfinished');
    };
    running.set(title, { seconds, stop });
    print(`started: ${title}\n`);
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (chunk: string) => (output += chunk));
    child.on('error', (error) => (output += `${error.message}\n`));
    child.on('close', (status) => {
      end(status === 0 ? 'ok' : 'failed');
    });
    return promise;
  };

  const close: Tally['close'] = () => {
    clearInterval(ticker);
    for (const { stop } of running.values()) stop();
    return { ...total, lines: [...failures, ...headings] };
  };
  return { run, add, close };
}

/** A program that cannot run on this host has failed, although Mocha has counted nothing. */
function countsIn(output: string, isOk: boolean): Counts {
  const count = (word: string): number =>
    Number(new RegExp(`^\\s+(\\d+) ${word}`, 'm').exec(output)?.[1] ?? 0);
  return { passed: count('passing'), failed: Math.max(isOk ? 0 : 1, count('failing')) };
}
