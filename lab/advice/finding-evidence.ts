import type { FindingId } from '../own-cluster/audit/catalogue.ts';
import type { EventKind } from '../results/events/event-kinds.ts';
import { movesOf, overlapsOf } from '../results/cluster/overlaps.ts';
import type { RunRecord, HoldingPeriod } from '../results/record.ts';
import { isPrimary, runningServers } from '../results/state/cluster-state.ts';
import { periodsOf } from '../explain/history/history.ts';
import { runOf } from '../explain/evidence/run.ts';
import { lockCauseOf } from '../explain/harms/lost-lock.ts';
import { lossCauseOf } from '../explain/harms/lost-writes.ts';
import { outagesOf } from '../explain/outages.ts';
import { fencingsInReturn } from '../results/events/mutual-fencing.ts';
import { isCrash } from '../results/events/fault-effects.ts';
import { needsForce } from '../software/drbd/replica.ts';
import { differencesAt } from '../explain/evidence/inspections.ts';

/** A working cluster reacts to a failure within this time of detecting it. */
const reactionMs = 10_000;

/**
 * Extracts the facts that are needed to confirm audit findings. `split` is the first period with two DRBD
 * primaries, and `moves` lists the moves of service addresses. If the run has exactly one fault, `sole` is
 * that fault, `crashed` is the node that it took down, and `during` returns the events while it lasted. `all`
 * returns events from the whole run.
 */
export function factsOf(record: RunRecord) {
  const { events, faults, tenures: holdingPeriods, clients, windows } = record;
  const { history } = runOf(record);
  const all = (...kinds: EventKind[]) => events.filter(({ kind }) => kinds.includes(kind));
  const held = (what: HoldingPeriod['of']): HoldingPeriod[] => holdingPeriods.filter(({ of }) => of === what);
  const [split] = overlapsOf(held('replica'));
  const isLost = clients.some(({ lost }) => (lost ?? 0) > 0);
  const loss = lossCauseOf(record);
  const stale = split === undefined ? loss?.promotion : undefined;
  const promoted = loss?.server ?? '';
  const addresses = held('address');
  const moves = movesOf(addresses);
  const [sole] = faults.length === 1 ? faults : [];
  const fromMs = sole?.injectedMs ?? 0;
  const toMs = sole?.healedMs ?? record.durationMs;
  const crashed = isCrash(sole?.effects) ? sole?.node : undefined;
  const during = (...kinds: EventKind[]) => all(...kinds).filter(({ atMs }) => atMs > fromMs && atMs < toMs);
  return {
    record,
    history,
    all,
    held,
    split,
    isLost,
    loss,
    moves,
    sole,
    during,
    crashed,
    wasFencingTried: all('fence-asked', 'fence-failed', 'fenced', 'fence-confirmed').length > 0,
    /**
     * Set if a server took over with old data, and writes were lost. `bootedWithoutPeer` is true if it had
     * not seen its peer since booting.
     */
    stale: stale && {
      node: promoted,
      server: stale.before.servers[promoted],
      bootedWithoutPeer: loss?.id === 'booted-alone',
    },
    /** True if the only fault took the active server down, and no other server took over its address. */
    isStranded:
      addresses.some((each) => each.node === crashed && each.fromMs < fromMs) &&
      !moves.some(({ to }) => to.fromMs < toMs),
    /** The ids of the main causes of all outages. */
    causes: outagesOf(record).flatMap(({ causes }) => causes.map(({ id }) => id)),
    isBlocked: all('resource-failed', 'takeover-failed', 'fence-failed', 'quorum-lost').length > 0,
    /** How long the clients waited while the only fault was in effect. */
    stalledMs: Math.min(toMs - fromMs, 1000 * (windows[0]?.stallSeconds ?? 0)),
  };
}
type Facts = ReturnType<typeof factsOf>;

/**
 * Returns what went wrong if the run confirms the finding. `about` lists the finding's servers, resources or
 * values.
 */
type Evidence = (facts: Facts, about: readonly string[]) => string | false | undefined;

/**
 * Returns true if the run overrode a matching setting with `--set`, so that the user's files are not to
 * blame.
 */
const isOverridden = ({ record }: Facts, settings: RegExp): boolean =>
  record.twin?.set?.some((each) => settings.test(each)) === true;

