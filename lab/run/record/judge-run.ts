import { judge, overall, type Check } from '../../check.ts';
import { loadWorks } from '../../checks/load-works.ts';
import { ownClientWorks } from '../../checks/own-client-works.ts';
import { locksKept } from '../../checks/locks-kept.ts';
import { noAcknowledgedWriteLost } from '../../checks/no-acknowledged-write-lost.ts';
import { noFailedOperation } from '../../checks/no-failed-operation.ts';
import { noKernelCrash } from '../../checks/no-kernel-crash.ts';
import { noMutualFencing } from '../../checks/no-mutual-fencing.ts';
import { serviceReturns } from '../../checks/service-returns.ts';
import { stallWhenOwed } from '../../checks/stall-when-owed.ts';
import { stallWithinBudget } from '../../checks/stall-within-budget.ts';
import { provisosOf } from '../../explain/provisos.ts';
import { withPhases } from '../../explain/phases.ts';
import { traitsOf } from '../../results/harms.ts';
import { lossOf, maxStallIn, onlyConnects, type CheckResult, type RunRecord } from '../../results/record.ts';
import { stallsOutside } from '../../results/clients/stalls-outside-windows.ts';
import { lacksReplicas } from '../../results/cluster/twin-facts.ts';
import type { Scenario } from '../../scenario.ts';
import { replicasIdentical } from '../../checks/replicas-identical.ts';
import { cameToRest } from '../../checks/came-to-rest.ts';

const stallChecks = [stallWithinBudget, stallWhenOwed];
/** If one of these fails, `service-returns` would only report the same outage again. */
const sameOutageChecks = [stallWithinBudget.name, 'served-when-owed'];
const commonChecks = [noAcknowledgedWriteLost, noFailedOperation, locksKept];

/**
 * Explains and judges a record, new or old: returns it with the phases of its stalls, its checks and its
 * verdict.
 * @param checks the scenario's checks; if undefined, the record keeps their stored results, and only the
 *   stalls are checked again
 * @param extraResults additional results that cannot be derived from the record
 */
export function judgeRun(
  facts: RunRecord,
  checks: Scenario['checks'] | undefined,
  extraResults: readonly CheckResult[] = [],
): RunRecord {
  const record = withPhases(facts);
  const ofScenario = checks === undefined ? storedResults(record) : judge(record, checks);
  const inapplicable = inapplicableChecks(record);
  const runResults = [...withStandardResults(record, ofScenario), ...extraResults].filter(
    (each) => !isNamedIn(inapplicable, each),
  );
  // If a wait ran out, the remaining steps were skipped. Such a run must not pass, even if the cluster
  // recovered later.
  const timeout = record.events.find(({ kind }) => kind === 'not-recovered')?.text;
  if (timeout !== undefined && overall(runResults, null) === 'pass') runResults.push(endedEarly(timeout));
  const results = [...runResults, ...judgeServices(record, runResults)];
  return withProvisos({ ...record, checks: results, verdict: overall(results, record.broken) });
}

function withProvisos({ restsOn: earlier, ...record }: RunRecord): RunRecord {
  const restsOn = provisosOf(record);
  return restsOn.length === 0 ? record : { ...record, restsOn };
}

/**
 * Judges a run whose scenario was ended by a command that failed, e.g. a repair. It fails if harm is proven, if
 * a stall was too long before that command, or if an outage has kept a fault from completing. Otherwise it is
 * broken, because anything else that went wrong may be due to the command.
 * @param error what the command reported
 */
export function judgeAfterFailedCommand(
  facts: RunRecord,
  checks: Scenario['checks'],
  extraResults: readonly CheckResult[],
  error: string,
): RunRecord {
  const record = judgeRun(facts, checks, [...extraResults, endedEarly(error)]);
  const harms = record.checks.map(({ harm }) => harm);
  const hasHarm = record.checks.some((each) => traitsOf(each).isDone);
  const hasLongStall = harms.includes('long-stall') && stalledTooLongEarlier(record);
  const hasOutage = harms.includes('no-service') || isOutageReported(record.checks);
  if (record.broken === null && (hasHarm || hasLongStall || (hasOutage && wasStuckInFault(record))))
    return record;
  return judgeRun({ ...facts, broken: facts.broken ?? error }, checks, extraResults);
}

/** Returns true if a stall had exceeded its limit when the scenario ended early. */
function stalledTooLongEarlier({ events, windows }: RunRecord): boolean {
  const endedMs = events.find(({ kind }) => kind === 'not-recovered')?.atMs ?? 0;
  return windows.some(({ stalls, budget }) =>
    stalls.some(
      (stall) => Math.min(stall.endMs, endedMs) - stall.startMs > 1000 * (stall.budget ?? budget).seconds,
    ),
  );
}

/**
 * Returns true if what ran out was lab's wait for a fault to take effect or to end, such as a reboot that hangs,
 * and an inspection had found the outage at rest by then.
 */
function wasStuckInFault(record: RunRecord): boolean {
  const endedMs = record.events.find(({ kind }) => kind === 'not-recovered')?.atMs ?? 0;
  const last = record.events.findLast(
    ({ kind, atMs }) => atMs < endedMs && (kind === 'order' || kind.startsWith('fault-')),
  );
  const isWaiting = last?.kind === 'fault-injected' || last?.kind === 'fault-lifted';
  return (
    isWaiting && record.inspections?.outages.some(({ atMs }) => atMs > last.atMs && atMs < endedMs) === true
  );
}

