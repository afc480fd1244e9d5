import { moment } from '../../../reports/shared/figures.ts';
import type { RunRecord } from '../../results/record.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { table } from '../output.ts';
import { groupBy } from '../../util/group-by.ts';

const amount = String.raw`(?<amount>[+-]?\d+(?:\.\d+)?)(?<unit>ms|s)?`;
const sinceFault = new RegExp(`^${amount}$`);
const sinceEvent = new RegExp(
  String.raw`^(?:(?<kind>[a-z]+(?:-[a-z]+)*)(?::(?<nth>[1-9]\d*))?|(?<minutes>\d+):(?<seconds>\d\d(?:\.\d+)?))(?:(?=[+-])${amount})?$`,
);

/**
 * Parses a point in time of a recorded run. It can be an event after the first fault (`promoted`, or `promoted:2` for its second
 * occurrence), a time as reports print it (`1:02.500`), or the seconds since the first fault (`12.5`). Events and times may have an offset
 * (`promoted-50ms`).
 * @returns milliseconds on the clock of the run
 * @throws UsageError if the run has no such moment; the hint lists its events
 */
export function momentOf(record: RunRecord, text: string): number {
  const { events, durationMs } = record;
  const faultMs = firstFaultMs(record);
  const parts = (sinceFault.exec(text) ?? sinceEvent.exec(text))?.groups;
  if (parts === undefined) throw invalidMomentError(record, `${inQuotes(text)} is not a moment`);
  const { kind, nth = '1', minutes, seconds } = parts;
  let atMs = faultMs;
  if (minutes !== undefined) atMs = Number(minutes) * 60_000 + Number(seconds) * 1000;
  if (kind !== undefined) {
    const found = events.filter((event) => event.kind === kind && event.atMs >= faultMs);
    const event = found[Number(nth) - 1];
    if (event === undefined)
      throw invalidMomentError(
        record,
        found.length === 0
          ? `nothing in ${record.id} is called ${inQuotes(kind)}`
          : `${record.id} has ${kind} only ${found.length === 1 ? 'once' : `${found.length} times`}`,
      );
    atMs = event.atMs;
  }
  atMs += Number(parts['amount'] ?? 0) * (parts['unit'] === 'ms' ? 1 : 1000);
  if (atMs > 0 && atMs < durationMs) return atMs;
  throw invalidMomentError(
    record,
    `${inQuotes(text)} is at ${moment(atMs)}, but the run lasted ${moment(durationMs)}`,
  );
}

/** When the first fault was injected, or the first window opened. */
function firstFaultMs({ faults, windows }: RunRecord): number {
  const starts = [...faults.map(({ injectedMs }) => injectedMs), ...windows.map(({ startMs }) => startMs)];
  const known = starts.filter((startMs) => startMs !== null);
  return known.length === 0 ? 0 : Math.min(...known);
}

/** Returns an error whose hint lists each kind of event with the time of its first occurrence. */
function invalidMomentError(record: RunRecord, message: string): UsageError {
  const faultMs = firstFaultMs(record);
  const events = record.events.filter(({ atMs, kind }) => atMs >= faultMs && !['log', 'step'].includes(kind));
  const rows = [...groupBy(events, ({ kind }) => kind)].map(([kind, all]) => {
    const [first] = all;
    return [kind, String(all.length), moment(first.atMs), first.node ?? '', first.text.slice(0, 60)];
  });
  return new UsageError(
    message,
    `give an event (promoted-50ms, promoted:2), a time (1:02.5) or seconds since the fault (12.5); this run has:\n${table([['event', 'times', 'first', 'node', ''], ...rows])}`,
  );
}
