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

const unit = /d(?:ays?)?|h(?:ours?|rs?)?|ms(?:ecs?)?|m(?:in(?:ute)?s?)?|s(?:ec(?:ond)?s?)?/.source;
const amount = /\d{1,9}(?:\.\d+)?|\.\d+/.source;

/** Matches a duration with units, e.g. `4h`, `90 min`, `1h30m` or `1.5s`. */
export const durationPattern = new RegExp(`^(?:(?:${amount}) ?(?:${unit}) ?)+$`);

const plainNumber = new RegExp(`^(?:${amount})$`);

interface Limits {
  /** In seconds. Default: more than 0. */
  least?: number;
  /** In seconds. Default: one day. */
  most?: number;
}

/**
 * Parses the duration of an option or a key into seconds. A number without a unit means seconds.
 * @param what the name of the option or key, for the error message
 * @throws UsageError if the text is no duration, or is out of its limits
 */
export function durationSeconds(text: string, what: string, { least, most = 86_400 }: Limits = {}): number {
  if (!plainNumber.test(text) && !durationPattern.test(text.toLowerCase()))
    throw new UsageError(
      `${what}: ${inQuotes(text)} is not a valid duration`,
      'write e.g. 15s, 90m or 1h30m',
    );
  const seconds = durationMs(text) / 1000;
  if ((least === undefined ? seconds > 0 : seconds >= least) && seconds <= most) return seconds;
  const from = least === undefined ? 'more than 0' : `at least ${least} s`;
  const to = most % 3600 === 0 ? formatDuration(most) : `${most} s`;
  throw new UsageError(
    `${what} must be ${from} and at most ${to}, not ${inQuotes(text)}`,
    plainNumber.test(text) ? 'a number without a unit means seconds' : 'write e.g. 15s, 90m or 1h30m',
  );
}

/** For the time that a night, a hunt or a tuning may take. The lower limit catches `4`, meant as four hours. */
export const campaignLimits: Limits = { least: 60, most: 365 * 86_400 };

/** Formats a duration for people: `45 s`, `12 min`, `1 h 5 min`. */
export function formatDuration(seconds: number): string {
  if (seconds < 60) return `${Math.max(0, Math.round(seconds))} s`;
  const minutes = Math.round(seconds / 60);
  if (minutes < 60) return `${minutes} min`;
  const rest = minutes % 60;
  return `${Math.floor(minutes / 60)} h${rest === 0 ? '' : ` ${rest} min`}`;
}