function isOutageReported(results: readonly CheckResult[]): boolean {
  return results.some(({ name, verdict }) => verdict === 'fail' && sameOutageChecks.includes(name));
}

function endedEarly(why: string): CheckResult {
  return { name: 'ran-to-end', verdict: 'unknown', message: `the scenario ended early: ${why}` };
}

function isNamedIn(list: readonly { name: string }[], { name }: { name: string }): boolean {
  return list.some((each) => each.name === name);
}

/** The checks of every run, whatever its scenario. */
function standardChecksOf({ settings }: RunRecord): Check[] {
  return [
    ...commonChecks,
    ...('client.command' in settings ? [ownClientWorks] : []),
    ...('load' in settings ? [loadWorks] : []),
  ];
}

/** Returns the results of the scenario's checks from the record. Only the stalls are checked again. */
function storedResults(record: RunRecord): CheckResult[] {
  const standardChecks = standardChecksOf(record);
  const stallResults = judge(record, stallChecks);
  return record.checks
    .filter((each) => !isNamedIn(standardChecks, each) && each.service === undefined)
    .map((each) => stallResults.find(({ name }) => name === each.name) ?? each);
}

/** Adds the checks that the scenario has not named itself, and puts all results in the order of a report. */
function withStandardResults(record: RunRecord, ofScenario: readonly CheckResult[]): CheckResult[] {
  const judgeAlso = (more: readonly Check[]): CheckResult[] =>
    judge(record, more).filter((each) => !isNamedIn(ofScenario, each));
  const unlessPassed = (check: Check): CheckResult[] =>
    judgeAlso([check]).filter(({ verdict }) => verdict !== 'pass');
  // The user's --max-stall counts even in a scenario that has no check for stalls.
  const hasUncheckedLimit = maxStallIn(record) !== undefined && !isNamedIn(ofScenario, stallWhenOwed);
  const standard = judgeAlso([
    ...standardChecksOf(record),
    ...(hasUncheckedLimit ? [stallWithinBudget] : []),
  ]);
  // List the next three checks only if they find something. A run may not have observed the events that
  // they need, so a pass would mislead.
  const crash = judgeAlso([noKernelCrash, noMutualFencing]).filter(({ verdict }) => verdict === 'fail');
  const notAtRest = unlessPassed(cameToRest);
  const notReturned = isOutageReported(ofScenario) ? [] : unlessPassed(serviceReturns);
  return [...crash, ...ofScenario, ...notReturned, ...standard, ...notAtRest];
}

/** The checks for which the run has nothing to check, so that even a pass would mislead. */
function inapplicableChecks(record: RunRecord): Check[] {
  return [
    ...(onlyConnects(record) || record.measurement?.rpoSeconds !== undefined
      ? [noAcknowledgedWriteLost]
      : []),
    ...(record.kind !== 'built' && record.locks === null ? [locksKept] : []),
    ...(lacksReplicas(record.twin) ? [replicasIdentical] : []),
  ];
}

const clientChecks: readonly Check[] = [...stallChecks, noAcknowledgedWriteLost, noFailedOperation];

/**
 * If the cluster has several services, returns a verdict for each, based only on the clients of that service.
 * @param results the results for the whole run; only checks that appear there are run for each service
 */
function judgeServices(record: RunRecord, results: readonly CheckResult[]): CheckResult[] {
  const checks = clientChecks.filter((check) => results.some(({ name }) => name === check.name));
  return [...new Set(record.clients.flatMap(({ service }) => service ?? []))].map((title) => {
    const clients = record.clients.filter(({ service }) => service === title);
    const names = clients.map(({ name }) => name);
    const windows = record.windows.flatMap((window) =>
      names.every((name) => name === window.without)
        ? []
        : { ...window, stalls: window.stalls.filter(({ client }) => names.includes(client)) },
    );
    const ofService = { ...record, clients, windows };
    const own = judge(ofService, checks);
    const stalls = [...windows.flatMap((window) => window.stalls), ...stallsOutside(ofService)];
    const longest = Math.max(0, ...stalls.map(({ seconds }) => seconds));
    const loss = clients.some(({ lost }) => lost === null)
      ? 'loss unknown'
      : `${clients.reduce((sum, client) => sum + lossOf(client), 0)} writes lost`;
    const seeAlso = own.flatMap(({ name, verdict }) => (verdict === 'pass' ? [] : `; see ${name}`));
    return {
      name: `service ${title}`,
      service: title,
      verdict: overall(own, record.broken),
      message: `${names.join(' and ')}: longest stall ${longest.toFixed(1)} s, ${loss}${seeAlso.join('')}`,
    };
  });
}

/** Returns the result of `events-kept`, if a run had more events than a record holds. */
export function droppedEventResults({ dropped }: { dropped: number }): CheckResult[] {
  const message = `${dropped} events were dropped, because there were too many`;
  return dropped > 0 ? [{ name: 'events-kept', verdict: 'unknown', message }] : [];
}
