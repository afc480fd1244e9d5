import { runOf } from '../explain/evidence/run.ts';
import { serverAt } from '../explain/evidence/states.ts';
import type { Advice } from '../results/advice.ts';
import type { RunRecord } from '../results/record.ts';
import { confirmedFindings } from './confirmed-findings.ts';
import { factsOf } from './finding-evidence.ts';

/**
 * Returns advice if two servers were active or one took over with old data, unless a confirmed finding
 * already gives it.
 */
export function splitBrainAdvice(record: RunRecord): Advice | undefined {
  const { twin, settings } = record;
  const { split, wasFencingTried, stale } = factsOf(record);
  if (split !== undefined && isFrozenUnderSbd(record))
    return {
      change:
        "The twin's software watchdog cannot reset a paused server. With a hardware watchdog, your result may differ.",
    };
  const idsWithSameAdvice =
    /^(?:no-fencing|stale-takeover|handler-never-called|forced-promotion|boots-alone|ignores-quorum)$/;
  if (confirmedFindings(record).some(({ id }) => idsWithSameAdvice.test(id))) return undefined;
  // Give no advice on pacemaker-nfs itself, because the advice would be to switch to it.
  if (twin === undefined && record.stack === 'pacemaker-nfs') return undefined;
  const { remedies } = runOf(record).manager;
  const against = (harm: keyof typeof builtInRemedies): Advice | undefined =>
    remedies[harm] && (twin === undefined ? builtInRemedies[harm] : remedies[harm]);
  if (split !== undefined) return wasFencingTried ? undefined : against('twoActive');
  if (stale === undefined) return undefined;
  const hasPolicy = (settings['drbd.fencing'] ?? 'dont-care') !== 'dont-care';
  return hasPolicy || (twin !== undefined && stale.bootedWithoutPeer) ? undefined : against('oldData');
}

/**
 * Returns true if Pacemaker regarded a paused server as fenced by SBD, although that server had not been
 * reset.
 */
const isFrozenUnderSbd = (record: RunRecord): boolean =>
  'sbd.watchdogTimeout' in record.settings &&
  record.events.some(
    ({ kind, subject = '', atMs }) =>
      kind === 'fence-confirmed' && serverAt(runOf(record), subject, atMs)?.power === 'frozen',
  );

/** A built-in stack has no files to change, but there is one that has these remedies. */
const builtInRemedies = {
  twoActive: { change: 'Fencing prevents two active servers: --stack pacemaker-nfs' },
  oldData: { change: 'A fencing policy in DRBD prevents a takeover with old data: --stack pacemaker-nfs' },
};
