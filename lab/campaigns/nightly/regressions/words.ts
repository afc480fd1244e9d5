/** Returns e.g. `28.4 s` or `0.31 s`. */
export function secondsText(value: number): string {
  return `${value.toFixed(Math.abs(value) < 0.95 ? 2 : 1)} s`;
}

/** Returns e.g. `+35 %` or `-4.2 %`. */
export function changeText(share: number): string {
  const percent = 100 * share;
  const digits = Math.abs(percent) < 9.95 ? 1 : 0;
  return `${percent >= 0 ? '+' : ''}${percent.toFixed(digits)} %`;
}
