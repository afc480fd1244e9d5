import { mkdir, mkdtempDisposable, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { InfrastructureError } from '../errors.ts';
import { holdLock, lockPurpose } from './file-lock.ts';
import type { Progress } from '../progress.ts';

/** Something that takes minutes to build and is kept in a folder of the cache. */
export interface CachedBuild<T> {
  /** Holds all builds of this kind, finished ones and those under way. */
  folder: string;
  /** Identifies the content; processes that need the same build use the same id. */
  id: string;
  /** Name of the folder that the finished build gets; an older one of this name is replaced. */
  target: string;
  /**
   * The verb in messages such as "building <what>". Also the prefix of the temporary folder:
   * `building-<id>-<random>`.
   */
  activity: 'building' | 'booting' | 'packing';
  /**
   * What is being built, e.g. `the Debian 12 image`. Other processes show this while they wait for the build.
   */
  what: string;
  /** Title of the step; shown only when something has to be built. */
  title: string;
  /** How long to wait for another process that builds the same thing. */
  waitMs: number;
  /** Returns the finished build, or undefined when there is none or it is damaged. */
  find(): Promise<T | undefined>;
  /** Writes the result to the folder `out`. `work` is a scratch folder, which is removed afterwards. */
  build(folders: { work: string; out: string }, progress: Progress): Promise<void>;
}

/**
 * Returns the cached build, or builds it while holding a lock. Its folder is renamed to `target` only when it
 * is complete.
 */
export async function cachedBuild<T>(
  spec: CachedBuild<T>,
  progress: Progress,
  signal: AbortSignal,
): Promise<T> {
  const { folder, id, target, activity, what, title, waitMs } = spec;
  const cached = await spec.find();
  if (cached !== undefined) return cached;
  return await progress.step(title, async (inner) => {
    await using _lock = await holdLock(join(folder, `${id}.lock`), `${activity} ${what}`, { waitMs, signal });
    const builtMeanwhile = await spec.find();
    if (builtMeanwhile !== undefined) return builtMeanwhile;
    const prefix = `${activity}-${id}-`;
    for (const entry of await readdir(folder))
      if (entry.startsWith(prefix)) await rm(join(folder, entry), { recursive: true, force: true });
    await using work = await mkdtempDisposable(join(folder, prefix));
    const out = join(work.path, 'out');
    await mkdir(out);
    await spec.build({ work: work.path, out }, inner);
    await rm(join(folder, target), { recursive: true, force: true });
    await rename(out, join(folder, target));
    const built = await spec.find();
    if (built === undefined)
      throw new InfrastructureError(`${what} in ${join(folder, target)} is incomplete`);
    return built;
  });
}

/** Removes the folders of killed builds. A build is kept if a running process still holds its lock. */
export async function removeKilledBuilds(folder: string): Promise<void> {
  for (const entry of await readdir(folder).catch(() => []))
    if ((await stateOfBuild(folder, entry)) === 'killed')
      await rm(join(folder, entry), { recursive: true, force: true });
}

/** Returns whether a folder of the cache is a finished build, or one that is under way or was killed. */
export async function stateOfBuild(
  folder: string,
  entry: string,
): Promise<'finished' | 'under way' | 'killed'> {
  const id = /^(?:building|booting|packing)-(.+)-[^-]+$/.exec(entry)?.[1];
  if (id === undefined) return 'finished';
  return (await lockPurpose(join(folder, `${id}.lock`))) === undefined ? 'killed' : 'under way';
}
