import { promotesOldData } from '../history/history.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { before, between, lastMs, longWaitMs, matches, promotion } from '../evidence/events.ts';
import { around, quotesOf } from '../evidence/quotes.ts';
import type { Run } from '../evidence/run.ts';
import { isOff, settingOf } from '../evidence/settings.ts';
import type { Describer, Describers } from './story-line.ts';

/** Events of a replica that are this close together belong to one incident. */
export const sameMs = 1000;

/** Returns "DRBD on nfs01", or "DRBD resource web on nfs01" if the cluster has several services. */
export function replicaOn({ cluster, replication }: Run, node: string, volume: string | undefined): string {
  return cluster.services.length > 1 && volume !== undefined
    ? `${replication.title} resource ${volume} on ${node}`
    : `${replication.title} on ${node}`;
}

/**
 * Without replicas, `subject` is the mount point of a shared disk, or the address of a service without a disk.
 */
const promoted: Describer = (event, run) => {
  const { node, subject, atMs, source } = event;
  const change = run.history.find((each) => each.event.atMs === atMs && each.event.kind === 'promoted');
  if (change === undefined || !matches(event, promotion)) return undefined;
  const [other] =
    Object.entries(change.before.servers).find(
      ([name, server]) => name !== node && server.replicas[subject]?.primary === true,
    ) ?? [];
  const known = change.before.servers[node]?.replicas[subject];
  if (source === 'kernel') {
    const isDisk = subject.startsWith('/');
    if (other !== undefined)
      return {
        text: `${node} ${isDisk ? 'mounts' : 'takes'} ${subject} while ${other} still has it`,
        category: 'trouble',
        risksData: true,
      };
    return isDisk && known !== undefined
      ? { text: `${node} mounts ${subject}`, category: 'step' }
      : undefined;
  }
  const text = `${replicaOn(run, node, subject)} becomes primary`;
  const isUnfenced = isOff(run, 'property.stonith-enabled');
  if (other !== undefined) {
    const setting = isUnfenced ? settingOf(run, ['property.stonith-enabled']) : undefined;
    return { text: `${text} while ${other} is still primary`, category: 'trouble', setting, risksData: true };
  }
  const behindMs = known?.behindSinceMs ?? Infinity;
  if (!promotesOldData(change) || !hasWriteBetween(behindMs, atMs, run)) return { text, category: 'step' };
  return {
    text: `${text} with old data`,
    category: 'trouble',
    setting: settingOf(run, ['drbd.fencing'], 'dont-care'),
    risksData: true,
  };
};

function hasWriteBetween(fromMs: number, toMs: number, { clients }: Run): boolean {
  return clients.some(({ samples }) =>
    samples.endMs.some((ms, n) => samples.error[n] === null && ms > fromMs && ms < toMs),
  );
}

/** A demotion is only told if it rolls a takeover back. */
const demoted: Describer = ({ node, subject, atMs, source }, run) => {
  const promotedMs = lastMs(
    run,
    atMs,
    (each) => matches(each, { node, subject }) && matches(each, promotion),
  );
  if (source === 'kernel' || atMs - promotedMs >= longWaitMs) return undefined;
  return { text: `${replicaOn(run, node, subject)} becomes secondary again`, category: 'step' };
};

/**
 * Tells only the first error of a file system, and its first mount with errors, because both replicas show
 * the same errors.
 */
const fileSystem: Describer = (event, run) => {
  const { node, resource = '', atMs, shows } = event;
  const isMount = (each: TimelineEvent): boolean =>
    between(run, each.atMs - sameMs, each.atMs + sameMs, { kind: 'mounted', node: each.node }).length > 0;
  if (before(run, atMs, (each) => each.shows === shows && (isMount(each) || !isMount(event))) !== undefined)
    return undefined;
  if (shows === 'fs-errors' && between(run, atMs - sameMs, atMs + sameMs, { shows: 'fs-stopped' }).length > 0)
    return undefined;
  // The kernel keeps logging these lines, so a count over this short time would be too low.
  const quotes = quotesOf(run, around(atMs, sameMs, sameMs), { server: node, about: ['file-systems'] }).map(
    (each) => ({ ...each, times: 1 }),
  );
  const problem = shows === 'fs-errors' ? 'has errors' : 'refuses writes after an error';
  return { text: `the file system on ${resource} of ${node} ${problem}`, category: 'serious', quotes };
};

/** The lines about the primary role, and about the file system on the replicas. */
export const replicaDescribers: Describers = {
  promoted,
  demoted,
  'fs-errors': fileSystem,
  'fs-stopped': fileSystem,
};
