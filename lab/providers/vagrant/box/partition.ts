import { LabError, exitCode } from '../../../util/errors.ts';

export const sectorBytes = 512;
/** The first partition starts at the usual 1 MiB, which leaves room for GRUB's core.img before it. */
export const firstSector = 2048;

/**
 * The layout of the master boot record: boot code, disk signature, four partition entries, and the boot
 * signature 0x55AA.
 */
const codeBytes = 440;
const diskSignatureOffset = 440;
const firstEntryOffset = 446;
const bootSignatureOffset = 510;

/**
 * The CHS address that means "out of range", so that the LBA fields of the partition entry are used instead.
 */
const noGeometry = [0xfe, 0xff, 0xff] as const;
const linuxPartitionType = 0x83;
const bootableFlag = 0x80;

/**
 * Returns the sectors before the first partition: the master boot record with one Linux partition, and GRUB's
 * core behind it, where GRUB's boot sector looks for it (sector 1).
 * @param bootSector GRUB's boot.img; its first 440 bytes are used
 * @param core GRUB's core.img
 * @param partitionBytes size of the file system, a multiple of 512
 * @see https://www.gnu.org/software/grub/manual/grub/html_node/Images.html
 */
export function beforeFirstPartition(
  bootSector: Uint8Array,
  core: Uint8Array,
  partitionBytes: number,
): Buffer {
  const room = (firstSector - 1) * sectorBytes;
  if (bootSector.length < codeBytes || core.length === 0 || core.length > room)
    throw new LabError(
      `the image's boot code does not fit: ${bootSector.length} and ${core.length} bytes, with room for ${room}`,
      { exitCode: exitCode.bug },
    );
  const bytes = Buffer.alloc(firstSector * sectorBytes);
  bytes.set(bootSector.subarray(0, codeBytes), 0);
  bytes.write('lab-', diskSignatureOffset, 'latin1');
  bytes.set([bootableFlag, ...noGeometry, linuxPartitionType, ...noGeometry], firstEntryOffset);
  bytes.writeUInt32LE(firstSector, firstEntryOffset + 8);
  bytes.writeUInt32LE(partitionBytes / sectorBytes, firstEntryOffset + 12);
  bytes.set([0x55, 0xaa], bootSignatureOffset);
  bytes.set(core, sectorBytes);
  return bytes;
}
