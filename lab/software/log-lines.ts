import { withoutSecrets } from '../util/text/secrets.ts';

/** A line of a log. Its text begins with the name of the program, except for kernel lines. */
export interface LogLine {
  atMs: number;
  node?: string | undefined;
  source?: string;
  text: string;
}

/**
 * Splits off the time stamp at the beginning of a line of rsyslog, or of `drbdsetup events2 --timestamps`.
 */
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
    const where = { atMs: parsed.guestMs, node };
    return parsed.tag === 'kernel'
      ? { ...where, source: 'kernel', text }
      : { ...where, text: `${parsed.tag}: ${text}` };
  });
}

/** Words that indicate a problem in any program's log. */
const trouble = anyOf(
  /\b(?:err(?:or)?s?|warn(?:ing)?|crit(?:ical)?|emerg|fatal|fail(?:s|ed|ure|ing)?|fault|abort\w*|kill(?:ed|ing))\b/,
  /\b(?:cannot|can't|could ?n[o']t|did not|unable|refus\w+|reject\w+|denied|invalid|unknown (?:option|parameter|keyword|file ?system)|unrecognized|wrong|bad|mismatch\w*|incompatible|broken|unsafe)\b/,
  /\b(?:missing|not (?:found|set|running|installed|configured)|no such|no space|is down|dead|corrupt\w*|read-only)\b/,
  /\b(?:timed[ _]out|(?<!-)timeout|does not (?:match|exist)|expired|busy|in use|held|locked|blocked|waiting for|split-brain)\b/,
  /\b(?:higher|lower|effective) priority|\boutput \[|Scheduled restart|unmet condition|ordering cycle|repeated too quickly/,
);

