import { readdir, readFile } from 'node:fs/promises';

/** Returns the pids of the processes whose arguments match, the program first. It finds none except on Linux. */
export async function findProcesses(matches: (words: string[]) => boolean): Promise<number[]> {
  if (process.platform !== 'linux') return [];
  const found: number[] = [];
  for (const entry of await readdir('/proc')) {
    const pid = Number(entry);
    if (!Number.isInteger(pid)) continue;
    const commandLine = await readFile(`/proc/${entry}/cmdline`, 'utf8').catch(() => '');
    if (matches(commandLine.split('\0'))) found.push(pid);
  }
  return found;
}
