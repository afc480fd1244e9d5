import { withoutSecrets } from '../util/secrets.ts';

/** A line of a log. Its text begins with the name of the program, unless that is the kernel. */
export interface LogLine {
  atMs: number;
  node?: string | undefined;
  text: string;
}

/** Splits off the time stamp at the beginning of a line of rsyslog, or of `drbdsetup events2 --timestamps`. */
export function stampOf(line: string): { guestMs: number; rest: string } | undefined {
  const [, stamp, fraction, zone, rest] =
    /^(\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2})(?:\.(\d{1,9}))?(Z|[+-]\d{2}:\d{2}) +(.*)$/.exec(line) ?? [];
  if (stamp === undefined || zone === undefined || rest === undefined) return undefined;
  const wholeMs = Date.parse(`${stamp}${zone}`);
  if (Number.isNaN(wholeMs)) return undefined;
  return { guestMs: wholeMs + Number(`0.${fraction ?? '0'}`) * 1000, rest };
}

/** Splits a line `<RFC 3339 stamp> <node> <tag>[<pid>]: <text>`. */
export function syslogLine(line: string): { guestMs: number; tag: string; text: string } | undefined {
  const stamped = stampOf(line);
  if (stamped === undefined) return undefined;
  const [, tag, text] = /^\S+ (.+?)(?:\[\d+\])?: +(.*)$/.exec(stamped.rest) ?? [];
  return tag === undefined || text === undefined ? undefined : { guestMs: stamped.guestMs, tag, text };
}

/** Returns the lines of a file in the format of syslog, with the times of the node's own clock. */
export function parseLog(node: string, log: string): LogLine[] {
  return log.split('\n').flatMap((line) => {
    const parsed = syslogLine(line);
    if (parsed === undefined) return [];
    const text = parsed.text.replace(/^\[ *\d+(?:\.\d+)?\]:? +/, '').trim();
    return { atMs: parsed.guestMs, node, text: parsed.tag === 'kernel' ? text : `${parsed.tag}: ${text}` };
  });
}

/** The words with which any program reports trouble. */
const trouble =
  /\b(?:err(?:or)?s?|warn(?:ing)?|crit(?:ical)?|emerg|fatal|fail(?:s|ed|ure|ing)?|timed[ _]out|timeout|expired|cannot|can't|could ?n[o']t|did not|unable|refus\w+|reject\w+|denied|invalid|unknown option|missing|not (?:found|set|running|installed|configured)|no such|no space|busy|in use|held|blocked|waiting for|kill(?:ed|ing)|abort\w*|corrupt\w*|read-only|split-brain|is down|fault|(?:higher|lower|effective) priority)\b|\boutput \[/i;

/** Lines that have such a word, and only repeat another line or appear on every healthy cluster. */
const noise = new RegExp(
  [
    /^(?:chronyd|rsyslogd|sshd|cron|dbus-daemon|systemd-\w+|\(udev-worker\)|lab-\w+)\b/i,
    /\b(?:Calculated transition|Transition \d+|State transition|Input I_|is unrunnable|Setting \S+\[|Scheduling node)/,
    /\b(?:Actions:|Unexpected result|is implicit|unexpectedly down|Stonith\/shutdown of|empty value in mapping)/,
    /\b(?:no active links|Failed to receive the leave|Watchdog not enabled|missing a recovery key|Blind faith)/,
    /\b(?:Logging daemon is disabled|Core dumps could be lost|No STONITH device|Shared disks are not protected)/,
    /^(?:Kernel c|C)ommand line:|^(?:ACPI|acpi|pci|PCI|tsc|x86|audit|clocksource|Modules linked)|module verification/,
    /helper command: |^(?:block )?drbd\S* ?\S*: (?:\w+\( |sock_|short read|meta connection|error receiving)|hung_task_timeout/,
  ]
    .map(({ source }) => source)
    .join('|'),
);

export function reportsTrouble({ text }: Pick<LogLine, 'text'>): boolean {
  return trouble.test(text) && !noise.test(text);
}

export interface Reason {
  node: string;
  /** Empty for the kernel. */
  program: string;
  text: string;
  /** How often it was logged, with whatever numbers. */
  times: number;
}

/** Lines that differ only in their numbers say the same. */
export const shapeOf = (text: string): string => text.replace(/\d+/g, '0');

/**
 * Returns the distinct lines that best explain a failure, without secrets. A cluster manager mostly passes on what an agent, a unit or
 * the kernel has reported, so its lines come last.
 * @param resource lines that name it come first
 */
export function reasonsIn(lines: readonly LogLine[], most: number, resource?: string): Reason[] {
  const found = new Map<string, Reason & { rank: number }>();
  for (const { node = '', text: line } of lines.filter(reportsTrouble)) {
    const [, program = '', text = line] = /^(?!notice|warning|error)([^\s:]+): (.*)$/s.exec(line) ?? [];
    const bare = withoutSecrets(text.replace(/^(?:notice|info|warn(?:ing)?|error|crit): +/i, ''));
    const isManager = /^(?:pacemaker|corosync|heartbeat|ResourceManager|notice|warning|error)/.test(line);
    const rank = (isManager ? 2 : 0) + (resource !== undefined && line.includes(resource) ? 0 : 1);
    const reason = found.get(shapeOf(bare)) ?? { node, program, text: bare.slice(0, 240), times: 0, rank };
    if (reason.node === node && reason.program === program) reason.times += 1;
    found.set(shapeOf(bare), reason);
  }
  return [...found.values()]
    .sort((a, b) => a.rank - b.rank)
    .slice(0, most)
    .map(({ node, program, text, times }) => ({ node, program, text, times }));
}