const noise = anyOf(
  // Programs that have nothing to do with the cluster, and what every boot logs.
  /^(?:chronyd|rsyslogd|sshd|cron|dbus-daemon|systemd-\w+|\(udev-worker\)|lab-\w+)\b/,
  /^(?:Kernel )?command line:|^(?:acpi|pci|tsc|x86|audit|clocksource|Modules linked)|module verification/,
  // Messages that healthy clusters log too.
  /no active links|Watchdog not enabled|missing a recovery key|Blind faith|empty value in mapping|No pkts missing|: 1 lost packet/,
  /Logging daemon is disabled|Core dumps could be lost|Consider setting|No STONITH device|disks are not protected/,
  /Failed to read \/var\/lib\/nfs\/state: Success|cld_pipe_read_msg|systemd-ssh-generator/,
  /^systemd: (?:systemd-|getty|first-boot|\S*gss).*unmet condition|\(Condition(?!Path|File)|\(Condition\w+=!?\/(?:sys|proc)\//,
  /is not a TTY|pam_unix|cldcb: |shutdown host module|loop_device_mapping|nfs-idmapd is not running|INFO: Running (?:start|stop) for/,
  // Messages that only repeat an event or another line.
  /\btransition \d|State transition|Input I_|is unrunnable|Setting \S+\[|Scheduling node|Actions:(?!.*blocked)/,
  /Result of \w+ operation (?:[^(]*$|.*(?:Timed Out|inactive|\(failed\)$))|Unexpected result \(|is implicit|is unclean$/,
  /unexpectedly down|Stonith\/shutdown of|Failed to receive the leave|hung_task_timeout|: DRBD_CONF=/,
  /Called drbdadm|Exit code \d+$|Command (?:output|stderr): *$|\bMSG[[:]|Generic error$|callbacks suppressed|helper command: /,
  /^(?:block )?drbd\S*(?: \S+){0,2}: (?:\w+\( |sock_|short read|meta connection|error receiving)/,
);

function anyOf(...patterns: RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'), 'i');
}

/** Matches a cluster manager's line, which begins with the program's name or with a severity. */
const managerLine = /^(?:pacemaker|corosync|heartbeat|ResourceManager|Keepalived|notice|warning|error)/;

export function reportsTrouble({ text }: Pick<LogLine, 'text'>): boolean {
  // An agent's line begins with the id of its resource, which may be any word.
  return trouble.test(text.replace(/^\S+\(\S+\): /, '')) && !noise.test(text);
}

/** Returns true if a line is from an agent or a service, whose progress may explain a wait. */
export function reportsProgress({ source, text }: LogLine): boolean {
  return (
    source !== 'kernel' && !managerLine.test(text) && !/^(?:systemd|smtpd): /.test(text) && !noise.test(text)
  );
}

/** A log line as reports quote it, to explain a failure or a wait. */
export interface Quote {
  node: string;
  /** Empty for the kernel. */
  program: string;
  text: string;
  /** True if the line reports a problem, false if it reports progress. */
  isTrouble: boolean;
  /** True if the text is the exit reason that a resource agent gave Pacemaker. */
  isExitReason?: boolean;
  /** How often this line occurs in the period that was searched. There may be more occurrences after it. */
  times: number;
  atMs?: number;
}

/**
 * Replaces every number with 0, so that lines that differ only in numbers compare equal. Digits in names such
 * as db1 are kept.
 */
export const withoutNumbers = (text: string): string =>
  text.replace(/(?<![a-z\d])(?:\d[\dxa-f]*|[\da-f]{16,})/g, '0');

/** Returns a line as reports quote it, without its severity and without secrets. */
export function reasonOf(line: LogLine): Quote {
  const named =
    line.source === 'kernel'
      ? null
      : /^(?!notice|warning|error|info:)([^\s:]+): (?:\1: )?(.*)$/s.exec(line.text);
  const [, program = '', message = line.text] = named ?? [];
  const text = withoutSecrets(
    message
      .replace(/^(?:notice|info|warn(?:ing)?|error|crit): +/i, '')
      // nginx adds its own time and process, and the whole request.
      .replace(/^[\d/: ]+\[\w+\] \d+#\d+: (?:\*\d+ )?|, client: \S+, server: .*/g, '')
      .replace(/#012|\\n(?:ocf-exit-reason:)?/g, '; ')
      // Pacemaker logs "(   nfs01   )". Remove the padding, or the whole column before "due to required", to
      // save width.
      .replace(
        /\( +(.*?) +\)( +due to required)?/,
        (_, server: string, reason?: string) => reason ?? `(${server})`,
      )
      .replace(/ {2,}/g, ' '),
  );
  const shortened = text.length > 200 ? `${text.slice(0, 200)}…` : text;
  return { node: line.node ?? '', program, text: shortened, isTrouble: reportsTrouble(line), times: 1 };
}

/** Pacemaker adds these remarks to a result itself, where it otherwise puts the agent's exit reason. */
const ownRemark =
  /^(?:Resource agent did not complete|inactive$|failed$|Process interrupted|Investigate reason for timeout)/;

/**
 * Returns the exit reason of a resource agent, from a line in which Pacemaker reports the result of an
 * operation.
 */
export function exitReasonOf({ text }: Pick<LogLine, 'text'>): string | undefined {
  const [, ofResult, ofDecision] =
    /Result of \w+ operation for \S+ on \S+: [^(]+\((.+)\)$|because of \w+ failure \([^:]+: (.+)\)$/.exec(
      text,
    ) ?? [];
  const reason = ofResult ?? ofDecision;
  return reason === undefined || ownRemark.test(reason) ? undefined : withoutSecrets(reason);
}

/**
 * Returns 0 for an exit reason, 1 for an error, 2 for a warning or a problem without a level, and 3 for
 * anything else.
 */
function severityOf(line: LogLine, { isTrouble, isExitReason }: Quote): number {
  if (isExitReason === true) return 0;
  const level = /^(?:[^\s:]+: )*?(info|debug|warn(?:ing)?|error|crit|emerg): /i
    .exec(line.text)?.[1]
    ?.toLowerCase();
  if (!isTrouble || level === 'info' || level === 'debug') return 3;
  return level?.startsWith('warn') === true || managerLine.test(line.text) ? 2 : 1;
}

/**
 * Among lines of one severity, those of the resource's agent come first, then those of other programs, the
 * kernel and the manager.
 */
function originRankOf(line: LogLine, isOwn: boolean): number {
  if (isOwn) return 0;
  if (managerLine.test(line.text)) return 3;
  return line.source === 'kernel' ? 2 : 1;
}

/** Matches the lines of a resource agent, which begin with its type and the id of its resource. */
const agentLine = /^[\w/.-]+\((?!default\))|_monitor_0@|Result of \w+ operation/;

/**
 * Returns the distinct lines that best explain a failure: an agent's exit reason, then errors, then warnings.
 * A line that only informs is returned only if neither an agent nor a service has reported a problem.
 * @param resource if set, the lines of other agents are left out, and lines that report progress are
 *   considered too
 */
export function reasonsIn(lines: readonly LogLine[], maxCount: number, resource?: string): Quote[] {
  const found = new Map<string, { quote: Quote; severity: number; origin: number }>();
  const progress = resource === undefined ? [] : lines.filter(reportsProgress).reverse();
  const withExitReason = lines.filter(
    (line) => line.text.includes(` for ${resource} on `) && exitReasonOf(line),
  );
  for (const line of new Set([...withExitReason, ...lines.filter(reportsTrouble), ...progress])) {
    const quote = withExitReason.includes(line)
      ? exitReasonQuote(line)
      : { ...reasonOf(line), atMs: line.atMs };
    const { node, program, text, isExitReason = false } = quote;
    const isOwn = resource !== undefined && (isExitReason || isAboutResource(resource, program, text));
    if (resource !== undefined && !isOwn && agentLine.test(`${program} ${text}`.trim())) continue;
    const known = found.get(withoutNumbers(text))?.quote;
    if (known === undefined)
      found.set(withoutNumbers(text), {
        quote,
        severity: severityOf(line, quote),
        origin: originRankOf(line, isOwn),
      });
    else if (known.isExitReason === true && known.program === '' && agentLine.test(program))
      known.program = program;
    else if (known.node === node && known.program === program && known.text === text) known.times += 1;
  }
  const all = [...found.values()];
  const hasProblem = all.some(({ severity, origin }) => severity < 3 && origin <= 1);
  return all
    .filter(({ severity }) => severity < 3 || !hasProblem)
    .sort((a, b) => rankOf(a) - rankOf(b))
    .slice(0, maxCount)
    .map(({ quote }) => quote);
}

/**
 * The manager only passes on what an agent has reported, so even the agent's information comes before the
 * manager's warning.
 */
function rankOf({ severity, origin }: { severity: number; origin: number }): number {
  return severity === 3 && origin === 0 ? 22.5 : 10 * severity + origin;
}

function exitReasonQuote(line: LogLine): Quote {
  const { node = '', atMs } = line;
  return {
    node,
    program: '',
    text: exitReasonOf(line) ?? '',
    isTrouble: true,
    isExitReason: true,
    times: 1,
    atMs,
  };
}

/**
 * Returns true if a line is from the agent of a resource, directly or through Pacemaker, or about its unit.
 */
export function isAboutResource(resource: string, program: string, text: string): boolean {
  const isOutput = text.startsWith(`${resource}_`) && text.includes(' output [');
  return isOutput || text.startsWith(`${resource}.service: `) || program.split(/[()]/).includes(resource);
}

/**
 * Returns true for the line with which Linux reports an oops or a panic. A crash triggered through sysrq does
 * not count.
 */
export function isKernelCrash(line: string): boolean {
  return /^(?:BUG: |Oops: |kernel BUG at |general protection fault|Kernel panic - (?!not syncing: sysrq ))/.test(
    line,
  );
}
