import { knownFailures } from '../../../provisioners/parts/known-failures.ts';
import type { PlannedCell } from '../../campaigns/nightly/matrix.ts';
import type { BuiltInFailure } from '../../results/nights/known-failure.ts';
import { sameSettings } from '../../results/nights/night.ts';
import { resolveSettings } from '../../stack/settings.ts';
import { stacks } from '../registry/stacks.ts';
import { scenarios } from '../registry/scenarios.ts';

/**
 * Returns the known failure of a cell, provided that it runs a built-in scenario on a built-in stack with its
 * default settings.
 */
export function builtInFailureOf({ stack, scenario, settings }: PlannedCell): BuiltInFailure | undefined {
  // Compare the objects, because a name does not prove that they are built in.
  if (!stacks.some((each) => each === stack) || !scenarios.includes(scenario)) return undefined;
  if (!sameSettings(settings, resolveSettings(stack, {}))) return undefined;
  return knownFailures[stack.name]?.[scenario.name];
}
