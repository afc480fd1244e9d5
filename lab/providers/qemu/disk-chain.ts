import { open, readdir, realpath } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';

/**
 * Returns all backing files of a lab's disks: the disks of its snapshots, of base machines and of system
 * images.
 */
export async function backingFiles(labFolder: string): Promise<Set<string>> {
  const found = new Set<string>();
  const disks = (await readdir(labFolder, { withFileTypes: true, recursive: true }).catch(() => []))
    .filter((entry) => entry.isFile() && entry.name.endsWith('.qcow2'))
    .map((entry) => join(entry.parentPath, entry.name));
  for (let disk = disks.pop(); disk !== undefined; disk = disks.pop()) {
    const backing = await backingFile(disk);
    if (backing === undefined || found.has(backing)) continue;
    found.add(backing);
    disks.push(backing);
  }
  return found;
}

/**
 * Returns the backing file of an overlay, from its qcow2 header (docs/interop/qcow2.rst in QEMU); undefined
 * if there is none.
 */
async function backingFile(disk: string): Promise<string | undefined> {
  await using file = await open(disk).catch(() => undefined);
  if (file === undefined) return undefined;
  const header = Buffer.alloc(20);
  await file.read(header, 0, header.length, 0);
  if (header.toString('latin1', 0, 4) !== 'QFI\xfb') return undefined;
  const nameOffset = Number(header.readBigUInt64BE(8));
  const name = Buffer.alloc(Math.min(header.readUInt32BE(16), 1023)); // qcow2 limits the name to 1023 bytes.
  if (nameOffset === 0 || name.length === 0) return undefined;
  await file.read(name, 0, name.length, nameOffset);
  const backing = resolve(dirname(disk), name.toString('utf8'));
  return await realpath(backing).catch(() => backing);
}
