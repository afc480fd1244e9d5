import { operationOf } from '../../lab/results/clients/workloads.ts';
import { isOwnClient } from '../../lab/results/clients/own-client.ts';
import { isInside, onAndOffPeriods, operationsOf } from '../../lab/results/clients/recovery.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { sum } from '../../lab/results/figures.ts';
import { sumByName } from '../../lab/util/statistics.ts';
import { count, counted } from '../../lab/util/text/counted.ts';
import { listed } from '../shared/figures.ts';
import { mainOutage } from '../../lab/explain/main-outage.ts';

/** Says so if the main outage of a measurement includes writes that succeeded; otherwise empty. */
export function onAndOffSentence(record: RunRecord): string {
  const outage = record.kind === 'built' ? undefined : mainOutage(record);
  const client = record.clients.find(({ name }) => name === outage?.client);
  if (outage === undefined || client === undefined) return '';
  const operations = operationsOf(client.samples);
  const period = onAndOffPeriods(operations, client.samples.intervalMs).find((each) =>
    isInside(outage.startMs, each),
  );
  if (period === undefined) return '';
  const during = operations.filter(({ endMs }) => isInside(endMs, period));
  const failed = during.filter(({ error }) => error !== null).length;
  const failures =
    failed === 0
      ? ''
      : `, and ${count(failed)} of its ${counted(during.length, operationOf(client.workload))} failed`;
  return `In that time, ${client.name} worked on and off: it was interrupted ${count(period.interruptions)} times${failures}.`;
}

/** What the errors of a real database or web service mean, if their names do not say it. */
const meanings = new Map([
  ['EROFS', 'the server was read-only'],
  ['EREPLICA', 'the server was a replica that nobody had promoted'],
  ['EUNPROVEN', 'the server may have been a former primary'],
  ['ENEWSERVER', 'the primary was a server that was not known at the start, so lab did not use it'],
  ['ENORIGHT', 'the server did not show whether it replicates'],
  ['EAGAIN', 'the server was not ready'],
  ['ENOENT', "the server lacked lab's table"],
  ['EACCES', 'access was denied'],
  ['ENONAME', 'the name had no address'],
  ['ECERT', 'the certificate was not accepted'],
  ['ETLS', 'the TLS handshake failed'],
  ['EREDIRECT', 'a redirect did not lead to the usual page'],
  ['EPARTIAL', 'the page broke off'],
]);

/** Counts the failed operations. The user's own client has a sentence of its own. */
export function failedWritesSentence({ clients, kind }: RunRecord): string {
  const operations = Map.groupBy(
    clients.filter(({ name }) => !isOwnClient(name)),
    ({ workload }) => (kind === 'built' ? 'write' : operationOf(workload)),
  );
  const sentences = [...operations].flatMap(([operation, own]) => {
    const errors = sumByName(own.map((client) => client.errors));
    const failed = sum(Object.values(errors));
    const names = Object.keys(errors).map((name) =>
      operation !== 'write' && meanings.has(name) ? `${name} (${meanings.get(name) ?? ''})` : name,
    );
    return failed === 0 ? [] : `${counted(failed, operation)} failed with ${names.join(', ')}.`;
  });
  return sentences.join(' ');
}

/** Says how a web server answered before the fault; empty if that was 200, and no status was an error. */
export function healthyStatusSentence({ clients }: RunRecord): string {
  const webClients = clients.filter(({ healthyStatuses }) => healthyStatuses !== undefined);
  const groups = [
    ...Map.groupBy(webClients, ({ healthyStatuses = [] }) => listed(healthyStatuses.map(String))),
  ];
  const hasBadStatus = webClients.some(({ errors }) =>
    Object.keys(errors).some((name) => name.startsWith('HTTP')),
  );
  if (!hasBadStatus && groups.every(([statuses]) => statuses === '200')) return '';
  const clauses = groups.map(
    ([statuses, own]) => `${listed(own.map(({ name }) => name))} got HTTP status ${statuses}`,
  );
  return `Before the fault, ${clauses.join('; ')}.`;
}
