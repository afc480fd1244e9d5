import { isFindingId } from '../own-cluster/audit/catalogue.ts';
import type { RunRecord } from '../results/record.ts';
import { commandToTry } from './command-to-try.ts';
import { evidence, factsOf } from './finding-evidence.ts';
import type { Advice } from '../results/advice.ts';

/** An audit finding that the run has confirmed by showing the predicted harm. */
export interface ConfirmedFinding {
  id: string;
  /** E.g. `crm.txt:7`. */
  place: string;
  /** E.g. `the service moved back when z2 returned`. */
  harm: string;
  /**
   * The finding's message is the reason, and its remedy the change. `tryIt` applies the remedies of all
   * confirmed findings, and is set only on the last one that `--set` can remedy.
   */
  advice: Advice;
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
  return confirmed.map(({ id, file, line, harm, message, remedy, set }, n) => ({
    id,
    place: `${file}:${line}`,
    harm,
    advice: { change: remedy, reason: message, set, tryIt: n === lastWithSetting ? tryIt : undefined },
  }));
}
