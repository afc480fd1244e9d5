import { HostError } from '../util/errors.ts';
import { settingsCommand } from './settings.ts';
import type { Capability, Provider } from '../provider.ts';
import type { Settings, Stack } from '../stack.ts';

const names: Readonly<Record<Capability, string>> = {
  power: 'power control',
  pause: 'pausing machines',
  link: 'unplugging cables',
  snapshot: 'snapshots',
  'network-rules': 'network rules',
  fabric: 'frame capture',
  fence: 'fencing',
  'mixed-systems': 'different systems in one cluster',
};

/**
 * Returns a message that lists the required capabilities that the provider lacks, or undefined if it has them
 * all.
 */
export function whyUnsupported(
  { name, capabilities }: Pick<Provider, 'name' | 'capabilities'>,
  needs: readonly Capability[],
): string | undefined {
  const missing = needs.filter((need) => !capabilities.has(need)).map((need) => names[need]);
  return missing.length === 0 ? undefined : `${name} does not support ${missing.join(' or ')}`;
}

/** @throws HostError if the provider does not support something that these settings need */
export function ensureProviderSupports(
  provider: Pick<Provider, 'name' | 'capabilities'>,
  stack: Pick<Stack, 'name' | 'needs'>,
  settings: Settings,
): void {
  for (const { capability, setting, hint } of stack.needs?.(settings) ?? []) {
    const reason = whyUnsupported(provider, [capability]);
    if (reason !== undefined)
      throw new HostError(
        `${reason}, which ${stack.name} needs for ${setting}`,
        hint ??
          `choose another provider (see 'lab list providers') or another value (see '${settingsCommand(stack.name)}')`,
      );
  }
}