const tookOverStale: Evidence = ({ stale }) =>
  stale?.bootedWithoutPeer === false && `${stale.node} took over with old data`;
const bootedAlone: Evidence = ({ stale }) =>
  stale?.bootedWithoutPeer && `${stale.node} booted alone and served old data`;

const survivorReset: Evidence = ({ crashed, during }) => {
  const [first] = crashed === undefined ? [] : during('reset-itself', 'resource-failed');
  return first?.kind === 'reset-itself' && first.node !== crashed && `${first.node ?? ''} reset itself too`;
};

const notFenced: Evidence = ({ record: { settings }, crashed = '', during }, about) =>
  about.includes(crashed) &&
  (settings['fence.failing'] ?? 'none') === 'none' &&
  during('fence-failed', 'fence-confirmed')[0]?.kind === 'fence-failed' &&
  `the fencing of ${crashed} failed`;

const lockLost: Evidence = ({ record, split }) =>
  split === undefined &&
  lockCauseOf(record)?.id === 'not-reclaimed' &&
  'a file lock was lost at the failover';

/** The audit has read the files as they were before the run. */
function hasEditedConfiguration(record: RunRecord): boolean {
  return (record.inspections?.outages ?? [])
    .flatMap((inspection) => differencesAt(inspection, record))
    .some(({ topic, line }) => topic === 'file' && /\/(?:keepalived\.conf|haresources)$/.test(line));
}

/**
 * Confirms that nothing restarted a dead service. Skipped if there are several services: it is not recorded
 * which one died.
 */
const staysDown: Evidence = ({ record, sole, stalledMs, during, causes }, about) =>
  about.length > 0 &&
  !hasEditedConfiguration(record) &&
  record.clients.every(({ service }) => service === undefined) &&
  (causes.includes('refused-connections') ||
    (sole?.effects?.kills !== undefined &&
      stalledMs > 6 * reactionMs &&
      during('peer-dead', 'token-lost', 'became-master', 'resource-starting', 'resource-failed').length ===
        0)) &&
  'nothing restarted the service';

/** Returns a period in which one server had the service address while another server stayed DRBD primary. */
function addressWithoutData({ held, split }: Facts): HoldingPeriod | undefined {
  const holders = ({ fromMs }: HoldingPeriod, of: HoldingPeriod['of']): string[] =>
    held(of).flatMap((each) => (each.fromMs <= fromMs && each.toMs > fromMs + reactionMs ? each.node : []));
  return held('address').find(
    (each) =>
      split === undefined &&
      holders(each, 'address').join() === each.node &&
      holders(each, 'replica').some((node) => node !== each.node),
  );
}

/** Confirms that a client got its first EIO while the server with the address ran a target without any LUN. */
const targetWithoutLun: Evidence = ({ record, all, held }, [target = '', ...luns]) => {
  const changes = all('resource-started', 'resource-stopping');
  const isRunning = (id: string, holder: HoldingPeriod, atMs: number): boolean => {
    const last = changes.findLast(
      (each) => each.subject === id && each.node === holder.node && each.atMs < atMs,
    );
    // The server that has the address in the first second had started its resources before the run.
    return last === undefined ? holder.fromMs < 1000 : last.kind === 'resource-started';
  };
  const lacksLunsAt = (atMs: number): boolean =>
    held('address')
      .filter(({ fromMs, toMs }) => fromMs < atMs && atMs < toMs)
      .filter((holder) => isRunning(target, holder, atMs))
      .some((holder) => luns.length > 0 && luns.every((lun) => !isRunning(lun, holder, atMs)));
  const firstErrorsMs = record.clients.flatMap(
    ({ samples }) => samples.endMs[samples.error.indexOf('EIO')] ?? [],
  );
  return firstErrorsMs.some(lacksLunsAt) && 'clients reached a target without its LUN';
};

const strandedByCrash: Evidence = ({ isStranded, isBlocked, crashed = '', stalledMs, sole, during }, about) =>
  isStranded &&
  !isBlocked &&
  about.includes(crashed) &&
  (during('peer-dead', 'fenced', 'fence-confirmed').at(-1)?.atMs ?? Infinity) + reactionMs <
    (sole?.injectedMs ?? 0) + stalledMs &&
  `no other server took over from ${crashed}`;

