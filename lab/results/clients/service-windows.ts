import { highest } from '../figures.ts';
import type { RunRecord, Window } from '../record.ts';

/**
 * Returns the windows of a run, whose figures describe the main service, followed by a copy of each for every
 * other service.
 */
export function windowsOfAllServices({ windows, clients }: RunRecord): Window[] {
  const serviceOf = new Map(clients.map(({ name, service }) => [name, service]));
  const copies = windows.flatMap((window) =>
    [...Map.groupBy(window.stalls, ({ client }) => serviceOf.get(client) ?? '')].flatMap(
      ([service, stalls]) => {
        const longest = highest(stalls, ({ seconds }) => seconds);
        // Only the stalls of the other services have a budget of their own.
        if (longest?.budget === undefined) return [];
        const figures = {
          stalls,
          worst: longest.client,
          stallSeconds: longest.seconds,
          budget: longest.budget,
        };
        return { ...window, ...figures, name: `${window.name} (${service})`, phases: [], prediction: null };
      },
    ),
  );
  return [...windows, ...copies];
}
