/*
 * The smallest guest that uses a disk as Linux does. It is its own firmware: a few instructions in real mode
 * that ask a virtio disk for a write and for a flush, and halt. See "Legacy Interface" in the specification
 * of virtio 1.1, sections 2.6.2 and 4.1.4.8.
 */

/** The PCI slot of the disk. */
export const diskSlot = 4;

/**
 * Guest addresses of the status bytes. The guest sets each to 0xff, and the disk sets it to 0 when the
 * request is complete.
 */
export const statusAt = { write: 0x8100, flush: 0x8104 } as const;

const ioBase = 0xc000;
const descriptorsAt = 0x1000;
const headerAt = { write: 0x8000, flush: 0x8010 };
const flags = { next: 1, deviceWrites: 2 };

const littleEndian = (value: number, bytes: number): number[] =>
  Array.from({ length: bytes }, (_, i) => (value >>> (8 * i)) & 0xff);

/** mov dx, port; mov eax, value; out dx, al or ax or eax */
function out(port: number, value: number, bytes: 1 | 2 | 4): number[] {
  const opcodes = { 1: [0xee], 2: [0xef], 4: [0x66, 0xef] };
  return [0xba, ...littleEndian(port, 2), 0x66, 0xb8, ...littleEndian(value, 4), ...opcodes[bytes]];
}

/** mov dword [address], value */
function store(address: number, value: number): number[] {
  return [0x66, 0xc7, 0x06, ...littleEndian(address, 2), ...littleEndian(value, 4)];
}

/**
 * Finds the available ring. It follows the descriptor table, whose size QEMU chooses: mov dx, port; in ax,
 * dx; imul bx, ax, 16
 */
const findRing = [0xba, ...littleEndian(ioBase + 12, 2), 0xed, 0x6b, 0xd8, 16];

/** mov dword [bx + address], value */
function storeInRing(offset: number, value: number): number[] {
  return [0x66, 0xc7, 0x87, ...littleEndian(descriptorsAt + offset, 2), ...littleEndian(value, 4)];
}

function writePciConfig(register: number, value: number): number[] {
  return [...out(0xcf8, 0x8000_0000 + (diskSlot << 11) + register, 4), ...out(0xcfc, value, 4)];
}

function descriptor(index: number, address: number, length: number, flag: number): number[] {
  const at = descriptorsAt + 16 * index;
  return [...store(at, address), ...store(at + 8, length), ...store(at + 12, flag + ((index + 1) << 16))];
}

/** Returns the file for QEMU's -bios. */
export function probeFirmware(): Buffer {
  const code = [
    // set the I/O base; enable I/O and bus mastering
    ...[writePciConfig(0x10, ioBase + 1), writePciConfig(0x04, 5)],
    ...[out(ioBase + 18, 3, 1), out(ioBase + 4, 1 << 9, 4)], // status ACKNOWLEDGE and DRIVER; feature FLUSH
    // set the queue address; status DRIVER_OK
    ...[out(ioBase + 8, descriptorsAt >> 12, 4), out(ioBase + 18, 7, 1)],
    ...[store(headerAt.write, 1), store(statusAt.write, 0xff)],
    descriptor(0, headerAt.write, 16, flags.next),
    descriptor(1, descriptorsAt, 512, flags.next),
    descriptor(2, statusAt.write, 1, flags.deviceWrites),
    ...[store(headerAt.flush, 4), store(statusAt.flush, 0xff)],
    descriptor(3, headerAt.flush, 16, flags.next),
    descriptor(4, statusAt.flush, 1, flags.deviceWrites),
    // QEMU may start its thread for disks only at the first request, so the write is submitted twice.
    ...[findRing, storeInRing(0, 1 << 16), out(ioBase + 16, 0, 2)],
    [0x80, 0x3e, ...littleEndian(statusAt.write, 2), 0x00, 0x75, 0xf9], // cmp byte [status], 0; jne back
    ...[store(statusAt.write, 0xff), storeInRing(8, 3)], // the third request begins at descriptor 3
    ...[storeInRing(0, 3 << 16), out(ioBase + 16, 0, 2)],
    [0xf4, 0xeb, 0xfd], // hlt in an endless loop
  ];
  const firmware = Buffer.alloc(0x10000);
  firmware.set(code.flat());
  // The reset vector, 16 bytes before the end: jmp 0
  firmware.set([0xe9, 0x0d, 0x00], 0xfff0);
  return firmware;
}
