import { inSeconds } from '../../../results/figures.ts';
import type { TimelineEvent } from '../../../results/events/timeline.ts';
import { after, between, lastMs, lastTriggerMs, longWaitMs, matches, nextMs } from '../../evidence/events.ts';
import { around, quotesOf } from '../../evidence/quotes.ts';
import { citeLines, settingNames, settingOf, settingsOf } from '../../evidence/settings.ts';
import { nextDownMs, serverAt } from '../../evidence/states.ts';
import { handlerEndMs, slowHandlerMs, whyPeerWasDropped } from './rules.ts';
import { quorumLossAt } from './quorum.ts';
import type { Describer, Describers } from '../../story/story-line.ts';
import { volumeIn } from '../../../software/drbd/log.ts';
import { replicaOn, sameMs } from '../../story/replicas.ts';

const replicationLost: Describer = (event, run) => {
  const { node, subject, atMs, kind } = event;
  const replicaOf = (each: TimelineEvent) => serverAt(run, each.node ?? '', each.atMs)?.replicas[subject];
  const own = replicaOf(event);
  const isToldByPrimary = between(run, atMs - sameMs, atMs + sameMs, { kind }).some(
    (each) => replicaOf(each)?.primary,
  );
  if (own?.connected !== true || (!own.primary && isToldByPrimary)) return undefined;
  const why = whyPeerWasDropped(event, run);
  if (why !== undefined)
    return {
      text: `${replicaOn(run, node, subject)} gives up on its peer`,
      category: why === 'slow' ? 'trouble' : 'step',
    };
  const isByScenario = lastTriggerMs(run, atMs) > atMs - sameMs;
  const quotes = quotesOf(run, around(atMs, sameMs, sameMs), {
    source: 'kernel',
    about: ['incompatible-peer'],
  });
  return {
    text: `${replicaOn(run, node, subject)} is disconnected`,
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
  return { text: `${replicaOn(run, node, subject)} loses its disk`, category: 'trouble', quotes };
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
  const text = `${replicaOn(run, node, volumeIn(event))} runs its handler ${resource}, which ${length}`;
  return { text, category: 'trouble', setting: citeLines(run, resource, node) };
};

/** The kernel, `drbdsetup` and drbd-reactor each report a change of the quorum. */
const quorumChanged: Describer = ({ node, subject, atMs, kind }, run) => {
  const hadQuorum = quorumLossAt(run, node, subject, atMs) === undefined;
  if (kind === 'replica-quorum-lost')
    return hadQuorum
      ? { text: `${replicaOn(run, node, subject)} loses quorum`, category: 'trouble' }
      : undefined;
  return hadQuorum
    ? undefined
    : { text: `${replicaOn(run, node, subject)} has quorum again`, category: 'step' };
};

export const drbdDescribers: Describers = {
  'replication-lost': replicationLost,
  'replication-connected': () => ({ text: 'the replicas connect', category: 'detail' }),
  'replica-quorum-lost': quorumChanged,
  'replica-quorum-acquired': quorumChanged,
  'resync-started': resyncStarted,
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
};
