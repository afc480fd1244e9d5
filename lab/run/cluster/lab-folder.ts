import { existsSync } from 'node:fs';
import { readdir, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { HostError, messageOf } from '../../util/errors.ts';
import { holdLock, lockPurpose, type Lock } from '../../util/files/file-lock.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { readJson } from '../../util/input/strict-schema.ts';
import { readOrEmpty, replaceFile } from '../../util/files/files.ts';

/**
 * Names become folders that may be deleted recursively, so lab.json must not be able to name any other path.
 */
const folderName = z.string().regex(/^[a-z0-9][a-z0-9-]{0,30}$/);

/** A stack that a user wrote: its file, and a hash of its plans with the default settings. */
const OwnStack = z.strictObject({ file: z.string(), plan: z.string() });
export type OwnStack = z.infer<typeof OwnStack>;

/**
 * The version of lab.json. Raise it when `lab` can no longer use the clusters that it has frozen or started
 * so far, e.g. after a change of the fabric's protocol. They are then provisioned again.
 */
export const labSchema = 2;

const describingFields = {
  name: folderName,
  stack: z.string(),
  ownStack: OwnStack.optional(),
  edition: z.enum(['period', 'current']),
  provider: z.enum(['qemu', 'virtualbox', 'libvirt']),
  settings: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
  createdAt: z.string(),
  /** Name of the snapshot of its healthy state; null if the provider has no snapshots. */
  snapshot: folderName.nullable(),
};

const CurrentDescription = z.strictObject({
  schema: z.literal(labSchema),
  ...describingFields,
  /** A hash of the stack's plan and machines with these settings. */
  builtFrom: z.string(),
});

/** Enough to list the lab, to stop it, and to provision it again. */
const OutdatedDescription = z.object({ schema: z.int().min(1).lt(labSchema), ...describingFields });

/** The contents of `.lab/<name>/lab.json`, which is written once the lab is provisioned and healthy. */
export const LabDescription = z.union([CurrentDescription, OutdatedDescription]);
export type LabDescription = z.infer<typeof LabDescription>;

/** Returns true if an older version of `lab` built the lab, so that this one cannot use its machines. */
export function isFromOlderVersion({ schema }: Pick<LabDescription, 'schema'>): boolean {
  return schema !== labSchema;
}

export interface KnownLab {
  description: LabDescription;
  directory: string;
  /**
   * `damaged`: the lab is not running, and its snapshot is missing. `unknown`: its hypervisor reported
   * `problem`.
   */
  state: 'running' | 'stopped' | 'damaged' | 'unknown';
  problem?: string;
  /** What another process is doing with the lab, if one holds its lock. */
  busyWith: string | null;
  /** A scenario or `lab inject` ran on it since it was last healthy: the next use restores it. */
  dirty: boolean;
}

/** Returns the `.lab` folder, which holds all labs that were created from `cwd`. */
export function labsHome(cwd: string): string {
  return resolve(cwd, '.lab');
}

/**
 * Returns the folder of one lab. Throughout this file, `home` is the `.lab` folder that `labsHome` returns.
 */
export function labDirectory(home: string, name: string): string {
  return join(home, name);
}

const unfinishedFile = 'unfinished.json';
const failedSuffix = '.failed';

/** Returns the folder for the logs of a lab that did not come up. Its name cannot clash with a lab's name. */
export function failedLogsDirectory(home: string, name: string): string {
  return join(home, `${name}${failedSuffix}`);
}

/** Returns the folder for files that a user has edited on the nodes of a lab. It outlives the lab. */
export function editsDirectory(home: string, name: string): string {
  return join(home, `${name}.edits`);
}

/** Returns the names of the labs that have a folder of logs from a failed start. */
export async function failedLabs(home: string): Promise<string[]> {
  const entries = await readdir(home).catch(() => []);
  return entries
    .filter((entry) => entry.endsWith(failedSuffix))
    .map((entry) => entry.slice(0, -failedSuffix.length))
    .filter((name) => folderName.safeParse(name).success);
}

/**
 * Returns the labs in `home`, sorted by name. `isRunning` asks a lab's provider whether the lab is running.
 */
export async function readLabs(
  home: string,
  isRunning: (lab: LabDescription) => Promise<boolean>,
): Promise<KnownLab[]> {
  const entries = await readdir(home, { withFileTypes: true }).catch(async (error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw await inaccessible(home, error);
  });
  const labs = await Promise.all(
    entries
      .filter((entry) => entry.isDirectory())
      .map(async (entry): Promise<KnownLab | undefined> => {
        const directory = labDirectory(home, entry.name);
        const description = await readLabJson(directory);
        if (description === undefined) return undefined;
        const snapshotLost =
          description.snapshot !== null && !existsSync(join(directory, 'snapshots', description.snapshot));
        const running = await isRunning(description).catch((error: unknown) => ({ error }));
        return {
          description,
          directory,
          state: running ? 'running' : snapshotLost ? 'damaged' : 'stopped',
          ...(typeof running === 'object' ? { state: 'unknown', problem: messageOf(running.error) } : {}),
          busyWith: (await busyWith(directory)) ?? null,
          dirty: isDirty(directory),
        };
      }),
  );
  return labs
    .filter((lab) => lab !== undefined)
    .sort((a, b) => (a.description.name < b.description.name ? -1 : 1));
}

/**
 * Reads lab.json. Returns undefined if provisioning never finished, or if the file is unreadable or belongs
 * to another lab.
 */
export function readLabJson(directory: string): Promise<LabDescription | undefined> {
  return readDescription(directory, 'lab.json');
}

/** Returns what a record stores of its lab, so that a replay can tell whether it is still the same. */
export async function identityOf(directory: string): Promise<{ name: string; createdAt: string } | null> {
  const known = await readLabJson(directory);
  return known === undefined ? null : { name: known.name, createdAt: known.createdAt };
}

/** Reads the description of a lab whose first start is under way, or has failed. */
export function readUnfinishedJson(directory: string): Promise<LabDescription | undefined> {
  return readDescription(directory, unfinishedFile);
}

/** Returns the file from which the description of a lab comes. */
export function descriptionFile(directory: string): string {
  const finished = join(directory, 'lab.json');
  return existsSync(finished) ? finished : join(directory, unfinishedFile);
}

async function readDescription(directory: string, file: string): Promise<LabDescription | undefined> {
  const description = await readJson(join(directory, file), LabDescription);
  return description?.name === basename(resolve(directory)) ? description : undefined;
}

export async function writeLabJson(directory: string, description: LabDescription): Promise<void> {
  await writeDescription(join(directory, 'lab.json'), description);
  await rm(join(directory, unfinishedFile), { force: true });
}

/**
 * Describes a lab that is about to be provisioned, so that `lab ssh` and `lab logs` can reach it if its start
 * hangs or fails.
 */
export async function writeUnfinishedJson(directory: string, description: LabDescription): Promise<void> {
  await writeDescription(join(directory, unfinishedFile), description);
}

async function writeDescription(file: string, description: LabDescription): Promise<void> {
  await replaceFile(file, `${JSON.stringify(description, null, 2)}\n`, { flush: false });
}

/** Deletes the description of a lab that is about to be provisioned again. */
export async function removeLabJson(directory: string): Promise<void> {
  await rm(join(directory, 'lab.json'), { force: true });
  await markClean(directory);
}

export function isDirty(directory: string): boolean {
  return existsSync(join(directory, 'dirty'));
}

export async function markDirty(directory: string, why: string): Promise<void> {
  await writeFile(join(directory, 'dirty'), `${why}\n`);
}

/** The reason for `markDirty` of a run that is going to be paused. */
export const pausedRun = 'a paused run';

export function hasPausedRun(directory: string): boolean {
  return readOrEmpty(join(directory, 'dirty')) === `${pausedRun}\n`;
}

export async function markClean(directory: string): Promise<void> {
  await rm(join(directory, 'dirty'), { force: true });
}

/** @throws HostError naming the process that holds the lock of the lab */
export async function lockLab(directory: string, purpose: string): Promise<Lock> {
  await makeFolder(directory, { mode: 0o700 }).catch(async (error: unknown) => {
    throw await inaccessible(dirname(directory), error);
  });
  return await holdLock(lockFile(directory), purpose, { what: `cluster ${basename(directory)}` });
}

/** Returns what the process that holds the lock of the lab is doing. */
export function busyWith(directory: string): Promise<string | undefined> {
  return lockPurpose(lockFile(directory));
}

/** Runs `work` with the lock of the lab. @throws HostError naming the process that holds the lock */
export async function withLock<T>(directory: string, purpose: string, work: () => Promise<T>): Promise<T> {
  await using _lock = await lockLab(directory, purpose);
  return await work();
}

/**
 * Returns the error for a folder that cannot be accessed. It names the owner, because the usual cause is a
 * lab started with sudo.
 */
async function inaccessible(home: string, error: unknown): Promise<HostError> {
  const owner = (await stat(home).catch(() => undefined))?.uid ?? process.geteuid?.();
  const other = owner === process.geteuid?.() ? '' : `; it belongs to user ${owner}`;
  return new HostError(
    `cannot use ${home}: ${messageOf(error)}${other}`,
    other === '' ? undefined : 'run lab as that user, or in another folder',
    error,
  );
}

function lockFile(directory: string): string {
  return join(directory, 'lock');
}
