import { inSeconds } from '../../results/figures.ts';
import { promotesOldData } from '../../results/state/history.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import {
  after,
  before,
  between,
  lastMs,
  lastTriggerMs,
  longWaitMs,
  matches,
  nextMs,
  promotion,
} from '../evidence/events.ts';
import { around, quotesOf } from '../evidence/quotes.ts';
import type { Run } from '../evidence/run.ts';
import { citeLines, isOff, settingNames, settingOf, settingsOf } from '../evidence/settings.ts';
import { nextDownMs, serverAt } from '../evidence/states.ts';
import { handlerEndMs, slowHandlerMs, whyPeerWasDropped } from '../rules/drbd.ts';
import { quorumLossAt } from '../rules/drbd-quorum.ts';
import type { Describer, Describers } from './story-line.ts';
import { volumeIn } from '../../software/drbd/log.ts';

/** DRBD events that are this close together belong to one incident. */
const sameMs = 1000;

/** Returns "DRBD on nfs01", or "DRBD resource web on nfs01" if the cluster has several services. */
function drbdOn({ cluster }: Run, node: string, volume: string | undefined): string {
  return cluster.services.length > 1 && volume !== undefined
    ? `DRBD resource ${volume} on ${node}`
    : `DRBD on ${node}`;
}

const replicationLost: Describer = (event, run) => {
  const { node, subject, atMs, kind } = event;
  const replicaOf = (each: TimelineEvent) => serverAt(run, each.node ?? '', each.atMs)?.replicas[subject];
  const own = replicaOf(event);
  const isToldByPrimary = between(run, atMs - sameMs, atMs + sameMs, { kind }).some(
    (each) => replicaOf(each)?.primary,
  );
  if (own?.connection !== 'Connected' || (!own.primary && isToldByPrimary)) return undefined;
  const why = whyPeerWasDropped(event, run);
  if (why !== undefined)
    return {
      text: `${drbdOn(run, node, subject)} gives up on its peer`,
      category: why === 'slow' ? 'trouble' : 'step',
    };
  const isByScenario = lastTriggerMs(run, atMs) > atMs - sameMs;
  const quotes = quotesOf(run, around(atMs, sameMs, sameMs), {
    source: 'kernel',
    about: ['incompatible-peer'],
  });
  return {
    text: `${drbdOn(run, node, subject)} is disconnected`,
    category: isByScenario ? 'step' : 'detail',
    quotes,
  };
};

/**
 * A failed disk has no kind of event, so it is read from DRBD's state. DRBD also detaches its disk when it is
 * stopped.
 */
export const diskFailed: Describer = ({ node, subject, atMs, drbd }, run) => {
  const isStop = (each: TimelineEvent): boolean =>
    matches(each, { node, subject }) && each.drbd?.['change'] === 'destroy';
  if (drbd?.['disk'] !== 'Failed' || nextMs(run, atMs, isStop) - atMs < sameMs) return undefined;
  const quotes = quotesOf(run, around(atMs, sameMs, 100), { server: node, source: 'kernel' });
  return { text: `${drbdOn(run, node, subject)} loses its disk`, category: 'trouble', quotes };
};

const resyncStarted: Describer = ({ node, subject, atMs, drbd }, run) => {
  if (drbd?.['replication'] !== 'SyncTarget') return undefined;
  const isNewState = (each: TimelineEvent): boolean =>
    matches(each, { node, subject }) && !(each.drbd?.['replication'] ?? 'SyncTarget').includes('Sync');
  const end = after(run, atMs, isNewState);
  const isAborted = end !== undefined && end.drbd?.['replication'] !== 'Established';
  return isAborted
    ? {
        text: `a resync to ${node} begins, but is aborted after ${inSeconds(end.atMs - atMs)}`,
        category: 'step',
      }
    : { text: `a resync to ${node} begins`, category: 'detail' };
};

/**
 * Without DRBD, `subject` is the mount point of a shared disk, or the address of a service without a disk.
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
  const text = `${drbdOn(run, node, subject)} becomes primary`;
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
  return { text: `${drbdOn(run, node, subject)} becomes secondary again`, category: 'step' };
};

const splitBrain: Describer = ({ atMs, shows }, run) => {
  if (atMs - lastMs(run, atMs, { shows }) < longWaitMs) return undefined;
  const setting = settingOf(run, ['drbd.after-sb-1pri'], 'disconnect');
  return { text: 'the replicas refuse each other after a split brain', category: 'trouble', setting };
};

const handlerCalled: Describer = (event, run) => {
  const { node, resource = '', atMs } = event;
  const endedMs = handlerEndMs(event, run);
  const toMs = Math.min(endedMs, nextDownMs(run, node, atMs), run.events.at(-1)?.atMs ?? 0);
  if (toMs - atMs < slowHandlerMs) return undefined;
  const length = endedMs < Infinity ? `takes ${inSeconds(endedMs - atMs)}` : 'does not return';
  const text = `${drbdOn(run, node, volumeIn(event))} runs its handler ${resource}, which ${length}`;
  return { text, category: 'trouble', setting: citeLines(run, resource, node) };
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

/** The kernel, `drbdsetup` and drbd-reactor each report a change of the quorum. */
const quorumChanged: Describer = ({ node, subject, atMs, kind }, run) => {
  const hadQuorum = quorumLossAt(run, node, subject, atMs) === undefined;
  if (kind === 'replica-quorum-lost')
    return hadQuorum
      ? { text: `${drbdOn(run, node, subject)} loses quorum`, category: 'trouble' }
      : undefined;
  return hadQuorum ? undefined : { text: `${drbdOn(run, node, subject)} has quorum again`, category: 'step' };
};

/** The lines about DRBD, and about the file system on it. */
export const replicaDescribers: Describers = {
  'replication-lost': replicationLost,
  'replication-connected': () => ({ text: 'the replicas connect', category: 'detail' }),
  'replica-quorum-lost': quorumChanged,
  'replica-quorum-acquired': quorumChanged,
  'resync-started': resyncStarted,
  promoted,
  demoted,
  'split-brain': splitBrain,
  'split-brain-solved': ({ node }, run) => ({
    text: `DRBD ends a split brain by discarding what ${node} has written`,
    category: 'trouble',
    setting: settingsOf(run, settingNames(run, 'drbd.after-sb-*')),
    risksData: true,
  }),
  'handler-called': handlerCalled,
  'handler-hung': ({ node }) => ({
    text: `the kernel of ${node} reports that a DRBD handler is hung`,
    category: 'trouble',
  }),
  'constraint-placed': ({ node }) => ({
    text: `the fence-peer handler of DRBD allows a promotion only on ${node}`,
    category: 'step',
  }),
  'constraint-removed': () => ({ text: 'DRBD unfences its peer', category: 'detail' }),
  'fs-errors': fileSystem,
  'fs-stopped': fileSystem,
};
