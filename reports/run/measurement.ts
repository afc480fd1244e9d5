import { outagesOf } from '../../lab/explain/outages.ts';
import { operationOf } from '../../lab/results/clients/workloads.ts';
import { confirmedTakeovers, databasesOf } from '../../lab/results/clients/who-answered.ts';
import { highest, shortSeconds } from '../../lab/results/figures.ts';
import type { Measurement, SeenTakeover } from '../../lab/results/measurement.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { capitalised, listed, moment } from '../shared/figures.ts';

/** Returns true for a measurement of a real cluster in which lab saw only the clients. */
export const seesOnlyClients = ({ measurement }: Pick<RunRecord, 'measurement'>): boolean =>
  measurement?.servers.length === 0;

/** A summary names no more takeovers than this. */
const maxTakeovers = 3;

/** These say that a measurement has not shown what it was meant to. */
const evidenceChecks = ['not-cut-short', 'failover-seen'];

export function doubtSentences({ checks }: RunRecord): string[] {
  return checks
    .filter(({ name, verdict }) => evidenceChecks.includes(name) && verdict === 'unknown')
    .map(({ message }) => `${capitalised(message)}.`);
}

/** Returns true for a measurement that rests on an outage alone. */
export const isTakeoverUnconfirmed = (record: RunRecord): boolean =>
  confirmedTakeovers(record).length === 0 &&
  record.checks.some(({ name, verdict }) => name === 'failover-seen' && verdict === 'pass');

/** Says who took over in a measurement of a real cluster; empty for any other run. */
export function takeoverSentence(record: RunRecord): string {
  if (isTakeoverUnconfirmed(record)) return `No takeover was confirmed${whyUnconfirmed(record)}.`;
  const takeovers = confirmedTakeovers(record);
  if (takeovers.length === 0) return '';
  const more = takeovers.length > maxTakeovers ? `; there were ${takeovers.length} takeovers in all` : '';
  return `${takeovers.slice(0, maxTakeovers).map(takeoverInWords).join(', then ')}${more}.`;
}

function whyUnconfirmed(record: RunRecord): string {
  const { servers = [] } = record.measurement ?? {};
  if (servers.length > 0) return `: lab saw none on ${listed(servers.map(({ name }) => name))}`;
  if (outagesOf(record).some(({ open }) => open)) return '';
  const unclear = databasesOf(record)
    .flatMap(({ answering }) => answering)
    .findLast(({ change }) => change === 'unclear');
  if (unclear === undefined) return ': lab cannot tell which server answered';
  return `: ${unclear.name} answered at the end, but lab cannot tell whether that is another machine`;
}

const takeoverInWords = ({ from, to }: SeenTakeover): string =>
  from === null ? `${to} took over` : `${to} took over from ${from}`;

/** Returns the subject of a sentence about the stalls of some clients, e.g. `Commits`. */
export function whatStalls({ measurement, clients }: RunRecord, names: readonly string[]): string {
  const stalled = measurement === undefined ? [] : clients.filter(({ name }) => names.includes(name));
  const operations = [...new Set(stalled.map(({ workload }) => operationOf(workload)))];
  const words = operations.map((each) => (each === 'call' ? 'calls of your client' : `${each}s`));
  return capitalised(listed(words) || 'writes');
}

/** Says, for each name and client, when the name first resolved differently during the measurement. */
export function nameChangeSentences(record: RunRecord): string[] {
  const beganMs = record.windows[0]?.startMs ?? 0;
  const changes = record.events.filter(({ kind }) => kind === 'name-changed');
  return [...Map.groupBy(changes, ({ node, subject }) => `${node} ${subject}`).values()].map((all) => {
    const [first, second, ...more] = all;
    const { node, subject, text, atMs } = first;
    if (atMs < beganMs) return `On ${node}, the addresses of ${subject} changed even before the fault.`;
    const start = `On ${node}, ${text} ${whenInOutage(atMs, record)}`;
    if (second === undefined) return `${start}.`;
    const last = more.at(-1) ?? second;
    const times = more.length === 0 ? 'then' : `after ${counted(more.length, 'more change')},`;
    return `${start}; ${times} ${last.text} ${whenInOutage(last.atMs, record)}.`;
  });
}

function whenInOutage(atMs: number, record: RunRecord): string {
  // The name is looked up only a few times a second, so a client may have noticed first.
  const around = outagesOf(record).filter(({ startMs, endMs }) => startMs <= atMs && atMs <= endMs + 500);
  const outage = highest(around, ({ seconds }) => seconds);
  if (outage === undefined) return `at ${moment(atMs)}`;
  const inStallMs = Math.min(atMs, outage.endMs) - outage.startMs;
  return `at ${moment(atMs)}, ${shortSeconds(inStallMs / 1000)} into the stall`;
}

function notCheckedSentence({ notChecked }: Measurement): string {
  return `Not checked: ${notChecked.map(({ what, why }) => `${what} (${why})`).join('; ')}.`;
}

/** Returns what a reader of a measurement must know besides its figures. */
export function measurementCaveats({
  measurement,
  events,
}: Pick<RunRecord, 'measurement' | 'events'>): string[] {
  if (measurement === undefined) return [];
  const monitors = events
    .filter(({ kind }) => kind === 'monitor-broken')
    .map(
      ({ node, subject, text }) =>
        `lab could not follow ${subject} on ${node} (${text}), so events may be missing.`,
    );
  return [...monitors, ...measurement.cautions, notCheckedSentence(measurement), ...measurement.leftovers];
}
