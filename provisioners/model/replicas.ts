import type { WriterData } from '../../lab/probe.ts';
import type { ReadBackResult } from '../../lab/stack.ts';
import { LabError, messageOf } from '../../lab/util/errors.ts';
import { guestScript } from '../../lab/util/programs/guest-program.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import type { Reachable, ReplicaReader } from './cluster-model.ts';
import { serverNames } from './server-state.ts';
import { replicaStatusOf, statusCommand, untilReplicated } from './drbd/replica-status.ts';

export type FileContents = ReadBackResult['texts'];

/** The location of the data of a DRBD device that is backed by an image file. */
export interface Replica {
  /** Absent for a shared disk, whose only copy is on a helper. */
  minor?: number | undefined;
  /** The nodes that have the image file (default: all servers). */
  servers?: readonly string[];
  /** The image file behind DRBD's backing device, on both servers. */
  dataImage: string;
  /** Where the data begins in that file (default: at its start). */
  dataOffsetMib?: number;
  /** Where the active server mounts the device; absent if the device has no file system. */
  mountPoint?: string;
  /** The arguments of mount(8) for mounting a snapshot while the original is still mounted. */
  snapshotMountOptions?: string;
}

/**
 * Returns a command that prints each file as one line of base64, which preserves damaged bytes, or `-` if it
 * cannot open the file.
 */
export function printEncoded(paths: readonly string[]): string {
  return paths
    .map(shellQuote)
    .map((path) => `if [ -r ${path} ]; then base64 -w0 ${path}; echo; else echo -; fi`)
    .join('; ');
}

/**
 * Decodes the output of `printEncoded`, one line per writer. `reader` names who read the files, e.g.
 * `replica nfs01`.
 */
export function parseEncoded(
  stdout: string,
  reader: string,
  writers: readonly Pick<WriterData, 'client'>[],
): FileContents {
  const lines = stdout.split('\n');
  return writers.map((writer, n) => {
    const line = lines[n] ?? '-';
    return {
      client: writer.client,
      reader,
      text: line === '-' ? '' : Buffer.from(line, 'base64').toString('utf8'),
    };
  });
}

/** Returns the path of a file on the server, relative to the mount point of the replica. */
export function relativeToMount(path: string, { mountPoint }: { mountPoint: string }): string {
  return `.${path.slice(mountPoint.length)}`;
}

/**
 * Returns a function that reads the writers' files from a replicated file system.
 * @param onServer converts a path on a client to the path on the server
 */
export function replicaFileReader(
  replica: Replica & { mountPoint: string },
  onServer: (path: string) => string,
): ReplicaReader {
  return replicaReader(replica, (writers) =>
    printEncoded(writers.map(({ path }) => relativeToMount(onServer(path), replica))),
  );
}

/**
 * Returns a function that reads the writers' records from every replica's backing file, bypassing the
 * service's caches. `cutOff` marks a replica that is not current. Errors in reading one are ignored: its
 * server may be off or resyncing.
 * @param script returns the script that `runOnReplicaCopy` runs, which prints a line of base64 for each
 *   writer
 */
export function replicaReader(
  replica: Replica,
  script: (writers: readonly WriterData[]) => string,
): ReplicaReader {
  return async (lab, active, writers, signal) => {
    const { minor } = replica;
    const readState = async (): Promise<string> =>
      (await lab.machine(active).exec(statusCommand, { timeoutMs: 60_000, signal })).stdout;
    const status = minor === undefined ? undefined : replicaStatusOf(await readState(), { minor });
    const { isCurrent = true, isPeerCurrent = true } = status ?? {};
    const read = async (node: string): Promise<FileContents | string> => {
      const cutOff = !(node === active ? isCurrent : isPeerCurrent);
      try {
        const printed = await runOnReplicaCopy(lab, node, replica, script(writers), signal);
        return parseEncoded(printed, `replica ${node}`, writers).map((text) => ({ ...text, cutOff }));
      } catch (error) {
        if (signal.aborted || !(error instanceof LabError)) throw error;
        return cutOff ? [] : `the replica of ${node} could not be read: ${errorOutputOf(error)}`;
      }
    };
    const servers = serverNames(lab, replica).toSorted((a, b) => Number(b === active) - Number(a === active));
    const found = await withFsfreeze(lab, active, replica, () => Promise.all(servers.map(read)), signal);
    return {
      texts: found.filter((each) => typeof each !== 'string').flat(),
      unread: found.filter((each) => typeof each === 'string'),
    };
  };
}

/** Returns the output of a failed command, without the command itself. */
export function errorOutputOf(error: unknown): string {
  const [command = '', ...printed] = messageOf(error).split('\n');
  return printed.length === 0 ? command : printed.join(' ');
}

/**
 * Runs `work` while the active server's file system is frozen, which leaves nothing in its journal. A timer
 * on the server thaws it after a minute, even if this process is killed.
 */
export async function withFsfreeze<T>(
  lab: Reachable,
  server: string,
  { mountPoint }: Pick<Replica, 'mountPoint'>,
  work: () => Promise<T>,
  signal: AbortSignal,
): Promise<T> {
  const thaw = mountPoint === undefined ? ':' : `fsfreeze -u ${mountPoint}`;
  const freeze =
    mountPoint === undefined
      ? 'sync'
      : `fsfreeze -f ${mountPoint} && { (sleep 60; ${thaw}) </dev/null >/dev/null 2>&1 & }`;
  // If the freeze fails, continue anyway. The replicas are then read as a crash would leave them.
  await lab.machine(server).exec(`${freeze}; ${untilReplicated}`, { timeoutMs: 60_000, signal });
  try {
    return await work();
  } finally {
    await lab.machine(server).exec(thaw, { timeoutMs: 60_000, allowFailure: true });
  }
}

/**
 * Runs a script on a snapshot (dm-snapshot) of a server's replica, and returns what it prints. The script
 * starts in the root of the file system, if there is one, and finds the device in `$snapshot`. The journal is
 * replayed on the snapshot, as it would be in a takeover; the replica is not modified. The active server's
 * file system must be frozen.
 */
export async function runOnReplicaCopy(
  lab: Reachable,
  node: string,
  { dataImage, dataOffsetMib, snapshotMountOptions }: Replica,
  script: string,
  signal: AbortSignal,
): Promise<string> {
  const image = dataOffsetMib === undefined ? dataImage : `-o ${dataOffsetMib}MiB ${dataImage}`;
  const command = [
    guestScript(new URL('snapshot-replica.sh', import.meta.url), { image }),
    ...(snapshotMountOptions === undefined
      ? []
      : [`mount ${snapshotMountOptions} $snapshot "$folder"`, 'cd "$folder"']),
    script,
  ].join('\n');
  return (await lab.machine(node).exec(command, { timeoutMs: 50_000, signal })).stdout;
}
