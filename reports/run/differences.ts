import { differencesAt, inspectionsDuring, type Difference } from '../../lab/explain/evidence/inspections.ts';
import { notKnownAt, type NotKnown } from '../../lab/explain/evidence/not-known.ts';
import { twoActiveOf } from '../../lab/explain/harms/two-active.ts';
import type { OutageInspection, Topic } from '../../lab/results/cluster/inspection.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import { listed } from '../../lab/util/text/counted.ts';
import { moment } from '../shared/figures.ts';
import { mainOutage } from '../../lab/explain/main-outage.ts';

/**
 * What differs between an inspection and the healthy cluster. A difference need not be the cause of anything.
 */
export interface InspectionView {
  title: string;
  /** True for the one that the terminal report shows. */
  isMain: boolean;
  rows: InspectionRow[];
}

export interface InspectionRow {
  machine: string;
  what: string;
  text: string;
}

/**
 * How each topic is introduced if a line is added, and if one is missing. The topics that most often matter
 * come first.
 */
const labels: Record<Exclude<Topic, 'path' | 'holder'>, readonly [added: string, missing: string]> = {
  cib: ['new in the CIB', 'gone from the CIB'],
  firewall: ['new firewall rule', 'firewall rule gone'],
  route: ['new route or rule', 'route or rule gone'],
  neighbour: ['new ARP entry', 'ARP entry gone'],
  hosts: ['new in /etc/hosts', 'gone from /etc/hosts'],
  edit: ['changed', 'changed'],
  'enabled-unit': ['units now enabled', 'units no longer enabled'],
  file: ['changed files', 'changed files'],
  export: ['new export', 'export missing'],
  mount: ['new mount', 'mount missing'],
  full: ['full file system', 'no longer full'],
  disk: ['disk', 'no longer'],
  process: ['process', 'no longer'],
  'failed-unit': ['failed units', 'no longer failed'],
  queue: ['new queue', 'queue gone'],
  address: ['new address', 'address missing'],
  link: ['link is now', 'link was'],
  listening: ['listens on', 'does not listen on'],
  unit: ['new units', 'units not running'],
  drbd: ['DRBD', 'DRBD no longer'],
  failure: ['failed action', 'failure cleared'],
  fencing: ['fencing', 'no longer'],
};

/** The lines of these topics are short, and share a row. */
const listedTopics: readonly Topic[] = [
  'file',
  'unit',
  'enabled-unit',
  'failed-unit',
  'listening',
  'process',
];
const maxListed = 8;

const notKnown = 'not known';

export const isNotKnown = ({ what }: InspectionRow): boolean => what === notKnown;
export const isEdit = ({ what }: InspectionRow): boolean => what === labels.edit[0];

const topicNames: Record<Topic, string> = {
  address: 'addresses',
  link: 'links',
  route: 'routes',
  path: 'the route in use',
  neighbour: 'ARP entries',
  firewall: 'firewall rules',
  queue: 'queues',
  hosts: '/etc/hosts',
  file: 'changed files',
  listening: 'ports',
  export: 'exports',
  mount: 'mounts',
  full: 'full file systems',
  unit: 'running units',
  'failed-unit': 'failed units',
  process: 'processes',
  disk: 'suspended disks',
  drbd: 'DRBD',
  'enabled-unit': 'enabled units',
  edit: 'changed lines',
  holder: 'what holds the mounts',
  cib: 'the CIB',
  failure: 'failed actions',
  fencing: 'fencing',
};

export function inspectionViewsOf(record: RunRecord): InspectionView[] {
  const outages = record.inspections?.outages ?? [];
  if (outages.length === 0) return [];
  const main = mainInspectionOf(record);
  return outages.map((inspection) => ({
    title: `What differs from the healthy cluster, ${moment(inspection.atMs)} into the run`,
    isMain: inspection === main,
    rows: [...rowsOf(differencesAt(inspection, record)), ...notKnownRows(inspection, record)],
  }));
}

function mainInspectionOf(record: RunRecord): OutageInspection | undefined {
  const twoActive = twoActiveOf(record);
  const periods = [twoActive && { startMs: twoActive.fromMs, endMs: twoActive.toMs }, mainOutage(record)];
  const [first] = periods.flatMap((period) =>
    period === undefined ? [] : inspectionsDuring({ ...record, ...period }),
  );
  return first ?? (record.verdict === 'pass' ? undefined : record.inspections?.outages[0]);
}

/** Returns e.g. `gone from /etc/hosts: 192.0.2.11 db1`. */
export function differenceInWords(difference: Difference): string {
  return rowsOf([difference])
    .map(({ what, text }) => `${what}: ${text}`)
    .join();
}

function rowsOf(differences: readonly Difference[]): InspectionRow[] {
  return Object.entries(labels).flatMap(([topic, [added, missing]]) => {
    const ofTopic = differences.filter((each) => each.topic === topic && !isToldBetter(each, differences));
    return [...Map.groupBy(ofTopic, ({ machine, change }) => `${machine} ${change}`).values()].flatMap(
      (same) => {
        const { machine = 'cluster', change } = same[0];
        const lines = same.map(({ line }) => line);
        const texts = listedTopics.includes(topic as Topic) ? [listed(lines, maxListed)] : lines;
        return texts.map((text) => ({ machine, what: change === 'added' ? added : missing, text }));
      },
    );
  });
}

/** The changed lines of a file say more than its name, and an enabled unit more than its links. */
function isToldBetter({ machine, topic, line }: Difference, all: readonly Difference[]): boolean {
  const linesOf = (wanted: Topic): string[] =>
    all.filter((each) => each.machine === machine && each.topic === wanted).map((each) => each.line);
  if (topic !== 'file' && topic !== 'edit') return false;
  const unit = /\.(?:wants|requires)\/([^:]+)/.exec(line)?.[1];
  if (unit !== undefined && linesOf('enabled-unit').includes(unit)) return true;
  return topic === 'file' && linesOf('edit').some((edit) => edit.startsWith(`${line}: `));
}

/** Names what could not be compared, so that it is not taken for unchanged. */
function notKnownRows(now: OutageInspection, record: RunRecord): InspectionRow[] {
  const rowOf = (text: string, machine = 'cluster'): InspectionRow => ({
    machine,
    what: notKnown,
    text,
  });
  const healthy = record.inspections?.healthy ?? undefined;
  if (healthy === undefined) return [rowOf('its healthy state (it was not inspected)')];
  const scheduler = now.notKnown.scheduler;
  return [
    ...notKnownAt(now, healthy).map((each) => rowOf(`${subjectOf(each)} (${each.why})`, each.machine)),
    ...(scheduler === undefined ? [] : [rowOf(`what Pacemaker's scheduler would do (${scheduler})`)]),
  ];
}

function subjectOf({ machine, topics, isOfHealthy }: NotKnown): string {
  const whole = machine === undefined ? "Pacemaker's view" : 'its state';
  const subject = topics?.map((topic) => topicNames[topic]).join(', ') ?? whole;
  return isOfHealthy ? `${subject} before the fault` : subject;
}
