import { shellQuote } from '../../util/programs/shell-quote.ts';

/**
 * The folder on a node with the undo scripts of its active faults. A reboot empties the folder, and also ends
 * those faults.
 */
export const faultFolder = '/run/lab-faults';
/** The folder with the undo scripts of faults that survive a reboot. */
export const lastingFaultFolder = '/var/lib/lab-faults';

export interface ReversibleCommand {
  /** Used in the names of the fault's files on the node. May contain letters, digits, dots and hyphens. */
  id: string;
  /** Runs before the timer starts, so the time that it takes does not shorten the fault. */
  prepare?: string | undefined;
  inject: string;
  heal: string;
  ttlMs: number;
}

/**
 * Returns a script that first starts a timer to heal the fault after its time to live, and then injects the
 * fault.
 */
export function injectScript(
  { id, prepare, inject, heal, ttlMs }: ReversibleCommand,
  folder = faultFolder,
): string {
  const file = fileOf(id, folder);
  const seconds = Math.ceil(ttlMs) / 1000;
  const timer = `sleep ${seconds}; sh ${file}.undo; rm -f ${file}.undo ${file}.timer`;
  return [
    // Stop any timer left by a killed run, because it would heal this fault too early.
    stopTimer(file),
    'set -e',
    `mkdir -p ${folder}`,
    `printf %s ${shellQuote(heal)} > ${file}.undo`,
    ...(prepare === undefined ? [] : [prepare]),
    // In a session of its own, so that it outlives the SSH connection.
    `setsid sh -c ${shellQuote(timer)} </dev/null >/dev/null 2>&1 &`,
    `echo $! > ${file}.timer`,
    inject,
  ].join('\n');
}

/** Returns a script that stops the timer and heals the fault, if the fault is active. */
export function healScript(id: string, folder = faultFolder): string {
  const file = fileOf(id, folder);
  return [
    stopTimer(file),
    `if [ -e ${file}.undo ]; then sh ${file}.undo && rm -f ${file}.undo ${file}.timer; fi`,
  ].join('\n');
}

/** Returns a script that heals every active fault of the node, and prints the id of each. */
export function healAllScript(folders = [lastingFaultFolder, faultFolder]): string {
  return [
    'failed=0',
    `for undo in ${folders.map((folder) => `${folder}/*.undo`).join(' ')}; do`,
    '  [ -e "$undo" ] || continue',
    '  file="${undo%.undo}"',
    `  ${stopTimer('"$file"')}`,
    '  if sh "$undo" >&2; then rm -f "$undo" "$file.timer"; echo "${file##*/}"; else failed=1; fi',
    'done',
    '[ $failed = 0 ]',
  ].join('\n');
}

function stopTimer(file: string): string {
  return `[ ! -e ${file}.timer ] || kill -s KILL -- -"$(cat ${file}.timer)" 2>/dev/null || :`;
}

function fileOf(id: string, folder: string): string {
  if (!/^[a-z0-9][a-z0-9.-]{0,60}$/.test(id)) throw new TypeError(`invalid id for a fault: ${id}`);
  return `${folder}/${id}`;
}
