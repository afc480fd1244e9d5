import { mkdtemp, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';

/** Holds the packet captures of a run until the run has a folder of its own. Disposing deletes it. */
export interface CaptureFolder extends AsyncDisposable {
  path: string;
  moveTo(runFolder: string, files: readonly string[]): Promise<void>;
}

export async function openCaptureFolder(outDirectory: string): Promise<CaptureFolder> {
  const path = await mkdtemp(join(outDirectory, '.capturing-'));
  return {
    path,
    moveTo: async (runFolder, files) => {
      for (const file of files) await rename(join(path, file), join(runFolder, file));
    },
    [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true }),
  };
}
