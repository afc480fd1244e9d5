import type { MonitorEvent } from '../../../lab/stack.ts';
import type { EventKind } from '../../../lab/results/events/event-kinds.ts';
import { syslogLine } from '../../../lab/software/syslog.ts';

/** Returns OpenSMTPD's smtpd.conf(5) for the host that delivers mail to local mailboxes. */
export function mailHostConf(listenOn: string): string {
  return `listen on lo
listen on ${listenOn}
action keep mbox
match from any for local action keep
`;
}

/** smtpd.conf(5) of a machine that relays all its mail to `host`. */
export function mailRelayConf(host: string): string {
  return `listen on lo
action forward relay host smtp://${host}
match from local for any action forward
`;
}

/**
 * Parses a line of /var/log/mail.log (OpenSMTPD 6.8). Returns an event if mail from a server was delivered to
 * a mailbox.
 */
export function parseMailLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed?.tag !== 'smtpd') return undefined;
  const [, subject, user] =
    /\bmda delivery .*\bfrom=<[^@>]*@([a-z0-9-]+)[^>]*> .*\buser=(\S+) .*\bresult="?Ok\b/.exec(parsed.text) ??
    [];
  if (subject === undefined || user === undefined) return undefined;
  return {
    source: 'cluster',
    kind: 'alert-delivered',
    subject,
    text: `mail of ${subject} to ${user} was delivered`,
    guestMs: parsed.guestMs,
  };
}
