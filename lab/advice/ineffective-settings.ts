import { outagesOf } from '../explain/outages.ts';
import { isClientTimer } from '../results/clients/client-timers.ts';
import type { RunRecord } from '../results/record.ts';
import { timeoOf } from '../software/nfs/timers.ts';
import { savingsOf } from './savings.ts';

/** A setting that people often blame, but that had no effect on this run. */
export interface IneffectiveSetting {
  setting: string;
  value: string;
  why: string;
}

/**
 * Returns `timeo` if every stall ended before it expired. A client waits for `timeo` only if the failed
 * server had received its request.
 */
export function ineffectiveSettings(record: RunRecord): IneffectiveSetting[] {
  if (savingsOf(record).some(({ advice }) => advice.setting?.name === 'timeo')) return [];
  const timeo = timeoOf(record.settings);
  if (timeo === undefined || outagesOf(record).some(({ seconds }) => seconds >= timeo / 10)) return [];
  const hasRetried = record.windows.some(
    ({ phases }) =>
      phases.some(({ name, seconds }) => name === 'detect' && (seconds ?? 0) > 0) &&
      isClientTimer(phases.find(({ name }) => name === 'reconnect')),
  );
  const why = 'no effect here: the client retried in time';
  return hasRetried ? [{ setting: 'timeo', value: String(timeo), why }] : [];
}
