import type { Lab } from '../../provider.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { applicationLogFiles, noApplicationLogs } from '../inspection/application-logs.ts';
import { readLogsOfServers } from '../inspection/inspect-lab.ts';
import { InterruptedError, ignoring, messageOf } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';

const keptBytes = 2_000_000;

/** Returns console output and log files of every node. The keys are paths below the folder of the run. */
export async function collectLogs(
  lab: Lab,
  paths: readonly string[],
  { hurry = false } = {},
): Promise<Map<string, string>> {
  const files = new Map<string, string>();
  // Read the consoles (files on the host) first, so that host I/O timing cannot change the order in which the
  // guests are queried.
  for (const machine of lab.machines)
    files.set(`nodes/${machine.name}/console.log`, await lab.console(machine.name, 2000));
  await Promise.all(
    lab.machines.map(async (machine) => {
      for (const path of paths) {
        const name = `nodes/${machine.name}/${path.split('/').at(-1) ?? 'log'}`;
        try {
          const { stdout } = await machine.exec(
            `[ ! -r ${shellQuote(path)} ] || tail -c ${keptBytes} ${shellQuote(path)}`,
            { timeoutMs: hurry ? 5000 : 30_000 },
          );
          if (stdout !== '') files.set(name, stdout);
        } catch (error) {
          // Skip the node's other files, because each of them would time out as well.
          files.set(name, `could not be read: ${messageOf(error)}\n`);
          return;
        }
      }
    }),
  );
  return files;
}

/**
 * Returns what the applications on the servers have logged in their own files, by paths below the folder of
 * the run.
 * @param logs what has been read already
 */
export async function collectApplicationLogs(
  lab: Lab,
  signal: AbortSignal,
  logs = noApplicationLogs(),
): Promise<[path: string, text: string][]> {
  if (!signal.aborted) await readLogsOfServers(lab, logs, { signal }).catch(ignoring(InterruptedError));
  return applicationLogFiles(logs);
}

/** Returns true if something has failed that an application may have commented on. */
export function hasFailure(events: readonly TimelineEvent[]): boolean {
  return events.some(({ kind, shows = '' }) => kind === 'resource-failed' || shows.endsWith('-failed'));
}