/** Confirms that a server kept the address long after its check had failed, while the clients could not write. */
function strandedByCheck({ record, held }: Facts, about: readonly string[]): string | undefined {
  const failure = record.events.find(({ shows, resource = '', node, atMs }) => {
    const lasts = (fromMs: number, toMs: number): boolean => fromMs <= atMs && toMs > atMs + reactionMs;
    const isHolder = held('address').some((each) => each.node === node && lasts(each.fromMs, each.toMs));
    const isStalled = outagesOf(record).some(({ startMs, endMs }) => lasts(startMs, endMs));
    return shows === 'check-failed' && about.includes(resource) && isHolder && isStalled;
  });
  return failure && `${failure.node ?? ''} kept the address although ${failure.resource ?? ''} had failed`;
}

/**
 * How a run confirms each finding. Unlisted findings either prevent a twin from starting, or cannot occur in
 * a twin.
 */
export const evidence: Partial<Record<FindingId, Evidence>> = {
  'no-fencing': (facts, about) =>
    facts.split !== undefined
      ? !facts.wasFencingTried && !isOverridden(facts, /-enabled=/) && 'both servers were active'
      : facts.all('fence-asked').length === 0 && notFenced(facts, about),
  'fence-delay-eats-timeout': notFenced,
  'fence-race': (facts) =>
    !isOverridden(facts, /delay\w*=/) &&
    fencingsInReturn(facts.record.events).length > 0 &&
    'both servers went down',
  'sbd-without-majority': survivorReset,
  'watchdog-before-vote': survivorReset,
  votes: ({ isStranded, crashed = '', during }) =>
    isStranded &&
    during('quorum-lost', 'fence-asked', 'fence-failed').at(-1)?.kind === 'quorum-lost' &&
    `the cluster had no quorum without ${crashed}`,
  'one-link': ({ record, sole, split, during }) =>
    (sole?.effects?.link === 'unplugged' || record.scenario === 'cluster-link-cut') &&
    during('peer-dead').length > 0 &&
    (split !== undefined || during('fenced').length > 0) &&
    'the servers lost contact when one link failed',
  'clients-unwatched': ({ record, sole, causes, stalledMs, during }) =>
    (record.scenario === 'service-cable-cut' ||
      (sole?.effects?.link === 'unplugged' && causes.includes('lasting-fault'))) &&
    stalledMs > reactionMs &&
    during('peer-dead', 'resource-stopping', 'address-added').length === 0 &&
    'the service stayed on a server that the clients could not reach',
  'two-primaries': ({ split, all }) =>
    split !== undefined &&
    all('replication-lost').every(({ atMs }) => atMs > split.toMs) &&
    'both replicas were primary while they were connected',
  'async-export': ({ loss }) => loss?.id === 'async-export' && loss.because,
  'async-replication': ({ loss }) => loss?.id === 'async-replication' && loss.because,
  'stale-takeover': tookOverStale,
  'handler-never-called': tookOverStale,
  'forced-promotion': ({ stale }) =>
    Object.values(stale?.server?.replicas ?? {}).some(needsForce) &&
    `${stale?.node ?? ''} was promoted by force with old data`,
  'boots-alone': bootedAlone,
  'ignores-quorum': bootedAlone,
  'policy-without-handler': ({ isStranded, during }, about) =>
    isStranded &&
    during('promoted').length === 0 &&
    during('resource-failed', 'takeover-failed').some(({ subject = '' }) => about.includes(subject)) &&
    'DRBD refused the promotion',
  'handler-hangs': ({ history, record, all }) =>
    all('halted-itself').length === 0 &&
    periodsOf(history, 0, record.durationMs).some(
      ({ fromMs, toMs, state }) =>
        toMs - fromMs > reactionMs &&
        runningServers(state, ({ replicas }) =>
          Object.values(replicas).some((each) => each.primary && !each.reachesData),
        ).length > 0,
    ) &&
    'a server without data kept the service',
  'discards-writes': ({ split, isLost, all }) =>
    split !== undefined &&
    isLost &&
    // The resync must start before any operator command (`order`), or the operator may have discarded the
    // data.
    all('resync-started', 'order').find(({ atMs }) => atMs > split.fromMs)?.kind === 'resync-started' &&
    'DRBD discarded the writes to one server',
  'not-tied-to-data': ({ history, all }, [id = '']) => {
    const resourceEvents = all('resource-starting', 'resource-started', 'resource-failed').filter(
      ({ subject }) => subject === id,
    );
    const node = resourceEvents.find(({ kind, node = '', atMs }, n) => {
      const server = history.findLast(({ event }) => event.atMs <= atMs)?.state.servers[node];
      const isFailedStart = kind === 'resource-starting' && resourceEvents[n + 1]?.kind === 'resource-failed';
      return isFailedStart && server && !isPrimary(server);
    })?.node;
    return node !== undefined && `${id} failed to start on ${node} without its data`;
  },
  'address-elsewhere': (facts, about) => {
    const { node, subject = '' } = addressWithoutData(facts) ?? {};
    return about.includes(subject) && !facts.isBlocked && `${node ?? ''} had the address without the service`;
  },
  'stop-keeps-disk': (facts) =>
    (facts.record.scenario === 'planned-switchover' || facts.sole?.effects?.leavesCluster === true) &&
    addressWithoutData(facts) &&
    'the address moved without the disk',
  'no-takeover': (facts, about) => strandedByCheck(facts, about) ?? strandedByCrash(facts, about),
  'storage-follows-service': ({ record, moves, isBlocked, stalledMs }) =>
    record.scenario === 'planned-switchover' &&
    stalledMs > reactionMs &&
    moves.length === 0 &&
    !isBlocked &&
    'the service stopped instead of moving',
  'fails-back': ({ record: { faults }, moves, split, all }) => {
    // Find a move back to the server that all earlier faults hit. Ignore it if an operator command (`order`)
    // or a failure of the other server came first, because that could have caused the move.
    const failback = moves.find(({ from, to }) => {
      const earlier = faults.filter(({ injectedMs }) => (injectedMs ?? 0) < to.fromMs);
      return (
        moves.some((away) => away.to === from && away.from.node === to.node) &&
        earlier.length > 0 &&
        earlier.every(({ node, injectedMs }) => node === to.node && (injectedMs ?? 0) < from.fromMs) &&
        from.toMs <= to.fromMs &&
        !all('order', 'resource-failed', 'takeover-failed', 'fenced', 'reset-itself').some(
          ({ kind, node, subject, atMs }) =>
            atMs < to.fromMs && (kind === 'order' || (kind === 'fenced' ? subject : node) === from.node),
        )
      );
    });
    return failback && split === undefined && `the service moved back when ${failback.to.node} returned`;
  },
  'not-restarted': ({ record, all }, [id = '']) => {
    const failure = record.events.find(
      ({ shows, resource }) => shows === 'monitor-failed' && resource === id,
    );
    const next = all('order', 'resource-starting').find(
      ({ atMs, kind, subject }) => atMs > (failure?.atMs ?? 0) && (kind === 'order' || subject === id),
    );
    return failure && next?.kind !== 'resource-starting' && `Pacemaker did not restart ${id}`;
  },
  unwatched: staysDown,
  'waits-for-lease': ({ record, all }, [id]) =>
    record.faults.every(({ effects }) => effects?.leavesCluster) &&
    all('resource-stopping', 'resource-stopped', 'resource-failed')
      .filter(({ subject }) => subject === id)
      .some(
        ({ kind, atMs }, n, each) =>
          kind === 'resource-stopping' && (each[n + 1]?.atMs ?? 0) - atMs >= reactionMs,
      ) &&
    `${id ?? ''} waited for the lease when it stopped`,
  'state-stays-behind': lockLost,
  'server-scope': (facts, about) =>
    Number(facts.record.settings['nfs.version']) > 4 && lockLost(facts, about),
  'address-before-export': ({ record, all }, about) =>
    record.clients.some(({ samples: { error, endMs } }) => {
      const failedMs = endMs[error.findIndex((each) => each === 'ESTALE' || each === 'EACCES')] ?? 0;
      // Events in the first second are ignored, because they only report the initial state of each server.
      const last = all('address-added', 'resource-started', 'resource-stopping').findLast(
        ({ kind, subject = '', atMs }) =>
          atMs > 1000 && atMs < failedMs && (kind === 'address-added' || about.includes(subject)),
      );
      return last !== undefined && last.kind !== 'resource-started';
    }) && 'clients reached a server without the export',
  'address-before-lun': targetWithoutLun,
};
