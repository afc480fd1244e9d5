import { isFindingId } from '../own-cluster/audit/catalogue.ts';
import { runOf } from '../explain/evidence/run.ts';
import { serverAt } from '../explain/evidence/states.ts';
import type { RunRecord } from '../results/record.ts';
import type { KeptFinding } from '../results/cluster/twin-facts.ts';
import { commandToTry } from './command-to-try.ts';
import { evidence, factsOf } from './finding-evidence.ts';

/** An audit finding that the run has confirmed by showing the predicted harm. */
export interface ConfirmedFinding extends Pick<KeptFinding, 'id' | 'message' | 'remedy'> {
  /** E.g. `crm.txt:7`. */
  place: string;
  /** E.g. `the service moved back when z2 returned`. */
  harm: string;
  /**
   * A command that repeats the run with the remedies of all confirmed findings. Set only on the last finding
   * that `--set` can remedy.
   */
  tryIt?: string;
}

export function confirmedFindings(record: RunRecord): ConfirmedFinding[] {
  const { twin, scenario } = record;
  if (twin?.findings === undefined) return [];
  const facts = factsOf(record);
  const confirmed = twin.findings.flatMap((each) => {
    const harm = isFindingId(each.id) && evidence[each.id]?.(facts, each.about ?? []);
    return typeof harm === 'string' ? { ...each, harm } : [];
  });
  // `split-brain` does not run on a cluster with fencing, so try that remedy with an ordinary partition.
  const preventsSplit =
    scenario === 'split-brain' && confirmed.some(({ id, set = [] }) => id === 'no-fencing' && set.length > 0);
  const settings = confirmed.flatMap(({ set = [] }) => set);
  const tryIt = commandToTry(record, settings, preventsSplit ? 'cluster-link-cut' : undefined);
  const lastWithSetting = confirmed.findLastIndex(({ set = [] }) => set.length > 0);
  return confirmed.map(({ id, file, line, harm, message, remedy }, n) => ({
    id,
    place: `${file}:${line}`,
    harm,
    message,
    remedy,
    ...(n === lastWithSetting && tryIt !== undefined && { tryIt }),
  }));
}

/**
 * Returns advice if two servers were active or one took over with old data, unless a confirmed finding
 * already gives it.
 */
export function splitBrainAdvice(record: RunRecord): string {
  const { twin, settings } = record;
  const { split, wasFencingTried, stale } = factsOf(record);
  if (split !== undefined && isFrozenUnderSbd(record))
    return "The twin's software watchdog cannot reset a paused server. With a hardware watchdog, your result may differ.";
  const idsWithSameAdvice =
    /^(?:no-fencing|stale-takeover|handler-never-called|forced-promotion|boots-alone|ignores-quorum)$/;
  if (confirmedFindings(record).some(({ id }) => idsWithSameAdvice.test(id))) return '';
  // Give no advice on pacemaker-nfs itself, because the advice would be to switch to it.
  if (twin === undefined && record.stack === 'pacemaker-nfs') return '';
  const { manager } = record.cluster;
  const advice = preventionAdvice[twin === undefined || manager === 'other' ? 'builtIn' : manager];
  if (split !== undefined) return wasFencingTried ? '' : advice.split;
  if (stale === undefined) return '';
  const hasPolicy = (settings['drbd.fencing'] ?? 'dont-care') !== 'dont-care';
  return hasPolicy || (twin !== undefined && stale.bootedWithoutPeer) ? '' : advice.stale;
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

const preventionAdvice = {
  builtIn: {
    split: 'Fencing prevents two active servers: --stack pacemaker-nfs',
    stale: 'A fencing policy in DRBD prevents a takeover with old data: --stack pacemaker-nfs',
  },
  pacemaker: {
    split:
      'Fencing prevents two active servers. It needs stonith-enabled=true and a fence device for each server.',
    stale: 'A fencing policy in DRBD prevents a takeover with old data: --set drbd.fencing=resource-only',
  },
  heartbeat: {
    split: 'Fencing prevents two active servers. It needs stonith_host in ha.cf for each server.',
    stale:
      'A fencing policy in DRBD prevents a takeover with old data. It needs dopd and a second heartbeat link.',
  },
  keepalived: {
    split:
      'keepalived cannot fence, so it cannot prevent two active servers. A longer advert_int rides out longer pauses.',
    stale: 'keepalived cannot detect an outdated replica, so monitor the DRBD connection.',
  },
};
