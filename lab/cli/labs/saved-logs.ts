import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { failedLabs, failedLogsDirectory } from '../../run/cluster/lab-folder.ts';
import { UsageError } from '../../util/errors.ts';
import { readOrEmpty } from '../../util/files/files.ts';

export interface LogPart {
  node: string;
  /** `console`, or the path or name of a file of the node. */
  source: string;
  text: string;
}

/** A command needs the machines of a lab of which only logs are left. */
export class RemovedLabError extends UsageError {
  readonly lab: string;

  constructor(lab: string) {
    super(
      `the start of cluster ${lab} did not finish, and its machines have been removed`,
      `'lab logs --name ${lab}' shows their logs; 'lab up' leaves the machines running if the start fails`,
    );
    this.lab = lab;
  }
}

/** Returns the lab whose failed start has left logs: the wanted one, or else the only one. */
export async function labWithSavedLogs(
  home: string,
  wanted: string | undefined,
): Promise<string | undefined> {
  const names = await failedLabs(home);
  if (wanted !== undefined) return names.find((name) => name === wanted);
  return names.length === 1 ? names[0] : undefined;
}

/** Returns the last lines of each log that was saved when the start of a lab failed. */
export async function savedLogs(home: string, name: string, lines: number): Promise<LogPart[]> {
  const folder = join(failedLogsDirectory(home, name), 'nodes');
  const parts: LogPart[] = [];
  for (const node of await namesIn(folder))
    for (const file of await namesIn(join(folder, node))) {
      const lastLines = readOrEmpty(join(folder, node, file))
        .trimEnd()
        .split('\n')
        .slice(-lines);
      parts.push({
        node,
        source: file === 'console.log' ? 'console' : file,
        text: `${lastLines.join('\n')}\n`,
      });
    }
  return parts;
}

async function namesIn(folder: string): Promise<string[]> {
  const names = await readdir(folder).catch(() => []);
  return names.sort();
}
