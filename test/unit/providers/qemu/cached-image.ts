import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Platform } from '../../../../lab/machines/platforms/platform.ts';
import { imageId } from '../../../../lab/providers/qemu/image.ts';

/** Puts an image of empty files into a cache, and returns its id. */
export async function cacheImage(cache: string, platform: Platform): Promise<string> {
  const id = `${imageId(platform)}-1`;
  const folder = join(cache, 'images', id);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  for (const file of ['disk.raw', 'vmlinuz', 'initrd']) await writeFile(join(folder, file), '');
  await writeFile(join(folder, 'image.json'), JSON.stringify({ privateKey: '', hostKey: '' }));
  return id;
}
