import { readOrEmpty } from '../../util/files/files.ts';
import { lastLines } from '../../util/programs/run-program.ts';
import type { MachineSockets } from './paths.ts';

/**
 * Returns the file for QEMU's error output. Without one, QEMU discards that output once it runs in the
 * background.
 */
export function errorLogOf({ qmp }: Pick<MachineSockets, 'qmp'>): string {
  return qmp.replace(/\.qmp$/, '.log');
}

export function errorLogArguments(files: Pick<MachineSockets, 'qmp'>): string[] {
  const file = errorLogOf(files);
  // QEMU takes a % in this name for a placeholder, and has no way to escape it.
  return file.includes('%') ? [] : ['-D', file];
}

/**
 * Returns the last errors of a machine's QEMU. Warnings are left out, because QEMU prints them in a good
 * start too.
 */
function lastErrors(files: Pick<MachineSockets, 'qmp'>): string {
  const lines = readOrEmpty(errorLogOf(files)).split('\n');
  return lastLines(lines.filter((line) => !line.includes(': warning: ')).join('\n'), 10);
}

/** Appends the last errors of a machine's QEMU to a message, if there are any. */
export function withLastErrors(message: string, files: Pick<MachineSockets, 'qmp'>): string {
  const errors = lastErrors(files);
  return errors === '' ? message : `${message}\nQEMU's last errors:\n${errors}`;
}
