import { recoveryPointOf, recoveryTimeOf } from '../../../lab/results/clients/objectives.ts';
import { databasesOf } from '../../../lab/results/clients/who-answered.ts';
import type {
  DatabaseServers,
  EndReason,
  FaultCommand,
  Measurement,
} from '../../../lab/results/measurement.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import { moment } from '../../shared/figures.ts';
import { h, type Content, type Html } from '../../shared/html.ts';
import { table, wallTime } from '../../shared/page.ts';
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
export function measurementSection(record: RunRecord): Html {
  const { measurement, startedAt } = record;
  if (measurement === undefined) return h``;
  const { name, note, targets, servers, command, endedBy, cutShortBy } = measurement;
  const time = recoveryTimeOf(record);
  const point = recoveryPointOf(record);
  const hasData = targets.some(({ mount, table }) => (mount ?? table) !== undefined);
  const facts: [string, Content][] = [
    ['Name', name],
    ['Note', note],
    ['Date', wallTime(startedAt)],
    ['Fault', command === null ? 'caused by hand' : commandInWords(command)],
    ['Recovery time', attainedInWords(time)],
    ['Recovery time objective (RTO)', objectiveInWords(time)],
    ['Recovery point', hasData ? attainedInWords(point) : null],
    ['Recovery point objective (RPO)', hasData ? objectiveInWords(point) : null],
    ['Servers', servers.map(({ destination }) => destination).join(', ') || 'none were followed'],
    ...databasesOf(record).flatMap(databaseFacts),
    ['Ended', cutShortBy === undefined ? endInWords[endedBy] : `early, by ${cutShortBy}`],
  ];
  const targetRows = targets.map((each) => [
    each.client,
    each.target,
    storageInWords(each),
    each.mount?.options.replaceAll(',', ', ') ?? '',
  ]);
  const givenFacts = facts.filter(([, value]) => value !== null);
  return h`<section aria-labelledby="measurement"><h2 id="measurement">What was measured</h2>
${table('The measurement', ['What', 'Value'], givenFacts)}
${table('Targets', ['Client', 'Target', 'Storage', 'Options'], targetRows, { stacked: true })}</section>`;
}

function databaseFacts({ answering, hosts }: DatabaseServers): [string, Content][] {
  const servers = answering.map(
    ({ name, identity, fromMs }) => `${name} (${identity}) from ${moment(fromMs)}`,
  );
  return [
    ['Commits went to', servers.join(', then ')],
    ...hosts.map(({ host, before, after }): [string, Content] => [
      `Role of ${host}`,
      `before: ${before ?? 'no answer'}; after: ${after ?? 'no answer'}`,
    ]),
  ];
}

function storageInWords({ mount, table }: Measurement['targets'][number]): string {
  if (mount !== undefined) return `${mount.type} from ${mount.source}`;
  return table === undefined ? 'lab writes no data' : `the table ${table}`;
}

function commandInWords(command: FaultCommand): Html {
  const { text, startedMs, endedMs, status, output, outputFile, runningPid } = command;
  const how = status === null ? 'by a signal' : `with status ${status}`;
  const unfinished =
    runningPid === undefined ? 'did not return' : `was still running as process ${runningPid} when lab ended`;
  const end = endedMs === null ? unfinished : `ended at ${moment(endedMs)} ${how}`;
  const printed = output.length > 0 && h`<pre class="more" tabindex="0">${output.join('\n')}</pre>`;
  const file = outputFile !== undefined && h`. Its output is in <code>${outputFile}</code>`;
  return h`<code>${text}</code> began at ${moment(startedMs)}, and ${end}${file}${printed}`;
}
