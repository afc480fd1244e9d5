import { z } from 'zod';
import { strictShape } from '../../../util/input/strict-schema.ts';

/** Speeds of the CPU, in millions of instructions per second. In QEMU, an instruction takes 2^n ns. */
const speeds = [1000, 500, 250, 125] as const;

/** CPU and disk speed of the machines in virtual time. */
export const VirtualHardware = strictShape({
  mips: z
    .literal(speeds, `expected ${speeds.slice(0, -1).join(', ')} or ${speeds.at(-1)}`)
    .optional()
    .describe('Speed of the CPU in millions of instructions per second. Default: 1000'),
  flushMs: z
    .number()
    .min(0, 'expected 0 to 1000')
    .max(1000, 'expected 0 to 1000')
    .optional()
    .describe('How long a disk needs to flush its cache, in milliseconds. Default: 0.05'),
});
export type VirtualHardware = z.infer<typeof VirtualHardware>;

export const defaultHardware = { mips: 1000, flushMs: 0.05 } as const;

/**
 * Returns the hardware of an existing cluster. Older versions of lab did not store it, and used these
 * defaults.
 */
export function storedHardware({ mips = 1000, flushMs = 0 }: VirtualHardware) {
  return { mips, flushMs };
}

/** Returns the hardware as it appears in records. */
export function hardwareFacts(hardware: VirtualHardware): Record<string, string> {
  const { mips, flushMs } = storedHardware(hardware);
  return { mips: String(mips), flushMs: String(flushMs) };
}
