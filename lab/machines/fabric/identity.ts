import { execFileSync } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pidFile } from './config.ts';
import { readOrEmpty } from '../../util/files.ts';

/** A process. Its start time distinguishes it from a later one with the same pid. */
export interface ProcessIdentity {
  pid: number;
  /** Clock ticks since boot on Linux, or the start date from ps on other systems. */
  startedAt: string;
}

/** Returns the process that has this pid now; undefined if there is none, or if it is a zombie. */
export function identify(pid: number): ProcessIdentity | undefined {
  const startedAt = process.platform === 'linux' ? fromProc(pid) : fromPs(pid);
  return startedAt === undefined ? undefined : { pid, startedAt };
}

/** proc_pid_stat(5): field 3 is the state, field 22 the start time; the name before them may contain spaces and ")". */
function fromProc(pid: number): string | undefined {
  const stat = readOrEmpty(`/proc/${pid}/stat`);
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields[0] === 'Z' || fields[0] === 'X' ? undefined : fields[19];
}

function fromPs(pid: number): string | undefined {
  try {
    const shown = execFileSync('ps', ['-o', 'state=,lstart=', '-p', String(pid)], {
      encoding: 'utf8',
      env: { ...process.env, LC_ALL: 'C' },
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const [state = '', ...lstart] = shown.trim().split(/\s+/);
    return state === '' || state.startsWith('Z') ? undefined : lstart.join(' ');
  } catch {
    return undefined;
  }
}

export function identityText({ pid, startedAt }: ProcessIdentity): string {
  return `${pid} ${startedAt}\n`;
}

/** Returns the process in the folder's pid file, if it is still running and its pid has not been reused. */
export async function runningFabric(directory: string): Promise<ProcessIdentity | undefined> {
  const text = await readFile(join(directory, pidFile), 'utf8').catch(() => '');
  const pid = Number(text.slice(0, text.indexOf(' ')));
  if (!Number.isSafeInteger(pid) || pid <= 1) return undefined;
  const found = identify(pid);
  return found !== undefined && identityText(found) === text ? found : undefined;
}
