import type { MeasuredService, Settings, Stack } from '../stack.ts';
import type { Workload } from '../probe.ts';

/** Returns the service that a client uses: the one that lists it, or else the first. */
export function serviceOfClient(stack: Stack, settings: Settings, client: string): MeasuredService {
  const services = stack.services(settings);
  return services.find(({ clients }) => clients.includes(client)) ?? services[0];
}

/** Returns what the clients of the first service do. */
export function mainWorkload(stack: Stack, settings: Settings): Workload {
  return stack.services(settings)[0].workload;
}
