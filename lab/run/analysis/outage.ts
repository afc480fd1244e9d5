import { clientTimers } from '../../results/client-timers.ts';
import type { Window } from '../../results/record.ts';
import type { ServiceStays } from '../../scenario.ts';
import type { PhaseMarker } from '../../stack.ts';
import { phase } from '../../stack/phase-marker.ts';
import { toleratedSeconds } from '../../results/stalls-outside-windows.ts';
import { eventsDuring, type TimelineEvent, type Period } from '../../results/timeline.ts';
import { sum } from '../../results/figures.ts';

type Outage = Pick<ServiceStays, 'outageMs' | 'outageEnds' | 'waitsFor'>;

/** Returns the phases of an outage during which the service does not move. */
export function outagePhases({ outageMs, outageEnds = 'fault-lifted', waitsFor }: Outage): PhaseMarker[] {
  if (outageMs === undefined) return [];
  const reconnect = phase('reconnect', { governedBy: clientTimers.backOff, timer: 'retry' });
  if (outageEnds === 'service-restarted') return [phase('restart'), reconnect];
  if (outageEnds === 'service-started')
    return [phase('server-boot'), phase('form', { governedBy: waitsFor }), phase('start'), reconnect];
  return [phase('outage', { ends: [[outageEnds]], governedBy: outageCauses[outageEnds] }), reconnect];
}

export const untilFaultEnds = (): PhaseMarker[] => outagePhases({ outageMs: 0, outageEnds: 'fault-lifted' });

/** Returns the phases of a stall that lasted until the server stopped waiting for its peer's replica; none for other stalls. */
export function replicationOutage(events: readonly TimelineEvent[], stall: Period): PhaseMarker[] {
  const isLost = eventsDuring(events, stall).some(({ kind }) => kind === 'replication-lost');
  return isLost ? outagePhases({ outageMs: 0, outageEnds: 'replication-lost' }) : [];
}

/** Returns the phase of a stall during which a resync ran; none if there was no resync. */
export function resyncPhases(events: readonly TimelineEvent[], { startMs, endMs }: Period): PhaseMarker[] {
  const steps = events
    .filter(({ kind, atMs }) => (kind === 'resync-started' || kind === 'resync-finished') && atMs <= endMs)
    .sort((a, b) => a.atMs - b.atMs);
  const before = steps.findLast(({ atMs }) => atMs <= startMs);
  const ran = before?.kind === 'resync-started' || steps.some(({ atMs }) => atMs > startMs);
  return ran ? [phase('resync')] : [];
}

/** What determines the length of an outage. */
const outageCauses = {
  'fault-lifted': 'the fault itself',
  'replication-lost': 'the time that DRBD waits for a silent peer',
  'service-started': 'allowance for a boot, the wait for the other server, and the start of the service',
  'service-restarted': 'allowance for restarting the service to repair it',
} as const;

/** The phases that can occur between a power loss of all servers and the return of the service. */
const startPhases =
  'detect fence no-server no-data server-boot wait-for-peer form connect decide promote mount address start serve export'.split(
    ' ',
  );

/** Returns the longest stall that is acceptable if the service stays where it is. */
export function noTakeoverBudget({ outageMs, outageEnds = 'fault-lifted' }: Outage): Window['budget'] {
  const terms: Window['budget']['terms'] = [];
  if (outageMs !== undefined) {
    const seconds = outageMs / 1000;
    const ownPhase = outageEnds === 'service-restarted' ? 'restart' : 'outage';
    const phases = outageEnds === 'service-started' ? startPhases : [ownPhase];
    terms.push({ name: 'outage', seconds, from: outageCauses[outageEnds], phases });
    // Allow for TCP back-off, except after `replication-lost`: the server kept its connections, and answers at once.
    if (outageEnds !== 'replication-lost') terms.push(retransmissionTerm(seconds));
  }
  terms.push({
    name: 'no takeover',
    seconds: toleratedSeconds,
    from: 'allowance: clients should hardly notice a fault that does not move the service',
    phases: ['reconnect', 'resync', 'write'],
  });
  return { seconds: sum(terms.map((term) => term.seconds)), terms };
}

/** TCP_RTO_MAX of Linux. */
const slowestRetrySeconds = 120;

function retransmissionTerm(outageSeconds: number): Window['budget']['terms'][number] {
  return {
    name: 'retransmission',
    seconds: Math.min(outageSeconds, slowestRetrySeconds),
    from: 'TCP doubles the time between retries (RFC 6298, 5.5), so the next one can take as long as the outage lasted, up to 120 s',
    phases: ['reconnect'],
  };
}
