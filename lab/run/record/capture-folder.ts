import { mkdtempDisposable, readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';

/** Holds the packet captures of a run until the run has a folder of its own. Disposing deletes it. */
export interface CaptureFolder extends AsyncDisposable {
  path: string;
  moveTo: (runFolder: string) => Promise<void>;
}

export async function openCaptureFolder(outDirectory: string): Promise<CaptureFolder> {
  const folder = await mkdtempDisposable(join(outDirectory, '.capturing-'));
  return {
    ...folder,
    moveTo: async (runFolder) => {
      for (const file of await readdir(folder.path))
        await rename(join(folder.path, file), join(runFolder, file));
    },
  };
}
