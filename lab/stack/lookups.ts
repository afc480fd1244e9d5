import type { MeasuredService, Settings, Stack } from '../stack.ts';
import type { Workload } from '../probe.ts';
import { UsageError } from '../util/errors.ts';
import type { FaultTargets } from './fault-targets.ts';
import type { Edition } from './plans/plan.ts';

/** Returns the service that a client uses: the one that lists it, or else the first. */
export function serviceOfClient(stack: Stack, settings: Settings, client: string): MeasuredService {
  const services = stack.services(settings);
  return services.find(({ clients }) => clients.includes(client)) ?? services[0];
}

/** Returns what the clients of the first service do. */
export function mainWorkload(stack: Stack, settings: Settings): Workload {
  return stack.services(settings)[0].workload;
}

/** Returns what faults can act on in a cluster. @throws UsageError if its stack does not define that */
export function faultTargetsOf(stack: Stack, edition: Edition, settings: Settings): FaultTargets {
  const targets = stack.faultTargets(edition, settings);
  if (targets === undefined) throw new UsageError(noFaultTargetsMessage(stack, edition), '--edition current');
  return targets;
}

export function noFaultTargetsMessage({ name }: Stack, edition: Edition): string {
  return `the ${edition} edition of ${name} does not define what faults can act on`;
}
