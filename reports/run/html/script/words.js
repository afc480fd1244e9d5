/** @import { ClientWrites } from './run-data.ts' */

/**
 * Returns e.g. `1:02.500`, as the rest of the page has it, and as `lab replay --until` reads it.
 * @param {number} ms
 */
export function timeText(ms) {
  const total = Math.round(Math.abs(ms));
  const seconds = ((total % 60_000) / 1000).toFixed(3).padStart(6, '0');
  return `${ms < 0 ? '-' : ''}${Math.floor(total / 60_000)}:${seconds}`;
}

/** @param {number} ms */
function latencyText(ms) {
  return ms >= 1000 ? `${(ms / 1000).toFixed(1)} s` : `${ms.toFixed(ms < 10 ? 1 : 0)} ms`;
}

/**
 * Says what became of the last write that was due by a moment.
 * @param {ClientWrites} writes
 * @param {number} atMs
 */
export function writeText({ dueMs, latencyMs, error }, atMs) {
  const i = dueMs.findLastIndex((ms) => ms <= atMs);
  const tookMs = latencyMs[i];
  if (tookMs === undefined) return 'no write yet';
  if (error[i] !== undefined) return `write fails with ${error[i]} after ${latencyText(tookMs)}`;
  return `write takes ${latencyText(tookMs)}`;
}
