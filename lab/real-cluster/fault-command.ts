import { spawn } from 'node:child_process';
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
 * Runs "$@" in a process group, and ends that group when its own input closes. That also happens if lab is
 * killed.
 */
const guard = 'exec 3<&0 </dev/null; { cat <&3; kill 0; } >/dev/null 2>&1 & exec "$@" 3<&-';

/** A single word is a command line for the shell. Several words are a program and its arguments. */
export const commandText = (words: readonly string[]): string =>
  words.length === 1 ? (words[0] ?? '') : words.map(shellQuote).join(' ');

/** Starts the operator's command on this computer. It has no terminal, because Enter ends the measurement. */
export function startFaultCommand(
  words: readonly string[],
  { cwd, env }: Access,
  journal: Journal,
  onLine: (line: string) => void,
): RunningFaultCommand {
  const text = withoutSecrets(commandText(words));
  const startedMs = round(journal.nowMs());
  journal.note({ source: 'lab', kind: 'order', text, title: 'lab runs your command', command: text });
  const [program = '', ...args] =
    process.platform === 'win32' ? words : ['sh', '-c', guard, 'sh', ...posixWords(words)];
  const shell = process.platform === 'win32' && words.length === 1;
  const child = spawn(program, args, {
    cwd,
    env,
    shell,
    detached: process.platform !== 'win32',
    windowsHide: true,
  });
  const output: string[] = [];
  let end: Pick<FaultCommand, 'endedMs' | 'status'> = { endedMs: null, status: null };
  const takeLine = (line: string): void => {
    const shown = withoutSecrets(printableLines(line));
    output.push(shown);
    output.splice(0, output.length - keptLines);
    onLine(shown);
  };
  for (const stream of [child.stdout, child.stderr]) stream.on('data', lineSplitter(takeLine, maxLineLength));
  child.on('exit', (status) => (end = { endedMs: round(journal.nowMs()), status }));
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
      for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
      return { text, startedMs, ...end, output: [...output] };
    },
  };
}

const posixWords = (words: readonly string[]): readonly string[] =>
  words.length === 1 ? ['sh', '-c', ...words] : words;
