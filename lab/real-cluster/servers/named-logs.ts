import type { HealthyLine } from '../../results/record.ts';
import { noApplicationLogs, readApplicationLogs } from '../../run/inspection/application-logs.ts';
import type { InspectedMachine } from '../../run/inspection/replies.ts';
import { healthyLinesOf } from '../../software/run-logs.ts';
import { parseLog } from '../../software/syslog.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';

/** The log files that the user has named. On a real server, lab reads no others. */
export interface NamedLogs {
  /** Returns the problems that the files have already. @throws UsageError if no server can read one of them */
  start(signal: AbortSignal): Promise<HealthyLine[]>;
  /** Returns what the files have gained on these servers, in the format of syslog. */
  read(names: readonly string[], signal: AbortSignal): Promise<{ node: string; line: string }[]>;
}

export function namedLogs(servers: readonly InspectedMachine[], paths: readonly string[]): NamedLogs {
  const logs = noApplicationLogs();
  const readOn = (
    machines: readonly InspectedMachine[],
    signal: AbortSignal,
  ): Promise<(readonly string[])[]> =>
    Promise.all(machines.map((machine) => readApplicationLogs(machine, logs, { paths, signal })));
  const takeLines = (): { node: string; line: string }[] =>
    Object.entries(logs.lines).flatMap(([node, lines]) => lines.splice(0).map((line) => ({ node, line })));
  return {
    start: async (signal) => {
      if (paths.length === 0) return [];
      const unread = await readOn(servers, signal);
      // A file on the disk of the service is only on the active server.
      const missing = paths.find((path) => unread.every((each) => each.includes(path)));
      if (missing !== undefined)
        throw new UsageError(
          `no server can read the file ${inQuotes(missing)}`,
          'check the path of --log, and log in as root or add --sudo',
        );
      return healthyLinesOf(takeLines().flatMap(({ node, line }) => parseLog(node, line)));
    },
    read: async (names, signal) => {
      if (paths.length > 0)
        await readOn(
          servers.filter(({ name }) => names.includes(name)),
          signal,
        );
      return takeLines();
    },
  };
}
