import { existsSync, lstatSync, readFileSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { HostError } from '../../util/errors.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { cacheFolder } from '../../machines/host/folders.ts';
import { shortHash } from '../../util/ids/short-hash.ts';

export function cacheDirectory(): string {
  return cacheFolder(process.env);
}

/**
 * The longest XDG_RUNTIME_DIR or TMPDIR that still leaves room for `/lab-<uid>/<12 digits>/<node>.<nic>` in a
 * socket path.
 */
const maxBaseBytes = 42;

/**
 * The folder of all runtime folders of this user. Sockets live here and not in the lab's state folder,
 * because a Unix socket's path holds at most 107 bytes (unix(7)).
 */
export function runtimeRoot(): string {
  const wanted = process.env['XDG_RUNTIME_DIR'] || tmpdir();
  const base = Buffer.byteLength(wanted) <= maxBaseBytes ? wanted : '/tmp';
  return join(base, `lab-${userInfo().uid}`);
}

/**
 * The file that names the runtime folder of a cluster. It is needed because `runtimeRoot` differs between
 * cron, sudo and a login shell.
 */
export function runtimePointerFile(stateDirectory: string): string {
  return join(stateDirectory, 'runtime-folder');
}

/**
 * The runtime folder in which a cluster was started, or else the one in which this process would start it.
 */
export function runtimeDirectory(stateDirectory: string): string {
  const name = shortHash(resolve(stateDirectory), 12);
  const note = runtimePointerFile(stateDirectory);
  const noted = existsSync(note) ? readFileSync(note, 'utf8') : '';
  // Ignore the note in a copied state folder: it points to the original cluster, whose path has a different
  // hash.
  const isValid =
    basename(noted) === name && existsSync(noted) && isOwnFolder(dirname(noted)) && isOwnFolder(noted);
  return isValid ? noted : join(runtimeRoot(), name);
}

/**
 * Makes a folder that only its owner can enter.
 * @throws HostError if the folder exists and belongs to another user, which can happen in a shared folder
 *   such as /tmp
 */
export async function makePrivateFolder(directory: string): Promise<void> {
  await makeFolder(directory, { mode: 0o700 });
  if (!isOwnFolder(directory))
    throw new HostError(
      `${directory} is not a folder, or belongs to another user`,
      'remove it, or set XDG_RUNTIME_DIR',
    );
  await chmod(directory, 0o700);
}

/** True for a folder, not a link to one, that this user owns. */
export function isOwnFolder(directory: string): boolean {
  const found = lstatSync(directory, { throwIfNoEntry: false });
  return found?.isDirectory() === true && found.uid === userInfo().uid;
}

/**
 * Files of one node inside the lab's state folder. QEMU writes its memory and device state to `saved` for a
 * snapshot.
 */
export function nodeFiles(stateDirectory: string, node: string) {
  const directory = join(stateDirectory, 'nodes', node);
  const at = (name: string): string => join(directory, name);
  return { directory, disk: at('disk.qcow2'), console: at('console.log'), saved: at('saved') };
}

/**
 * Sockets and pid file of one machine inside a runtime folder. `switchQmp` is a second monitor, reserved for
 * fencing, because a monitor serves only one client at a time.
 */
export type MachineSockets = Record<'qmp' | 'switchQmp' | 'pidFile', string>;

export function machineSockets(runtime: string, node: string): MachineSockets {
  const at = (ending: string): string => join(runtime, `${node}.${ending}`);
  return { qmp: at('qmp'), switchQmp: at('switch'), pidFile: at('pid') };
}

/** The socket that connects a NIC to the fabric, lab's virtual switch. */
export function nicSocket(runtime: string, node: string, nic: string): string {
  return join(runtime, `${node}.${nic}`);
}

/** The fabric's other sockets for a node. */
export function fabricSockets(runtime: string, node: string) {
  const at = (ending: string): string => join(runtime, `${node}.${ending}`);
  return {
    /** For the fencing requests of a server. */
    fence: at('fence'),
    /** For running commands: QEMU connects to `guest`, and lab processes to `clients`. */
    commands: { guest: at('run'), clients: at('ask') },
    /** For the clock plugin (the "gate") of a machine in virtual time. */
    gate: at('gate'),
    /** For the second serial port. */
    serial: at('com2'),
  };
}
