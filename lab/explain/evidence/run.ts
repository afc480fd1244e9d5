import type { ServiceFacts } from '../../results/cluster/cluster-facts.ts';
import { withDetails } from '../../software/event-details.ts';
import type { RunRecord } from '../../results/record.ts';
import { historyOf, type StateChange } from '../history/history.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { withoutUndatedFailures, withTimeLimits } from '../../software/pacemaker/failures.ts';
import { withMachineNames } from '../../software/pacemaker/log.ts';
import type { ManagerProgram } from '../../software/manager-program.ts';
import { managerNamed } from '../../software/managers.ts';
import type { ReplicationProgram } from '../../software/replication-program.ts';
import { replicationIn } from '../../software/replications.ts';

/** The facts of a run that an explanation may use. */
export interface Run extends Pick<
  RunRecord,
  'kind' | 'settings' | 'twin' | 'clients' | 'cluster' | 'inspections' | 'measurement' | 'healthyLogs'
> {
  manager: ManagerProgram;
  replication: ReplicationProgram;
  /** The events and the additional log lines, in order of time. */
  events: readonly TimelineEvent[];
  history: readonly StateChange[];
}

/** A report asks many times. */
const cache = new WeakMap<RunRecord, Map<ServiceFacts | undefined, Run>>();

/** @param service if set, the events that only concern other services are left out */
export function runOf(record: RunRecord, service?: ServiceFacts): Run {
  const others = service === undefined ? [] : record.cluster.services.filter((each) => each !== service);
  const key = others.length === 0 ? undefined : service;
  const known = cache.getOrInsert(record, new Map());
  return known.getOrInsertComputed(key, () => buildRun(record, foreignSubjects(service, others)));
}

function foreignSubjects(service: ServiceFacts | undefined, others: readonly ServiceFacts[]): string[] {
  const subjects = others.flatMap((each) => [...each.subjects, ...each.clients]);
  return subjects.filter((subject) => service?.subjects.includes(subject) !== true);
}

function buildRun(record: RunRecord, foreign: readonly string[]): Run {
  const isOwn = ({ subject = '' }: TimelineEvent): boolean => !foreign.includes(subject);
  // This version of lab may know more log lines than the one that recorded the run.
  const lines = [...record.events, ...(record.logs ?? [])]
    .filter((event) => isOwn(event) && event.shows !== 'unrelated')
    .map((event) => (event.kind === 'log' && event.shows === undefined ? withDetails(event) : event));
  const events = withTimeLimits(withoutUndatedFailures(withMachineNames(lines))).sort(
    (a, b) => a.atMs - b.atMs,
  );
  const history = historyOf(foreign.length === 0 ? record : { events: record.events.filter(isOwn) });
  const manager = managerNamed(record.cluster.manager);
  return { ...record, manager, replication: replicationIn(record.events), events, history };
}

/** Returns true if lab would see that a server misses or finds another one. Otherwise, silence proves nothing. */
export function seesDetection({ manager, events }: Run): boolean {
  const isAboutPeer = ({ kind }: TimelineEvent): boolean => kind === 'peer-dead' || kind === 'peer-active';
  return manager.detectionEndsWith !== undefined || events.some(isAboutPeer);
}
