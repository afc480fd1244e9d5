import { containerOf } from '../../../lab/results/clients/workloads.ts';
import { recoveryPointOf, recoveryTimeOf } from '../../../lab/results/clients/objectives.ts';
import { databasesOf } from '../../../lab/results/clients/who-answered.ts';
import type {
  DatabaseServers,
  EndReason,
  FaultCommand,
  Measurement,
} from '../../../lab/results/measurement.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import { group, listing, paragraphs, section } from '../../document/blocks.ts';
import type { Content, Text } from '../../document/model.ts';
import { table, tableOf } from '../../document/table.ts';
import { code } from '../../document/text.ts';
import { moment, wallTime } from '../../shared/figures.ts';
import { measurementCaveats } from '../measurement.ts';
import { attainedInWords, objectiveInWords } from '../objectives.ts';

const endInWords: Readonly<Record<EndReason, string>> = {
  enter: 'by the operator, with Enter',
  interrupt: 'by the operator, with Ctrl-C',
  time: 'when its time was up',
  quiet: 'when nothing more happened after the command',
  blocked: 'because the clients did not come back',
  lost: 'because lab had lost all clients',
};

/**
 * The record of a drill: what was measured, when, how the fault was caused, and by which objectives it was judged.
 */
export function measurementSection(record: RunRecord): Content {
  const { measurement, startedAt } = record;
  if (measurement === undefined) return [];
  const { name, note, targets, servers, command, endedBy, cutShortBy } = measurement;
  const time = recoveryTimeOf(record);
  const point = recoveryPointOf(record);
  const hasData = targets.some((each) => (each.mount ?? each.table) !== undefined);
  const ended = cutShortBy === undefined ? endInWords[endedBy] : `early, by ${cutShortBy}`;
  const facts: [string, Text][] = [
    ['Name', name],
    ['Note', note],
    ['Date', wallTime(startedAt)],
    [
      'Fault',
      record.kind === 'project'
        ? record.windows.map(({ title }) => title).join('; then ')
        : faultInWords(command),
    ],
    ['Recovery time', attainedInWords(time)],
    ['Recovery time objective (RTO)', objectiveInWords(time)],
    ['Recovery point', hasData ? attainedInWords(point) : null],
    ['Recovery point objective (RPO)', hasData ? objectiveInWords(point) : null],
    ['Servers', servers.map(({ destination }) => destination).join(', ') || 'none were followed'],
    ...databasesOf(record).flatMap(databaseFacts),
    ['Ended', record.kind === 'project' ? null : ended],
  ];
  const givenFacts = facts.filter(([, value]) => value !== null);
  const content = [table('The measurement', ['What', 'Value'], givenFacts), targetTable(measurement, record)];
  return section('What was measured', content, { id: 'measurement' });
}

function targetTable({ targets }: Measurement, { clients }: RunRecord): Content {
  return tableOf({ label: 'Targets', look: 'stacked' }, targets, [
    ['Client', ({ client }) => client],
    ['Target', ({ target }) => target],
    [
      'Storage',
      (target) => storageInWords(target, clients.find(({ name }) => name === target.client)?.workload),
    ],
    ['Options', ({ mount }) => mount?.options.replaceAll(',', ', ')],
  ]);
}

function databaseFacts({ answering, hosts }: DatabaseServers): [string, Text][] {
  const servers = answering.map(
    ({ name, identity, fromMs }) => `${name} (${identity}) from ${moment(fromMs)}`,
  );
  return [
    ['Commits went to', servers.join(', then ')],
    ...hosts.map(({ host, before, after, refusedLogin }): [string, Text] => [
      `Role of ${host}`,
      `before: ${before ?? 'no answer'}; after: ${after ?? (refusedLogin === true ? 'login refused' : 'no answer')}`,
    ]),
  ];
}

function storageInWords({ mount, table: name }: Measurement['targets'][number], workload = ''): string {
  if (mount !== undefined) return `${mount.type} from ${mount.source}`;
  return name === undefined ? 'lab writes no data' : `the ${containerOf(workload)} ${name}`;
}

function faultInWords(command: FaultCommand | null): Text {
  if (command === null) return 'caused by hand';
  const { text, startedMs, endedMs, status, output, outputFile, runningPid } = command;
  const how = status === null ? 'by a signal' : `with status ${status}`;
  const unfinished =
    runningPid === undefined ? 'did not return' : `was still running as process ${runningPid} when lab ended`;
  const end = endedMs === null ? unfinished : `ended at ${moment(endedMs)} ${how}`;
  const file = outputFile !== undefined && ['. Its output is in ', code(outputFile)];
  return [code(text), ` began at ${moment(startedMs)}, and ${end}`, file, listing('output', output)];
}

export function caveatSection(record: RunRecord): Content {
  return group(paragraphs(measurementCaveats(record)));
}
