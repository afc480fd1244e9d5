import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import type { FaultCommand } from '../results/measurement.ts';
import { round, type Journal } from '../run/observe/journal.ts';
import { unlessThrows } from '../util/errors.ts';
import type { Progress } from '../util/progress.ts';
import type { Access } from './access/channel.ts';
import { endInWords } from './command/output-cautions.ts';
import { shownCommand } from '../util/text/shown-command.ts';

export interface RunningFaultCommand {
  /** When it ended, on the clock of the run. */
  readonly endedMs: number | undefined;
  /** Returns what is known of the command by now. */
  state(): FaultCommand;
}

/**
 * Starts the operator's command on this computer. It may have a repair still to do, so nothing that happens
 * to lab may reach it: it has a session of its own, no terminal, and no pipe to lab.
 */
export function startFaultCommand(
  { command: words, access }: { command: readonly string[]; access: Access },
  privateFolder: string,
  journal: Journal,
  progress: Progress,
): RunningFaultCommand {
  const text = shownCommand(words);
  const outputFile = join(privateFolder, 'command.log');
  const output = openSync(outputFile, 'wx', 0o600);
  const startedMs = round(journal.nowMs());
  journal.note({ source: 'lab', kind: 'order', text, title: 'lab runs your command', command: text });
  using cleanup = new DisposableStack();
  const child = spawnCommand(words, access, cleanup.adopt(output, closeSync));
  child.unref();
  const { pid } = child;
  // This is said now, because lab may be killed before it can print a report.
  if (pid !== undefined)
    progress.note(
      `Your command is process ${pid}, and goes on if lab ends. Its output goes to ${outputFile}`,
    );
  let end: Pick<FaultCommand, 'endedMs' | 'status'> = { endedMs: null, status: null };
  child.on('exit', (status) => {
    end = { endedMs: round(journal.nowMs()), status };
    if (status !== 0) progress.note(`Your command ${endInWords(status)}.`);
  });
  child.on('error', (error: NodeJS.ErrnoException) => {
    end = { endedMs: round(journal.nowMs()), status: 127 };
    progress.note(`Your command could not be started (${error.code ?? 'no reason given'}).`);
  });
  return {
    get endedMs() {
      return end.endedMs ?? undefined;
    },
    state: () => {
      const isRunning = pid !== undefined && (end.endedMs === null || hasProcesses(pid));
      return { text, startedMs, ...end, output: [], outputFile, ...(isRunning && { runningPid: pid }) };
    },
  };
}

/** Signal 0 only asks whether a process group exists. Windows has no such groups. */
function hasProcesses(group: number): boolean {
  return process.platform !== 'win32' && (unlessThrows(() => process.kill(-group, 0)) ?? false);
}

function spawnCommand(words: readonly string[], { cwd, env }: Access, output: number): ChildProcess {
  const isCommandLine = words.length === 1;
  // On Windows, a child that is not detached is killed when lab ends.
  const options = { cwd, env, detached: true, stdio: ['ignore' as const, output, output] };
  if (process.platform === 'win32') {
    const [program = '', ...args] = words;
    return spawn(program, args, { ...options, shell: isCommandLine, windowsHide: true });
  }
  return spawn('sh', isCommandLine ? ['-c', ...words] : ['-c', 'exec "$@"', 'sh', ...words], options);
}
