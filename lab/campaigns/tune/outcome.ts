import { overall } from '../../check.ts';
import { windowsOfAllServices } from '../../results/clients/service-windows.ts';
import { stallsOutside } from '../../results/clients/stalls-outside-windows.ts';
import { isStallUnfinished } from '../../results/clients/window-stall.ts';
import { worstOf, type RunRecord } from '../../results/record.ts';
import type { Outcome } from '../../results/tuning.ts';
import { cannotComeUp } from '../../run/record/came-up.ts';

/** A trial reads nothing back, so these checks of every run have nothing to judge. */
const needWholeRun = /^(?:no-acknowledged-write-lost|locks-kept|own-client-works|load-works|service .*)$/;

export function outcomeOf(record: RunRecord, folder: string, isTrial: boolean): Outcome {
  const checks = record.checks.filter(({ name }) => !isTrial || !needWholeRun.test(name));
  const window = worstOf(windowsOfAllServices(record));
  const stalls = [window?.stallSeconds, ...stallsOutside(record).map(({ seconds }) => seconds)].filter(
    (seconds) => typeof seconds === 'number',
  );
  return {
    scenario: record.scenario,
    folder,
    isTrial,
    verdict: isTrial ? overall(checks, record.broken) : record.verdict,
    broken: record.broken,
    cameUp: !cannotComeUp(record),
    checks,
    hasLockTest: !isTrial && (record.locks?.outcome === 'kept' || record.locks?.outcome === 'lost'),
    stallSeconds: stalls.length === 0 ? null : Math.max(...stalls),
    isOpen: window !== undefined && isStallUnfinished(window),
    phases: (window?.phases ?? []).flatMap(({ name, seconds, governedBy = null }) =>
      seconds === null ? [] : { name, seconds, governedBy },
    ),
    restsOn: (record.restsOn ?? []).filter(({ of }) => of === 'stand-in').map(({ text }) => text),
  };
}
