import { judge, overall } from '../check.ts';
import { locksKept } from '../checks/locks-kept.ts';
import { noAcknowledgedWriteLost } from '../checks/no-acknowledged-write-lost.ts';
import { noFailedOperation } from '../checks/no-failed-operation.ts';
import { noKernelCrash } from '../checks/no-kernel-crash.ts';
import { stallWithinBudget } from '../checks/stall-within-budget.ts';
import type { CheckResult, RunRecord } from '../results/record.ts';
import type { Scenario } from '../scenario.ts';
import { cameToRest, unrestIn } from '../results/unrest.ts';
import { judgeServices } from './judge-services.ts';
import { replicasIdentical } from '../checks/replicas-identical.ts';

/** What no cluster may do to its clients, whatever the scenario. */
const always = [noAcknowledgedWriteLost, noFailedOperation, locksKept];

/**
 * Returns the record with its checks and verdict.
 * @param checks those of the scenario; without them, the record keeps its results, except for that of the budget
 * @param further results that do not follow from the record
 */
export function judgeRun(
  record: RunRecord,
  checks: Scenario['checks'] | undefined,
  further: readonly CheckResult[] = [],
): RunRecord {
  const isNamedIn = (those: readonly { name: string }[], { name }: { name: string }): boolean =>
    those.some((each) => each.name === name);
  const own =
    checks === undefined
      ? record.checks
          .filter((each) => !isNamedIn(always, each) && each.service === undefined)
          .flatMap((each) =>
            each.name === stallWithinBudget.name ? judge(record, [stallWithinBudget]) : each,
          )
      : judge(record, checks);
  const others = judge(
    record,
    always.filter((each) => !isNamedIn(own, each)),
  );
  // It is listed only if it fails, because older records could not see a panic.
  const crash = judge(record, [noKernelCrash]).filter(
    (each) => each.verdict === 'fail' && !isNamedIn(own, each),
  );
  const inapplicable = [
    ...(record.twin?.writes === false ? [noAcknowledgedWriteLost] : []),
    ...(record.twin?.sharedDisk === true ? [replicasIdentical] : []),
  ];
  const unrest = isNamedIn(own, { name: cameToRest }) ? [] : unrestIn(record);
  const ofRun = [...crash, ...own, ...others, ...unrest, ...further].filter(
    (each) => !isNamedIn(inapplicable, each),
  );
  const results = [...ofRun, ...judgeServices(record, ofRun)];
  return { ...record, checks: results, verdict: overall(results, record.broken) };
}
