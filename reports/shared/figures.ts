import { shortSeconds } from '../../lab/results/figures.ts';

/** An estimate: `5 s`, `0.8 s`. */
export function aboutSeconds(seconds: number): string {
  return `${seconds < 1.5 ? seconds.toFixed(1) : seconds.toFixed(0)} s`;
}

/** To the millisecond, for figures that add up: `28.412 s`. */
export function exactSeconds(seconds: number): string {
  return `${seconds.toFixed(3)} s`;
}

/** A configured time, as opposed to a measured one: `45 s`, `2.5 s`. */
export function roundSeconds(seconds: number): string {
  return `${Math.round(seconds * 1000) / 1000} s`;
}

/** The latency of one operation: `8.4 ms`, `240 ms`, `28.4 s`. */
export function latency(ms: number): string {
  if (ms >= 999.5) return shortSeconds(ms / 1000);
  return `${ms < 9.95 ? ms.toFixed(1) : ms.toFixed(0)} ms`;
}

/**
 * Formats a time since the start of the run: `0:05.031`, `12:00.000`. Times before the start get a minus
 * sign.
 */
export function moment(ms: number): string {
  const total = Math.round(Math.abs(ms));
  const minutes = Math.floor(total / 60_000);
  const seconds = ((total % 60_000) / 1000).toFixed(3).padStart(6, '0');
  return `${ms < 0 ? '-' : ''}${minutes}:${seconds}`;
}

/** `2026-03-02 21:14:07 UTC`; a time that is not ISO 8601 is left unchanged. */
export function wallTime(iso: string): string {
  return iso.replace(/^(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d)(?:\.\d+)?Z$/, '$1 $2 UTC');
}

/** Rounds to a whole percentage, but shows 100 % only for exactly 1, and 0 % only for exactly 0. */
export function percent(fraction: number): string {
  const rounded = Math.round(fraction * 100);
  if (rounded === 100 && fraction < 1) return '99 %';
  if (rounded === 100 && fraction > 1) return '101 %';
  if (rounded === 0 && fraction > 0) return '1 %';
  return `${rounded} %`;
}

/** `+28 %`, `-5 %`, `±0 %`. */
export function signedPercent(share: number): string {
  const rounded = Math.round(share * 100);
  if (rounded === 0) return '±0 %';
  return `${rounded > 0 ? '+' : '-'}${Math.abs(rounded)} %`;
}

/** `+16.1 s`, `-240 ms`, `±0 s`. */
export function signedSeconds(seconds: number): string {
  const text = shortSeconds(Math.abs(seconds));
  if (text === '0 ms') return '±0 s';
  return `${seconds > 0 ? '+' : '-'}${text}`;
}

export function capitalised(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** `a`, `a and b`, `a, b and c`. */
export function listed(words: readonly string[]): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1) ?? ''}`;
}

/** `once`, `twice`, `5 times`. */
export function times(n: number): string {
  return n === 1 ? 'once' : n === 2 ? 'twice' : `${n} times`;
}
