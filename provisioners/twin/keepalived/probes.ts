import { basename } from 'node:path/posix';

/**
 * Something that a health check needs in order to pass. For an `account`, `name` is the client that logs in.
 */
export interface Probe {
  kind: 'unit' | 'process' | 'program' | 'account' | 'host' | 'port';
  name: string;
  /** For a program or an account: the port that it connects to. */
  port?: string | undefined;
}

/** Matches options, including those that take a number, a user or an interface. */
const options = String.raw`(?:-[uUI]\s+\S+\s+|-(?![uUI]\s)\S+\s+(?:\d+\s+)?)*`;
/** Matches a name or an address, but not a plain number. */
const name = String.raw`["']?(?!\d+(?![\w.]))([\w/][\w@./-]*)`;

/** The usual ways to test for a unit, a process, a host or a port. The first group is its name. */
const patterns: readonly (readonly [Probe['kind'], string])[] = [
  ['unit', String.raw`\bsystemctl\s+${options}(?:is-active|status)\s+${options}${name}`],
  ['unit', String.raw`(?:\bservice\s+|/etc/init\.d/)([\w@.-]+)\s+status\b`],
  ['process', String.raw`\b(?:pidof|pgrep|(?:killall|pkill)\s+-0)\s+${options}${name}`],
  ['process', String.raw`\bps\s+(?:[^|]*\s)?-C\s*${name}`],
  ['process', String.raw`\bps\s[^|]*(?:\|\s*grep\s+-v[^|]*)*\|\s*e?grep\s+(?!-v)${options}${name}`],
  ['process', String.raw`\bkill\s+-0\s.*/([\w.-]+)\.pid\b`],
  ['host', String.raw`\bping\s+${options}${name}`],
  ['host', String.raw`/dev/tcp/([\w.-]+)/`],
  ['host', String.raw`\bwget\b[^|;]*\bhttps?://([\w.-]+)`],
  ['port', String.raw`/dev/tcp/[^/\s]+/(\d+)`],
  ['port', String.raw`\b(?:ss|netstat|lsof)\s.*?[:\s"'](\d{2,5})(?![\w.])`],
];

/** Programs that health checks often call, and that the image of twins lacks. */
const absentPrograms = [
  ...['curl', 'nc', 'ncat', 'netcat', 'nmap', 'telnet', 'dig', 'nslookup'],
  ...['docker', 'podman', 'redis-cli', 'ldapsearch'],
];

/** The clients of databases, with their ports. The twin's databases do not have the user's accounts. */
const databaseClients = new Map([
  ['mysql', '3306'],
  ['mysqladmin', '3306'],
  ['psql', '5432'],
]);

/** Matches the program at the start of a command. */
const programPattern =
  /(?:^|[;|&(`!]|\b(?:if|then|do|while|until|exec|timeout \S+)\s)\s*(?:\/\S*\/)?([\w-]+)(?=\s|$)/g;
/** Matches a command that only prints a message, whose words mean nothing. */
const messagePattern = /\b(?:echo|logger|printf)\s(?:(?!\$\()[^;|&>`])*/g;

/**
 * Returns what a check tests for. It knows only the usual commands.
 * @param lines the command of the check, followed by the statements of its scripts
 */
export function probesIn(lines: readonly string[]): Probe[] {
  return withValues(lines).flatMap((written) => {
    // `grep [n]ginx` is the usual way to keep grep from finding itself.
    const line = written.replace(messagePattern, '').replace(/\[(\w)\]/g, '$1');
    return [...programsIn(line), ...namedIn(line), ...pagesIn(line)];
  });
}

/** Fills in the arguments of the check, and variables that are set to a single word. */
function withValues(lines: readonly string[]): string[] {
  const words = lines[0]?.split(' ') ?? [];
  const values = new Map(words.map((word, n) => [String(n), word]));
  return lines.map((written) => {
    const line = written.replace(
      /\$\{?(\w+)\}?/g,
      (whole, variable: string) => values.get(variable) ?? whole,
    );
    const [, variable, value = ''] = /^(\w+)=["']?([\w@.:/-]+)["']?$/.exec(line) ?? [];
    if (variable !== undefined) values.set(variable, value);
    return line;
  });
}

function namedIn(line: string): Probe[] {
  return patterns.flatMap(([kind, pattern]) =>
    [...line.matchAll(new RegExp(pattern, 'g'))].map(([, found = '']) => ({
      kind,
      name: basename(found).replace(/\.service$/, ''),
    })),
  );
}

function programsIn(line: string): Probe[] {
  return [...line.matchAll(programPattern)].flatMap(([, program = '']): Probe[] => {
    if (absentPrograms.includes(program)) return [{ kind: 'program', name: program, port: portIn(line) }];
    const port = databaseClients.get(program);
    return port === undefined ? [] : [{ kind: 'account', name: program, port }];
  });
}

/** Returns the port of a page that wget fetches. */
function pagesIn(line: string): Probe[] {
  const port = /\bwget\b/.test(line) ? portIn(line) : undefined;
  return port === undefined ? [] : [{ kind: 'port', name: port }];
}

/** Returns the port of a URL, or the number after a host, as in `nc -z localhost 2049`. */
function portIn(line: string): string | undefined {
  const [, scheme, port] = /\b(https?):\/\/[^\s:/"']+(?::(\d+))?/.exec(line) ?? [];
  if (scheme === undefined) return /(?:localhost|\d\.\d+)[\s:]+(\d+)\b/.exec(line)?.[1];
  return port ?? (scheme === 'https' ? '443' : '80');
}
