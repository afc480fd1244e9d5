import type { EventKind } from '../../results/events/event-kinds.ts';
import type { MonitorEvent } from '../../stack.ts';
import { syslogLine } from '../syslog.ts';
import type { Wording } from '../wording.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';

/** The programs whose lines `parseKeepalivedLine` reads. */
const keepalivedPrograms = /^Keepalived/;

/** Parses a line of syslog. Every line of keepalived becomes an event. */
export function parseKeepalivedLine(line: string): MonitorEvent<EventKind> | undefined {
  const parsed = syslogLine(line);
  if (parsed === undefined || !keepalivedPrograms.test(parsed.tag)) return undefined;
  const state = /\b(?:Entering|Now in) (MASTER|BACKUP|FAULT) (?:STATE|(?<=Now in FAULT )state)/.exec(
    parsed.text,
  )?.[1];
  const kind = state === undefined ? 'log' : state === 'MASTER' ? 'became-master' : 'became-backup';
  return { source: 'cluster', kind, text: parsed.text.trim(), guestMs: parsed.guestMs };
}

/** Returns the VRRP instance that a line is about. */
export const instanceIn = (text: string): string | undefined =>
  /^(?:VRRP_Instance)?\(([^)]+)\)/.exec(text)?.[1];

export const keepalivedWording = {
  labels: {
    'check-failed': /VRRP_Script\((?<resource>[^)]+)\) (?:failed|timed[_ ]out)/,
    'fault-state': /Entering FAULT STATE|Now in FAULT state/,
    'master-to-be': /Transition to MASTER STATE/,
    'master-silent': /\) Receive advertisement timeout/,
    'master-resigned': /\) (?:(?:sent|sending) 0 priority|Backup received priority 0)/,
    'startup-delayed': /Delaying startup for (?<value>[\d.]+) seconds/,
    'message-rejected': /advertisement interval mismatch|\) wrong version|invalid passwd|Invalid auth type/,
  },
  topics: {
    advertisements: /advert|version|VRID|passw|auth/i,
    priority: /effective priority/,
    election: /\b(?:higher|lower) priority/,
  },
  managerLine: keepalivedPrograms,
  trouble: [/\b(?:higher|lower|effective) priority/],
  firstStart: /Script user 'keepalived_script' does not exist|SECURITY VIOLATION|script \S+ is not used/,
} satisfies Wording;

/** Returns a command that prints the last change of state of a VRRP instance. */
export const lastStateCommand = (instance: string, log: string): string =>
  `grep -aiF ${shellQuote(`(${instance}) Entering `)} ${log} | tail -n 1`;

export const entersFault = (line: string): boolean => /entering fault/i.test(line);
