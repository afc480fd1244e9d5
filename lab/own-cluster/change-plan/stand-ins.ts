// A step that has worked with a stand-in of the twin is still untried on the user's own resource.
import type { StandIn } from '../../results/cluster/twin-facts.ts';
import type { Resource } from '../model/resource.ts';
import { kindOf, resourcesOf } from '../resources.ts';
import type { Site, Step } from './part.ts';

/** Returns a sentence if the twin has replaced a resource on which a step depends, or dropped a parameter of it. */
export function whyUnproven(
  { configuration, twin }: Site,
  { dependsOn, restarts }: Step,
): string | undefined {
  const isNeeded = (resource: Resource): boolean =>
    dependsOn === undefined
      ? typeof restarts === 'string' && kindOf(resource) !== 'fence'
      : dependsOn.includes(resource.id) || dependsOn.includes(resource.type);
  const changed = resourcesOf(configuration)
    .filter(isNeeded)
    .filter((resource) => twin.standIns.some((standIn) => changes(standIn, resource)));
  if (changed.length === 0) return undefined;
  return `The twin has a stand-in, or other parameters, for ${changed.map(({ id }) => id).join(', ')}.`;
}

/** Other notes on the same line are about the clients, or about bugs that the cluster has too. */
function changes({ file, line, text, reliances = [] }: StandIn, { at, id, type }: Resource): boolean {
  if (file !== at.file || line !== at.line) return false;
  const isAboutIt = text.startsWith(`${id}: `) || text.startsWith(`${type} is replaced`);
  return isAboutIt || reliances.some(({ instead = '' }) => [id, type, 'your copy'].includes(instead));
}
