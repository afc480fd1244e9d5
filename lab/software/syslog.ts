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
