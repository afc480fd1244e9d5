import { phases } from '../../lab/results/phases.ts';
import type { Budget, Timeouts, PhaseMarker, Takeover, Waits } from '../../lab/stack.ts';
import type { Timing } from '../../lab/stack/timing.ts';
import { budgetOf, termsOf } from './budget.ts';
import type { ClusterModel } from './cluster-model.ts';
import { drbdSilenceMs } from '../../lab/software/drbd/timers.ts';
import { sum } from '../../lab/software/delay.ts';

/**
 * Returns the phases of a takeover in order: first the cluster manager's, then the service's, then the
 * clients'.
 */
export function takeoverPhases(
  { manager, services: [service] }: ClusterModel,
  takeover: Takeover,
): PhaseMarker[] {
  const { to } = takeover;
  return [...manager.phases(takeover), ...service.starts(to), ...service.clients.phases(to)];
}

/**
 * Returns the longest stall that passes for a takeover: the allowed downtime, plus the time that clients need
 * to resume.
 */
export function takeoverBudget(
  { manager, services }: ClusterModel,
  takeover: Takeover,
  service = services[0],
): Budget {
  const serviceTerms = service.terms?.(takeover) ?? [];
  // A budget is a sum of time allowances, called terms. The cluster manager adds one general allowance for
  // starting resources. It applies only to the startup phases for which the service has no allowance of its
  // own.
  const remainingPhases = service
    .starts(takeover.to)
    .map(({ name }) => name)
    .filter((name) => !serviceTerms.some(({ phases }) => phases?.includes(name)));
  const downtimeTerms = [...termsOf(manager.delays(takeover, remainingPhases)), ...serviceTerms];
  return budgetOf([...downtimeTerms, ...service.clients.terms(sum(downtimeTerms), takeover)]);
}

/**
 * Returns the timers of a takeover in the order of their phases, and the extra time that clients need to
 * resume.
 */
export function takeoverTiming(
  { manager, services: [{ clients }] }: ClusterModel,
  takeover: Takeover,
): Timing {
  const delays = manager.delays(takeover, []).filter((delay) => 'phase' in delay);
  const timers = Object.keys(phases).flatMap((name) => delays.filter(({ phase }) => phase === name));
  const mostSeconds = (outageSeconds: number): number => sum(clients.terms(outageSeconds, takeover));
  return {
    timers: timers.map(({ phase, allowed, ...timer }) => timer),
    clients: {
      mostSeconds,
      expectedSeconds: (seconds) => clients.expectedSeconds?.(seconds, takeover) ?? mostSeconds(seconds),
    },
  };
}

/** The time limit for booting an emulated machine. */
const bootSeconds = 240;

/**
 * Returns how long lab waits for a takeover, for redundancy and for a failback. These are timeouts, not stall
 * budgets.
 */
export function timeoutsOf(model: ClusterModel): Timeouts {
  const { manager, volumes, services } = model;
  const seconds = (cause: Takeover['cause']): number =>
    takeoverBudget(model, { cause, from: services[0].preferred, to: '', emulated: true }).seconds;
  const resyncSeconds = Math.max(0, ...volumes.map((volume) => volume.resyncSeconds));
  return {
    takeoverMs: 1000 * 3 * seconds('node-lost'),
    redundancyMs: 1000 * (bootSeconds + 2 * resyncSeconds + manager.joinSeconds),
    failbackMs: 1000 * (bootSeconds + manager.joinSeconds + 4 * seconds('planned')),
  };
}

/**
 * Returns the timers that must expire before lab concludes that the cluster manager will take no further
 * action. `quietMs` is how long nothing must happen. It is at least the time that DRBD needs to drop a silent
 * peer and try to reconnect (connect-int, 10 s).
 */
export function waitsOf({ manager: { waits }, volumes }: ClusterModel): Waits {
  const drbdMs = volumes.map(({ silenceMs = drbdSilenceMs }) => silenceMs + 10_000);
  return { ...waits, quietMs: Math.max(waits.quietMs, ...drbdMs) };
}
