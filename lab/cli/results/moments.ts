import { moment } from '../../../reports/shared/figures.ts';
import type { RunRecord } from '../../results/record.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { table } from '../output.ts';

const offset = String.raw`(?<amount>[+-]?\d+(?:\.\d+)?)(?<unit>ms|s)?`;
const offsetOnly = new RegExp(`^${offset}$`);
const eventOrTime = new RegExp(
  String.raw`^(?:(?<kind>[a-z]+(?:-[a-z]+)*)(?::(?<nth>[1-9]\d*))?|(?<minutes>\d+):(?<seconds>\d\d(?:\.\d+)?))(?:(?=[+-])${offset})?$`,
);

/**
 * Parses the value of `lab replay --until`: an event after the first fault (`promoted`, or `promoted:2` for
 * the second one), a time as reports print it (`1:02.500`), or the seconds since the first fault (`12.5`). An
 * event or a time may be followed by an offset (`promoted-50ms`).
 * @returns milliseconds since the start of the run
 * @throws UsageError if the text is malformed, the event did not occur, or the time is outside the run
 */
export function momentOf(record: RunRecord, text: string): number {
  const { events, durationMs } = record;
  const faultMs = firstFaultMs(record);
  const invalid = (message: string): UsageError => new UsageError(message, momentHint(record, faultMs));
  const parts = (offsetOnly.exec(text) ?? eventOrTime.exec(text))?.groups;
  if (parts === undefined) throw invalid(`${inQuotes(text)} is not a valid event or time`);
  const { kind, nth = '1', minutes, seconds } = parts;
  let atMs = faultMs;
  if (minutes !== undefined) atMs = Number(minutes) * 60_000 + Number(seconds) * 1000;
  if (kind !== undefined) {
    const found = events.filter((event) => event.kind === kind && event.atMs >= faultMs);
    const event = found[Number(nth) - 1];
    if (event === undefined)
      throw invalid(
        found.length === 0
          ? `run ${record.id} has no event ${inQuotes(kind)} after its first fault`
          : `after the first fault of run ${record.id}, event ${kind} occurs only ${found.length === 1 ? 'once' : `${found.length} times`}`,
      );
    atMs = event.atMs;
  }
  atMs += Number(parts['amount'] ?? 0) * (parts['unit'] === 'ms' ? 1 : 1000);
  if (atMs <= 0) throw invalid(`${inQuotes(text)} is not after the start of the run`);
  if (atMs < durationMs) return atMs;
  throw invalid(`${inQuotes(text)} is at ${moment(atMs)}, but the run lasted ${moment(durationMs)}`);
}

/**
 * Returns when the first fault was injected or the first window opened, whichever is earlier; 0 if there is
 * neither.
 */
function firstFaultMs({ faults, windows }: RunRecord): number {
  const starts = [...faults.map(({ injectedMs }) => injectedMs), ...windows.map(({ startMs }) => startMs)];
  const known = starts.filter((startMs) => startMs !== null);
  return known.length === 0 ? 0 : Math.min(...known);
}

/** Returns a hint that lists each kind of event with the time of its first occurrence. */
function momentHint(record: RunRecord, faultMs: number): string {
  const events = record.events.filter(({ atMs, kind }) => atMs >= faultMs && !['log', 'step'].includes(kind));
  const rows = [...Map.groupBy(events, ({ kind }) => kind)].map(([kind, all]) => {
    const [first] = all;
    return [kind, String(all.length), moment(first.atMs), first.node ?? '', first.text.slice(0, 60)];
  });
  return `give an event (promoted; promoted:2 for the second one; promoted-50ms for 50 ms earlier), a time from the report (1:02.5) or seconds since the first fault (12.5).\nEvents since the first fault:\n${table([['event', 'count', 'first at', 'node', 'text'], ...rows])}`;
}
