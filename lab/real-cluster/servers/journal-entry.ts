import { z } from 'zod';
import { validJson } from '../../util/input/strict-schema.ts';

export interface JournalEntry {
  cursor: string;
  boot: string;
  /** When journald received it: since the boot, and on the wall clock. */
  sinceBootMs: number;
  receivedMs: number;
  /** When it was logged, on the wall clock. */
  loggedMs: number;
  program: string;
  message: string;
}

const microseconds = z
  .string()
  .regex(/^\d{1,16}$/)
  .transform((digits) => Number(digits) / 1000);

/** journalctl prints bytes for a text that is not valid UTF-8, and null for one that is too long. */
const text = z
  .union([z.string(), z.array(z.int()).transform((bytes) => Buffer.from(bytes).toString())])
  .optional()
  .catch(undefined);

const JsonEntry = z.object({
  __CURSOR: z.string().regex(/^[\w=;]+$/),
  _BOOT_ID: z.string(),
  __MONOTONIC_TIMESTAMP: microseconds,
  __REALTIME_TIMESTAMP: microseconds,
  _SOURCE_REALTIME_TIMESTAMP: microseconds.optional().catch(undefined),
  SYSLOG_IDENTIFIER: text,
  _COMM: text,
  MESSAGE: text,
});

/** Parses a line of `journalctl --output json`. */
export function parseJournalEntry(line: string): JournalEntry | undefined {
  const entry = validJson(JsonEntry, line);
  if (entry === undefined) return undefined;
  return {
    cursor: entry.__CURSOR,
    boot: entry._BOOT_ID,
    sinceBootMs: entry.__MONOTONIC_TIMESTAMP,
    receivedMs: entry.__REALTIME_TIMESTAMP,
    loggedMs: entry._SOURCE_REALTIME_TIMESTAMP ?? entry.__REALTIME_TIMESTAMP,
    program: entry.SYSLOG_IDENTIFIER ?? entry._COMM ?? 'unknown',
    message: entry.MESSAGE ?? '',
  };
}

const maxMessageLength = 2000;

/** Returns an entry as rsyslog would write it, which is the format that lab's parsers read. */
export function asSyslogLine(node: string, { loggedMs, program, message }: JournalEntry): string {
  const oneLine = `${program}: ${message.slice(0, maxMessageLength)}`.replaceAll(/[\r\n]+/g, '; ');
  return `${new Date(loggedMs).toISOString()} ${node} ${oneLine}`;
}
