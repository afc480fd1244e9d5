import { guestProgram } from '../../util/programs/guest-program.ts';

const requestFiles = [
  'http-request.pl',
  'address-page.pl',
  'address-request.pl',
  'address-redirect.pl',
] as const;
const databaseFiles = ['attempts.pl', 'database-server.pl', 'database-succession.pl'] as const;
const databaseToolFiles = ['tool-common.pl', ...databaseFiles, 'database-hosts.pl'] as const;

/** The programs that run on clients, each with the Perl files that are concatenated to build it. */
export const clientPrograms = {
  'file-writer': ['common.pl', 'file-writer.pl', 'write-loop.pl'],
  'http-writer': ['common.pl', 'http-writer.pl'],
  'connection-probe': ['common.pl', 'http-request.pl', 'connection-probe.pl', 'write-loop.pl'],
  'address-probe': ['common.pl', 'attempts.pl', ...requestFiles, 'address-probe.pl', 'write-loop.pl'],
  'commit-writer': ['common.pl', ...databaseFiles, 'commit-writer.pl', 'write-loop.pl'],
  'ask-database': [...databaseToolFiles, 'ask-database.pl'],
  'drop-table': [...databaseToolFiles, 'drop-table.pl'],
  application: ['common.pl', 'application.pl'],
  'lock-holder': ['common.pl', 'lock-common.pl', 'lock-holder.pl'],
  'lock-contender': ['common.pl', 'lock-common.pl', 'lock-contender.pl'],
} as const;

interface ProgramOptions {
  /** False for a file system that refuses O_DIRECT. */
  isDirect?: boolean;
  /** True if the operations that were due during a stall are not made up afterwards. */
  skipsMissed?: boolean;
}

export function clientProgram(
  name: keyof typeof clientPrograms,
  { isDirect = true, skipsMissed = false }: ProgramOptions = {},
): string {
  const values = {
    syncFlags: isDirect ? 'O_DIRECT | O_DSYNC' : 'O_DSYNC',
    // A writer that lags further starts a new schedule.
    maxLagMs: skipsMissed ? '$interval' : '60e3',
  };
  return clientPrograms[name].map((file) => guestProgram(new URL(file, import.meta.url), values)).join('\n');
}

/** Returns the Perl function `ask`, for a program that is not a writer. */
export const addressRequestProgram = (): string =>
  requestFiles.map((file) => guestProgram(new URL(file, import.meta.url))).join('\n');

/** Returns the value of the header Host, as a browser sends it (RFC 9110, 7.2). */
export const hostHeaderOf = (host: string, port: number, defaultPort = 80): string =>
  port === defaultPort ? host : `${host}:${port}`;
