/** One reading of a node's clock: the host asked at sentMs, and got the answer guestMs at receivedMs. */
export interface ClockReading {
  sentMs: number;
  receivedMs: number;
  guestMs: number;
}

/**
 * The largest drift between two clocks, as a ratio. A Linux kernel corrects its frequency by at most 500 ppm
 * (MAXFREQ in include/linux/timex.h), which is far more than an uncorrected clock drifts.
 */
const maxDrift = 500e-6;

interface Offset {
  hostMs: number;
  offsetMs: number;
  uncertaintyMs: number;
}

/**
 * Maps a clock of a node to "host time", which is the lab's clock (see labClock). Each reading bounds the
 * offset to half its round trip (Cristian 1989); the mapping interpolates between the most precise readings,
 * so drift over a run is followed. Before the first and after the last reading, the drift is unknown, so the
 * uncertainty grows by 0.5 ms per second. Assumes that the node's clock is never stepped, which is true of a
 * monotonic clock. WallClock handles clocks that can be stepped.
 */
export class ClockTrack {
  private readings: Offset[] = [];
  private cachedBest: readonly Offset[] | undefined;

  /** @throws RangeError if a value is not a number, or the answer came before the request */
  add({ sentMs, receivedMs, guestMs }: ClockReading): void {
    if (![sentMs, receivedMs, guestMs].every(Number.isFinite) || receivedMs < sentMs)
      throw new RangeError(
        `not a clock reading: sent ${sentMs}, received ${receivedMs}, the node said ${guestMs}`,
      );
    const hostMs = (sentMs + receivedMs) / 2;
    this.cachedBest = undefined;
    this.readings.push({ hostMs, offsetMs: guestMs - hostMs, uncertaintyMs: (receivedMs - sentMs) / 2 });
  }

  /**
   * Discards all readings. Call it when the node's clock restarts or jumps, e.g. after a reboot or a restore.
   */
  reset(): void {
    this.cachedBest = undefined;
    this.readings = [];
  }

  copy(): ClockTrack {
    const copy = new ClockTrack();
    copy.readings = [...this.readings];
    return copy;
  }

  get count(): number {
    return this.readings.length;
  }

  /**
   * The worst uncertainty among the readings that the mapping uses, in milliseconds; undefined before the
   * first reading.
   */
  get uncertaintyMs(): number | undefined {
    return this.readings.length === 0
      ? undefined
      : Math.max(...this.bestReadings().map((reading) => reading.uncertaintyMs));
  }

  /**
   * The host time at which the node's clock showed guestMs, with its uncertainty.
   * @returns undefined before the first reading
   */
  toHost(guestMs: number): { hostMs: number; uncertaintyMs: number } | undefined {
    const points = this.bestReadings();
    const first = points[0];
    const last = points.at(-1);
    if (first === undefined || last === undefined) return undefined;
    const guestOf = (point: Offset): number => point.hostMs + point.offsetMs;
    const after = points.findIndex((point) => guestOf(point) >= guestMs);
    if (after <= 0) {
      const edge = after === 0 ? first : last;
      const distanceMs = Math.abs(guestMs - guestOf(edge));
      return {
        hostMs: guestMs - edge.offsetMs,
        uncertaintyMs: edge.uncertaintyMs + distanceMs * maxDrift,
      };
    }
    const a = points[after - 1] ?? first;
    const b = points[after] ?? last;
    const share = (guestMs - guestOf(a)) / (guestOf(b) - guestOf(a));
    return {
      hostMs: guestMs - (a.offsetMs + share * (b.offsetMs - a.offsetMs)),
      uncertaintyMs: Math.max(a.uncertaintyMs, b.uncertaintyMs),
    };
  }

  /**
   * Returns the most precise reading of every ten seconds, in order of time. A reading is left out if a
   * neighbour is more precise even after allowing for drift: a booting node answers slowly, and that must not
   * spoil the readings around it.
   */
  private bestReadings(): readonly Offset[] {
    if (this.cachedBest !== undefined) return this.cachedBest;
    const best = new Map<number, Offset>();
    for (const reading of this.readings) {
      const slot = Math.floor(reading.hostMs / 10_000);
      const bestSoFar = best.get(slot);
      if (bestSoFar === undefined || reading.uncertaintyMs < bestSoFar.uncertaintyMs) best.set(slot, reading);
    }
    const slots = [...best.values()].sort((a, b) => a.hostMs - b.hostMs);
    this.cachedBest = slots.filter((reading) =>
      slots.every(
        (other) =>
          other.uncertaintyMs + Math.abs(other.hostMs - reading.hostMs) * maxDrift >= reading.uncertaintyMs,
      ),
    );
    return this.cachedBest;
  }
}
