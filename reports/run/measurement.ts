import type { Measurement, SeenTakeover } from '../../lab/results/measurement.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { capitalised, listed } from '../shared/figures.ts';

/** Returns true for a measurement of a real cluster in which lab saw only the clients. */
export const seesOnlyClients = ({ measurement }: Pick<RunRecord, 'measurement'>): boolean =>
  measurement?.servers.length === 0;

/** A summary names no more takeovers than this. */
const maxTakeovers = 3;

/** Says who took over in a measurement of a real cluster; empty for any other run. */
export function takeoverSentence({ measurement, checks }: RunRecord): string {
  if (measurement === undefined) return '';
  const doubt = checks.find(({ name, verdict }) => name === 'failover-seen' && verdict === 'unknown');
  if (doubt !== undefined) return `${capitalised(doubt.message)}.`;
  const { takeovers, servers } = measurement;
  if (servers.length === 0) return '';
  if (takeovers.length === 0) return `lab saw no takeover on ${listed(servers.map(({ name }) => name))}.`;
  const more = takeovers.length > maxTakeovers ? `; there were ${takeovers.length} takeovers in all` : '';
  return `${takeovers.slice(0, maxTakeovers).map(takeoverInWords).join(', then ')}${more}.`;
}

const takeoverInWords = ({ from, to }: SeenTakeover): string =>
  from === null ? `${to} took over` : `${to} took over from ${from}`;

export function notCheckedSentence({ notChecked }: Measurement): string {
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
