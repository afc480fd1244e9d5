import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pidFile } from './config.ts';
import { processStat } from '../../util/programs/process-stat.ts';

/** A process. Its start time distinguishes it from a later one with the same pid. */
export interface ProcessIdentity {
  pid: number;
  /** Clock ticks since boot. */
  startedAt: string;
}

/** Returns the process that has this pid now; undefined if there is none, or if it is a zombie. */
export function identify(pid: number): ProcessIdentity | undefined {
  const stat = processStat(pid);
  return stat === undefined || stat.hasExited ? undefined : { pid, startedAt: stat.startTime };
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
