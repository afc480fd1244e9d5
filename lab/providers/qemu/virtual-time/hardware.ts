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

/** The same with every value set, as a cluster in virtual time has it. */
export const ChosenHardware = z.strictObject({ mips: z.literal(speeds), flushMs: z.number() });
export type ChosenHardware = z.infer<typeof ChosenHardware>;

export const defaultHardware: ChosenHardware = { mips: 1000, flushMs: 0.05 };

/** Returns the hardware with the values that the user has set. */
export function withWanted(hardware: ChosenHardware, wanted: VirtualHardware = {}): ChosenHardware {
  return { mips: wanted.mips ?? hardware.mips, flushMs: wanted.flushMs ?? hardware.flushMs };
}

/** Returns the hardware as it appears in records. */
export function hardwareFacts({ mips, flushMs }: ChosenHardware): Record<string, string> {
  return { mips: String(mips), flushMs: String(flushMs) };
}
