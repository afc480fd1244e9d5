// What a replay needs of a record. These values cannot be corrected in the record itself: its `host` and its
// `scenario` decide which runs it is compared with.
import type { RunRecord } from '../../results/record.ts';

/** Returns the emulated hardware of a run in virtual time. Before it could be chosen, it was not recorded. */
export function recordedHardware({ host }: RunRecord): { mips: number; flushMs: number } {
  const { mips, flushMs } = host;
  return mips === undefined ? { mips: 1000, flushMs: 0 } : { mips: Number(mips), flushMs: Number(flushMs) };
}

/** Older versions named the scenario of a scenario.yaml just "scenario", and not after its folder. */
export function isFormerNameOf(file: string, name: string): boolean {
  return name === 'scenario' && /\bscenario\.ya?ml$/i.test(file);
}
