import { UsageError } from '../../util/errors.ts';
import type { LabSpec } from '../../run/spec.ts';
import type { Scenario } from '../../scenario.ts';
import { whyNoLoad } from '../../stack/application-settings.ts';
import { resolveSettings } from '../../stack/settings.ts';
import { stacks } from '../registry.ts';

type Cluster = Pick<LabSpec, 'stack' | 'edition' | 'settings'>;

/** The reason why a scenario does not apply to a cluster; undefined if it does. */
export function skipReason(scenario: Scenario, { stack, edition, settings }: Cluster): string | undefined {
  return scenario.unsuited?.({ stack, edition, settings });
}

/** @throws UsageError if the scenario does not apply to the cluster; the hint names stacks to which it does */
export function ensureSuited(scenario: Scenario, cluster: Cluster): void {
  const noLoad = whyNoLoad(cluster.stack, cluster.settings);
  if (noLoad !== undefined)
    throw new UsageError(`--load does not apply to ${cluster.stack.name}: ${noLoad}`, 'use --client instead');
  const reason = skipReason(scenario, cluster);
  if (reason === undefined) return;
  const suited = stacks.filter((stack) => {
    const settings = resolveSettings(stack, 'current', {});
    return skipReason(scenario, { stack, edition: 'current', settings }) === undefined;
  });
  throw new UsageError(
    `${scenario.name} does not apply to ${cluster.stack.name}: ${reason}`,
    suited.length === 0
      ? 'it applies to none of the stacks'
      : `use it with --stack ${suited.map((each) => each.name).join(' or --stack ')}`,
  );
}
