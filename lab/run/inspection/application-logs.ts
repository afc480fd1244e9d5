import { z } from 'zod';
import { guestScript } from '../../util/programs/guest-program.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';
import { outputOf, type InspectedMachine } from './replies.ts';

/** What has been read so far of the log files that applications write themselves. */
export const ApplicationLogs = z.strictObject({
  /** The size of each file when it was last read. */
  sizes: z.record(z.string(), z.number()),
  /** By server, in the format of syslog and without secrets. The path of the file is in place of the program. */
  lines: z.record(z.string(), z.array(z.string())),
});
export type ApplicationLogs = z.infer<typeof ApplicationLogs>;

export const noApplicationLogs = (): ApplicationLogs => ({ sizes: {}, lines: {} });

/** Only this much of a file is read at a time. */
const maxBytes = 32_768;
const maxLineLength = 500;

const script = (file: string): string => guestScript(new URL(file, import.meta.url), { maxBytes });

interface ReadOptions {
  /** The files to read. Default: the log files that lab finds. */
  paths?: readonly string[];
  signal: AbortSignal;
}

/**
 * Adds to `logs` what the log files of a server have gained.
 * @returns the paths that could not be read; all of them if the server did not answer
 */
export async function readApplicationLogs(
  machine: InspectedMachine,
  logs: ApplicationLogs,
  { paths, signal }: ReadOptions,
): Promise<readonly string[]> {
  const list = paths ? `printf '%s\\n' ${paths.map(shellQuote).join(' ')}` : script('log-files.sh');
  const program = `{\n${list}\n} | {\n${script('log-ends.sh')}\n}`;
  const command = `LC_ALL=C timeout 10 nice sh -c ${shellQuote(program)}`;
  const output = await outputOf(machine, command, { timeoutMs: 15_000, signal });
  if (typeof output !== 'string') return paths ?? [];
  const lines = output.split('\n').flatMap((reply) => newLinesIn(reply, machine.name, logs.sizes));
  (logs.lines[machine.name] ??= []).push(...lines);
  return [...output.matchAll(/^unreadable (.*)/gm)].map(([, path = '']) => path);
}

/** Returns the logs as files of a run, by their paths below its folder. */
export function applicationLogFiles({ lines }: ApplicationLogs): [path: string, text: string][] {
  return Object.entries(lines)
    .filter(([, own]) => own.length > 0)
    .map(([node, own]) => [`nodes/${node}/applications.log`, `${own.join('\n')}\n`]);
}

/** @param reply a line of log-ends.sh */
function newLinesIn(reply: string, node: string, sizes: ApplicationLogs['sizes']): string[] {
  const [, bytes, changed, zone = '', base64 = '', path] =
    /^(\d+) ([\d.]+) ([+-]\d{4}) (\S*) (.+)/.exec(reply) ?? [];
  if (path === undefined) return [];
  // A file in another place may be on the disk that moves with the service.
  const key = /^\/(?:var\/log|run|tmp)\//.test(path) ? `${node}:${path}` : path;
  const size = Number(bytes);
  const known = sizes[key] ?? 0;
  sizes[key] = size;
  const end = Buffer.from(base64, 'base64');
  // A file that has shrunk was rotated.
  const gained = size < known ? size : size - known;
  const text = end.subarray(Math.max(0, end.length - gained)).toString();
  if (text.includes('\0')) return [];
  const lines = withoutSecrets(text)
    .split(/\r?\n/)
    .slice(gained > end.length ? 1 : 0)
    .filter((line) => line.trim() !== '');
  const tag = path.replace(/[\s:()[\]]/g, '_');
  return dated(lines, zone, 1000 * Number(changed)).map(
    ({ atMs, message }) =>
      `${new Date(atMs).toISOString()} ${node} ${tag}: ${message.slice(0, maxLineLength)}`,
  );
}

/** The time at the beginning of a line, as PostgreSQL, MariaDB, nginx, Samba and most others write it. */
const leadingTime =
  /^\[?(\d{4})[-/](\d\d)[-/](\d\d)[T ]+(\d\d?):(\d\d:\d\d)(?:[.,](\d{1,3})\d*)? ?(Z|UTC|[+-]\d\d:?\d\d|[A-Z]{3,4}(?= \[\d))?\]?:? *(?:\[\d+\] +)?/;

/**
 * Separates each line from its time. A line without one continues the previous line, or else gets the time at
 * which the file was last changed.
 */
function dated(
  lines: readonly string[],
  zone: string,
  changedMs: number,
): { atMs: number; message: string }[] {
  let atMs = changedMs;
  return lines.map((line) => {
    const [time = '', year, month, day, hour = '', rest, fraction = '0', ownZone] =
      leadingTime.exec(line) ?? [];
    const offset = /^(?:Z|UTC)$/.test(ownZone ?? '') ? 'Z' : /^[+-]/.test(ownZone ?? '') ? ownZone : zone;
    const parsedMs = Date.parse(
      `${year}-${month}-${day}T${hour.padStart(2, '0')}:${rest}.${fraction}${offset}`,
    );
    if (time !== '' && !Number.isNaN(parsedMs)) atMs = parsedMs;
    return { atMs, message: line.slice(time.length).trim() };
  });
}
