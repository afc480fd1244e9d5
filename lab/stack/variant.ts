import type { Settings, Stack } from '../stack.ts';
import { resolveSettings } from './settings.ts';

/**
 * Returns a stack that is a copy of `stack` with a different name and different defaults for the `current`
 * edition.
 * @throws UsageError for an unknown setting, an invalid value, or values that contradict each other
 */
export function variantOf(
  stack: Stack,
  { name, title, settings }: { name: string; title: string; settings: Settings },
): Stack {
  const current = resolveSettings(stack, 'current', settings);
  return {
    ...stack,
    name,
    title,
    settings: stack.settings.map((setting) => ({
      ...setting,
      defaults: { ...setting.defaults, current: current[setting.name] ?? setting.defaults.current },
    })),
    plan: (edition, values, secrets) => ({ ...stack.plan(edition, values, secrets), stack: name }),
  };
}
