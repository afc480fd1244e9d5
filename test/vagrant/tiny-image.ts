import { execa } from 'execa';
import { createHash, randomBytes } from 'node:crypto';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join, basename } from 'node:path';

/**
 * Machine code that waits until the serial port is empty: mov dx, 0x3fd; in al, dx; test al, 0x40; jz back
 */
const untilSent = [0xba, 0xfd, 0x03, 0xec, 0xa8, 0x40, 0x74, 0xfb];
/** mov dx, port; mov ax, value; out dx, ax. They switch off a machine of VirtualBox, and one of QEMU. */
const powerOff = [0xba, 0x04, 0x40, 0xb8, 0x00, 0x34, 0xef, 0xba, 0x04, 0x06, 0xb8, 0x00, 0x20, 0xef];

/**
 * Writes a qcow2 image of about 2 MB with Debian's options, and SHA512SUMS beside it. It has no system: its
 * boot sector prints a text on the serial port.
 * @returns the content of the image
 */
export async function writeTinyImage(
  file: string,
  text = 'lab-done\n',
  then: 'switch off' | 'hang' = 'switch off',
): Promise<Buffer> {
  const print = [...Buffer.from(text)].flatMap((byte) => [0xba, 0xf8, 0x03, 0xb0, byte, 0xee, ...untilSent]);
  const disk = randomBytes(2 * 2 ** 20).fill(0, 0, 512);
  disk.set([...print, ...(then === 'hang' ? [] : powerOff), 0xf4, 0xeb, 0xfd]);
  disk.set([0x55, 0xaa], 510);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(`${file}.raw`, disk);
  await execa('qemu-img', [
    'convert',
    '-c',
    '-f',
    'raw',
    '-O',
    'qcow2',
    '-o',
    'compat=1.1',
    `${file}.raw`,
    file,
  ]);
  await rm(`${file}.raw`);
  const image = await readFile(file);
  const sum = createHash('sha512').update(image).digest('hex');
  await writeFile(
    join(dirname(file), 'SHA512SUMS'),
    `${'0'.repeat(128)}  other.raw\n${sum}  ${basename(file)}\n`,
  );
  return image;
}
