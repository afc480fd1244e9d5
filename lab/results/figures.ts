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
