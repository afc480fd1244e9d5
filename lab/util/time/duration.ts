import { UsageError, inQuotes } from '../errors.ts';

const msPerUnit = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1000, ms: 1 };

/**
 * Adds up the parts of a duration such as `500ms`, `2 minutes` or `1m30s`. A number without a unit means
 * seconds. Each format allows different spellings, so the caller must check the text first.
 */
export function durationMs(text: string): number {
  let totalMs = 0;
  for (const [, amount, unit = 's'] of text.toLowerCase().matchAll(/([\d.]+)\s*(ms|[dhms])?/g))
    totalMs += Number(amount) * msPerUnit[unit as keyof typeof msPerUnit];
  return totalMs;
}

/** Matches e.g. `4h`, `90m`, `1h30m` or `2d`. */
export const durationPattern = /^(?=\d)(?:(\d{1,3})d)?(?:(\d{1,4})h)?(?:(\d{1,5})m)?$/;

/**
 * Parses a duration such as `1h30m` into seconds.
 * @param what the name of the option or key, for the error message
 * @throws UsageError if the text is not a duration, or is zero
 */
export function durationSeconds(text: string, what: string): number {
  const seconds = durationPattern.test(text) ? durationMs(text) / 1000 : 0;
  if (seconds > 0) return seconds;
  throw new UsageError(`${what}: ${inQuotes(text)} is not a valid duration`, 'write e.g. 4h, 90m or 1h30m');
}

/** Formats a duration for people: `45 s`, `12 min`, `1 h 5 min`. */
export function formatDuration(seconds: number): string {
  if (seconds < 60) return `${Math.max(0, Math.round(seconds))} s`;
  const minutes = Math.round(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const rest = minutes % 60;
  return `${Math.floor(minutes / 60)} h${rest === 0 ? '' : ` ${rest} min`}`;
}
