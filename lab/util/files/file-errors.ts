import { HostError, LabError, messageOf } from '../errors.ts';

const elsewhere =
  'run lab in a folder that you can write to, and give --out and XDG_CACHE_HOME such folders too';
const checkRights = `check the owner and the permissions of that path, or ${elsewhere}`;
const freeSpace = "free some space, e.g. with 'lab prune'";
const fileInTheWay = 'a file has the name of a folder in that path; rename it, or choose another folder';

/** The errors with which a file system refuses what lab asks for, through no fault of lab. */
const hints: Record<string, string> = {
  EROFS: `that file system is read-only; ${elsewhere}`,
  EACCES: checkRights,
  EPERM: checkRights,
  ENOSPC: freeSpace,
  EDQUOT: freeSpace,
  ENOTDIR: fileInTheWay,
  'mkdir EEXIST': fileInTheWay,
  'mkdir ENOENT': elsewhere,
};

function hintFor(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined;
  const { code = '', syscall, path } = error as NodeJS.ErrnoException;
  // A failed write names no path. Other calls without one, such as kill, do not concern files.
  const isOfFile = path !== undefined || syscall === 'write';
  return isOfFile ? (hints[`${syscall} ${code}`] ?? hints[code]) : undefined;
}

/**
 * Returns the error that the user should see; undefined for a bug in lab. A refusal of the file system is a HostError
 * with a hint, wherever it happened.
 */
export function asLabError(error: unknown): LabError | undefined {
  const isExplained =
    error instanceof LabError && (error.hint !== undefined || !(error instanceof HostError));
  const hint = isExplained ? undefined : hintFor(error instanceof LabError ? error.cause : error);
  if (hint !== undefined) return new HostError(messageOf(error), hint, error);
  return error instanceof LabError ? error : undefined;
}
