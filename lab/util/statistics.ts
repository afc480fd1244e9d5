/**
 * The middle value, or the mean of the two middle values; 0 for an empty list. That of simple-statistics interpolates
 * instead, which can change the last digit of a rounded figure.
 */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2;
}

/** Adds up counts by name: `{ EIO: 3 }` and `{ EIO: 1, EROFS: 2 }` give `{ EIO: 4, EROFS: 2 }`. */
export function sumByName(tables: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const sums = new Map<string, number>();
  for (const [name, n] of tables.flatMap((table) => Object.entries(table)))
    sums.set(name, (sums.get(name) ?? 0) + n);
  return Object.fromEntries(sums);
}

export function thousandths(seconds: number): number {
  return Math.round(seconds * 1000) / 1000;
}
