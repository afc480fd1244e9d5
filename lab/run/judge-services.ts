import { judge, overall, type Check } from '../check.ts';
import type { CheckResult, RunRecord } from '../results/record.ts';
import { noAcknowledgedWriteLost } from '../checks/no-acknowledged-write-lost.ts';
import { noFailedOperation } from '../checks/no-failed-operation.ts';
import { stallWithinBudget } from '../checks/stall-within-budget.ts';

const ofClients: readonly Check[] = [stallWithinBudget, noAcknowledgedWriteLost, noFailedOperation];

/**
 * Returns a verdict for each of several services, from its own clients.
 * @param results those of the whole run; only their checks count
 */
export function judgeServices(record: RunRecord, results: readonly CheckResult[]): CheckResult[] {
  const checks = ofClients.filter((check) => results.some(({ name }) => name === check.name));
  return [...new Set(record.clients.flatMap(({ service }) => service ?? []))].map((title) => {
    const clients = record.clients.filter(({ service }) => service === title);
    const names = clients.map(({ name }) => name);
    const windows = record.windows.flatMap((window) =>
      names.every((name) => name === window.without)
        ? []
        : { ...window, stalls: window.stalls.filter(({ client }) => names.includes(client)) },
    );
    const own = judge({ ...record, clients, windows }, checks);
    const longest = Math.max(0, ...windows.flatMap(({ stalls }) => stalls.map(({ seconds }) => seconds)));
    const loss = clients.some(({ lost }) => lost === null)
      ? 'loss unknown'
      : `${clients.reduce((sum, { lost, damaged }) => sum + (lost ?? 0) + (damaged ?? 0), 0)} writes lost`;
    const wrong = own.flatMap(({ name, verdict }) => (verdict === 'pass' ? [] : `; see ${name}`));
    return {
      name: `service ${title}`,
      service: title,
      verdict: overall(own, record.broken),
      message: `${names.join(' and ')}: longest stall ${longest.toFixed(1)} s, ${loss}${wrong.join('')}`,
    };
  });
}
