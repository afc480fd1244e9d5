import { readOrEmpty } from '../files/files.ts';

/** What Linux says about a process in /proc/<pid>/stat. */
export interface ProcessStat {
  /** True for a zombie: its main thread has exited. */
  hasExited: boolean;
  /** True once its other threads have exited too. Until then, its files are open. */
  hasClosedFiles: boolean;
  group: number;
  /** The foreground process group of its terminal; -1 without a terminal. */
  foregroundGroup: number;
  /** The CPU time of all its threads, in clock ticks. */
  cpuTicks: number;
  /** In clock ticks since boot. It distinguishes the process from a later one with the same pid. */
  startTime: string;
}

/** Returns undefined if there is no such process, or no /proc. */
export function processStat(pid: number | 'self'): ProcessStat | undefined {
  const text = readOrEmpty(`/proc/${pid}/stat`);
  return text === '' ? undefined : parseProcessStat(text);
}

export function parseProcessStat(text: string): ProcessStat {
  // Fields are numbered as in proc_pid_stat(5). Field 2 is the name, which may contain spaces and ")".
  const afterName = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const field = (number: number): string => afterName[number - 3] ?? '';
  const state = field(3);
  const threads = Number(field(20));
  return {
    hasExited: state === 'Z' || state === 'X',
    hasClosedFiles: state === 'X' || (state === 'Z' && threads <= 1),
    group: Number(field(5)),
    foregroundGroup: Number(field(8)),
    cpuTicks: Number(field(14)) + Number(field(15)),
    startTime: field(22),
  };
}
