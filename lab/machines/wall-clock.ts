import { ClockTrack, type ClockReading } from './clock.ts';
import { labClock } from '../util/time/lab-clock.ts';

/** A period during which the clock was not set. */
interface Stretch {
  track: ClockTrack;
  /** The start and end of the period in host time, as far as they are known. */
  fromMs: number;
  untilMs: number;
  lastReadingMs: number;
}

/**
 * Maps a node's wall clock, which logs use, to "host time", which is the lab's clock. NTP, an operator or a
 * boot can set a wall clock at any time. So a reading that contradicts the earlier ones begins a new stretch,
 * which is mapped separately.
 */
export class WallClock {
  private readonly stretches: Stretch[] = [];

  /** @throws RangeError for an invalid reading */
  add(reading: ClockReading): void {
    const track = new ClockTrack();
    track.add(reading);
    const current = this.stretches.at(-1);
    if (current?.untilMs === Infinity && !contradictsTrack(reading, current.track)) {
      current.track.add(reading);
      current.lastReadingMs = reading.receivedMs;
      return;
    }
    const fromMs = current?.untilMs === Infinity ? current.lastReadingMs : (current?.untilMs ?? -Infinity);
    this.reset(reading.receivedMs);
    this.stretches.push({ track, fromMs, untilMs: Infinity, lastReadingMs: reading.receivedMs });
  }

  /**
   * Ends the current stretch. Call this when the clock is set or the node boots, as earlier readings no
   * longer apply.
   */
  reset(atMs = labClock.nowMs()): void {
    const current = this.stretches.at(-1);
    if (current !== undefined) current.untilMs = Math.min(current.untilMs, atMs);
  }

  get count(): number {
    return this.stretches.reduce((sum, { track }) => sum + track.count, 0);
  }

  /**
   * The worst uncertainty among the readings that the mapping uses, in milliseconds; undefined before the
   * first reading.
   */
  get uncertaintyMs(): number | undefined {
    return this.stretches.length === 0
      ? undefined
      : Math.max(...this.stretches.map(({ track }) => track.uncertaintyMs ?? 0));
  }

  /**
   * Returns the host time at which the clock showed guestMs, with its uncertainty. A clock that was set back
   * shows some times twice; the result is then the latest match up to `arrivedMs`, the time at which the
   * timestamp reached the host.
   * @returns undefined if no reading covers that time
   */
  toHost(guestMs: number, arrivedMs = Infinity): { hostMs: number; uncertaintyMs: number } | undefined {
    return this.stretches
      .flatMap(({ track, fromMs, untilMs }) => {
        const mapped = track.toHost(guestMs);
        const possible =
          mapped !== undefined &&
          mapped.hostMs + mapped.uncertaintyMs >= fromMs &&
          mapped.hostMs - mapped.uncertaintyMs <= Math.min(untilMs, arrivedMs);
        return possible ? [mapped] : [];
      })
      .sort((a, b) => a.hostMs - b.hostMs)
      .at(-1);
  }
}

/** Returns true if the reading contradicts the earlier ones, which means that the clock was set. */
function contradictsTrack({ sentMs, receivedMs, guestMs }: ClockReading, track: ClockTrack): boolean {
  const expected = track.toHost(guestMs);
  return (
    expected === undefined ||
    expected.hostMs + expected.uncertaintyMs < sentMs ||
    expected.hostMs - expected.uncertaintyMs > receivedMs
  );
}
