import type { Lab } from '../../provider.ts';
import type { Settings } from '../../stack.ts';
import { buildSettingsOf } from '../../stack/application-settings.ts';
import type { Progress } from '../../util/progress.ts';
import { namedValues } from '../../util/text/counted.ts';
import { applyPlan } from './apply-plan.ts';
import type { LabSpec } from './spec.ts';

type Cluster = Pick<LabSpec, 'stack' | 'settings' | 'provider' | 'snapshot'>;

/**
 * Returns the settings with which the cluster is built and frozen. Those that a running cluster can take over
 * keep their defaults, so that one frozen cluster serves for all their values. A run therefore does not depend
 * on which runs came before it.
 */
export function frozenSettingsOf({ stack, provider, ...cluster }: Cluster): Settings {
  if (cluster.snapshot !== undefined) return buildSettingsOf(cluster.snapshot.settings);
  const settings = buildSettingsOf(cluster.settings);
  if (stack.live === undefined || !provider.capabilities.has('snapshot')) return settings;
  const declared = new Map(stack.settings.map((each) => [each.name, each]));
  const frozen = Object.entries(settings).flatMap(([name, value]) => {
    const setting = declared.get(name);
    if (setting === undefined || stack.live?.accepts(name) !== true) return [[name, value] as const];
    const original = setting.defaults.current;
    return setting.isOptional === true && original === '' ? [] : [[name, original] as const];
  });
  const candidate = Object.fromEntries(frozen);
  return stack.validate(candidate).length === 0 ? candidate : settings;
}

/** Returns the settings that differ from those of the frozen cluster. */
function liveSettingsOf(cluster: Cluster): Settings {
  const frozen = frozenSettingsOf(cluster);
  return Object.fromEntries(
    Object.entries(buildSettingsOf(cluster.settings)).filter(([name, value]) => frozen[name] !== value),
  );
}

export function hasLiveSettings(cluster: Cluster): boolean {
  return Object.keys(liveSettingsOf(cluster)).length > 0;
}

/** Changes a cluster that runs as it was frozen, as an operator would. */
export async function applyLiveSettings(
  spec: LabSpec,
  lab: Lab,
  progress: Progress,
  signal: AbortSignal,
): Promise<void> {
  const changed = liveSettingsOf(spec);
  const steps = spec.stack.live?.steps(spec.settings, Object.keys(changed)) ?? [];
  await applyPlan(lab, { sections: [{ title: `set ${namedValues(changed)}`, steps }] }, progress, signal);
}
