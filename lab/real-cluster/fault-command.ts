import { spawn, type ChildProcess } from 'node:child_process';
import type { Writable } from 'node:stream';
import type { FaultCommand } from '../results/measurement.ts';
import { round, type Journal } from '../run/journal.ts';
import { lineSplitter } from '../util/programs/line-splitter.ts';
import { killChildren } from '../util/programs/run-program.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { printableLines } from '../util/text/printable.ts';
import { withoutSecrets } from '../util/text/secrets.ts';
import type { Access } from './access/channel.ts';

export interface RunningFaultCommand {
  /** When it ended by itself, on the clock of the run. */
  readonly endedMs: number | undefined;
  /** Ends the command if it still runs, and returns what it did. */
  stop(): FaultCommand;
}

const keptLines = 20;
const maxLineLength = 500;

/**
 * Runs "$@" in a process group, and ends that group if descriptor 3 closes without a line. That also happens
 * if lab is killed.
 */
const guard = '{ read -r _ <&3 || kill 0; } >/dev/null 2>&1 & exec "$@" 3<&-';

/**
 * Returns the command as reports show it. A single word is a command line for the shell; several words are a
 * program and its arguments. Quotes would keep a secret from being recognised, so such a command gets none.
 */
export function commandText(words: readonly string[]): string {
  const plain = words.join(' ');
  const masked = withoutSecrets(plain);
  return masked !== plain || words.length === 1 ? masked : words.map(shellQuote).join(' ');
}

/** Starts the operator's command on this computer. It has no terminal, because Enter ends the measurement. */
export function startFaultCommand(
  words: readonly string[],
  { cwd, env }: Access,
  journal: Journal,
  onLine: (line: string) => void,
): RunningFaultCommand {
  const text = commandText(words);
  const startedMs = round(journal.nowMs());
  journal.note({ source: 'lab', kind: 'order', text, title: 'lab runs your command', command: text });
  const child = spawnCommand(words, { cwd, env });
  const leash = child.stdio[3] as Writable | undefined;
  leash?.on('error', () => undefined);
  const output: string[] = [];
  let end: Pick<FaultCommand, 'endedMs' | 'status'> = { endedMs: null, status: null };
  const takeLine = (line: string): void => {
    const shown = withoutSecrets(printableLines(line));
    output.push(shown);
    output.splice(0, output.length - keptLines);
    onLine(shown);
  };
  for (const stream of [child.stdout, child.stderr])
    stream?.on('data', lineSplitter(takeLine, maxLineLength));
  child.on('exit', (status) => {
    end = { endedMs: round(journal.nowMs()), status };
    // What it has left running, such as a timed repair, is the operator's business.
    leash?.write('\n');
  });
  child.on('error', (error) => {
    takeLine(error.message);
    end = { endedMs: round(journal.nowMs()), status: 127 };
  });
  return {
    get endedMs() {
      return end.endedMs ?? undefined;
    },
    stop: () => {
      if (process.platform === 'win32' && end.endedMs === null) killChildren(String(child.pid));
      for (const stream of [leash, child.stdout, child.stderr]) stream?.destroy();
      return { text, startedMs, ...end, output: [...output] };
    },
  };
}

function spawnCommand(words: readonly string[], { cwd, env }: Access): ChildProcess {
  const isCommandLine = words.length === 1;
  if (process.platform === 'win32') {
    const [program = '', ...args] = words;
    return spawn(program, args, {
      cwd,
      env,
      shell: isCommandLine,
      windowsHide: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
  }
  const command = isCommandLine ? ['sh', '-c', ...words] : words;
  return spawn('sh', ['-c', guard, 'sh', ...command], {
    cwd,
    env,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
  });
}
