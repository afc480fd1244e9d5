/** The timestamps that two captures give the same frame differ by at most this much. */
const sameWithinMs = 100;
/** How long a frame is remembered, in case another capture reports it late. */
const rememberMs = 20_000;

interface ReportedFrame {
  atMs: number;
  arrivedMs: number;
  by: Set<string>;
}

/**
 * Distinguishes a frame that several captures saw from one that was sent again. A frame is matched with the
 * oldest identical frame that has a timestamp within 100 ms and that this capture has not reported yet.
 * @returns a function that returns whether another capture has reported the same frame
 */
export function duplicateDetector() {
  const seen = new Map<string, ReportedFrame[]>();
  let nextSweepMs = 0;
  return (capture: string, bytes: string, atMs: number, arrivedMs: number): boolean => {
    if (arrivedMs >= nextSweepMs) {
      nextSweepMs = arrivedMs + rememberMs / 2;
      for (const [key, list] of seen) {
        const kept = list.filter((one) => arrivedMs - one.arrivedMs < rememberMs);
        if (kept.length === 0) seen.delete(key);
        else seen.set(key, kept);
      }
    }
    const list = seen.get(bytes) ?? [];
    const same = list.find((one) => !one.by.has(capture) && Math.abs(one.atMs - atMs) <= sameWithinMs);
    if (same !== undefined) {
      same.by.add(capture);
      return true;
    }
    list.push({ atMs, arrivedMs, by: new Set([capture]) });
    seen.set(bytes, list);
    return false;
  };
}
