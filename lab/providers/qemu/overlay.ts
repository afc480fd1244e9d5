import { chmod, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeFolder } from '../../util/files/make-folder.ts';
import type { GuestFile } from './image-content.ts';

/**
 * Writes files to a folder that is later copied over the root of an image, with its modes. Every mode is set
 * explicitly: the user's umask would otherwise decide who may enter /, /etc and /usr in the guest.
 */
export async function writeOverlay(overlay: string, files: readonly GuestFile[]): Promise<void> {
  for (const file of files) {
    let folder = overlay;
    await makePublicFolder(folder);
    for (const name of file.path.split('/').slice(0, -1)) {
      folder = join(folder, name);
      await makePublicFolder(folder);
    }
    const target = join(overlay, file.path);
    await writeFile(target, file.content, { mode: file.mode });
    await chmod(target, file.mode);
  }
}

async function makePublicFolder(folder: string): Promise<void> {
  await makeFolder(folder);
  await chmod(folder, 0o755);
}
