import { guestProgram } from '../../util/programs/guest-program.ts';

/** The programs that run on clients, each with the Perl files that are concatenated to build it. */
export const clientPrograms = {
  'file-writer': ['common.pl', 'file-writer.pl', 'write-loop.pl'],
  'http-writer': ['common.pl', 'http-writer.pl'],
  'sql-writer': ['common.pl', 'sql-writer.pl', 'write-loop.pl'],
  'connection-probe': ['common.pl', 'connection-probe.pl', 'write-loop.pl'],
  application: ['common.pl', 'application.pl'],
  'lock-holder': ['common.pl', 'lock-common.pl', 'lock-holder.pl'],
  'lock-contender': ['common.pl', 'lock-common.pl', 'lock-contender.pl'],
} as const;

/** @param isDirect false for a file system that refuses O_DIRECT */
export function clientProgram(name: keyof typeof clientPrograms, { isDirect } = { isDirect: true }): string {
  const values = { syncFlags: isDirect ? 'O_DIRECT | O_DSYNC' : 'O_DSYNC' };
  return clientPrograms[name].map((file) => guestProgram(new URL(file, import.meta.url), values)).join('\n');
}
