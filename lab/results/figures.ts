export function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/** Returns the item with the highest score. In a tie, the first item wins. */
export function highest<T>(items: readonly T[], scoreOf: (item: T) => number): T | undefined {
  return items.length === 0 ? undefined : items.reduce((a, b) => (scoreOf(b) > scoreOf(a) ? b : a));
}

/** Formats milliseconds for a message, e.g. `1.2 s`. */
export function inSeconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}

/** A length of time for prose: `240 ms`, `28.4 s`, `152 s`. */
export function shortSeconds(seconds: number): string {
  if (Math.round(seconds * 1000) < 1000) return `${Math.round(seconds * 1000)} ms`;
  return `${seconds < 99.95 ? seconds.toFixed(1) : seconds.toFixed(0)} s`;
}
