import type { Machine } from '../../machines/machine.ts';
import { labClock } from '../../util/time/lab-clock.ts';

export interface Calibration {
  /** Starts no more readings. */
  cancel(): void;
  /** Waits for the reading that is under way, and takes one more. */
  readLast(): Promise<void>;
}

const calibrateEveryMs = 2000;

/** Reads the clocks of the machines again and again, so that their events can be put on one clock. */
export function keepCalibrating(
  machines: readonly Machine[],
  isIgnored: (node: string) => boolean,
): Calibration {
  let reading: Promise<void> | undefined;
  const calibrate = async (): Promise<void> => {
    await Promise.all(
      machines
        .filter((machine) => !isIgnored(machine.name))
        .map((machine) => machine.calibrate(3).catch(() => undefined)),
    );
  };
  const calibrateAgain = (): void => {
    reading ??= calibrate().finally(() => {
      reading = undefined;
    });
    cancelTimer = labClock.after(calibrateEveryMs, calibrateAgain);
  };
  let cancelTimer = labClock.after(calibrateEveryMs, calibrateAgain);
  return {
    cancel: () => {
      cancelTimer();
    },
    readLast: async () => {
      await reading;
      await calibrate();
    },
  };
}
