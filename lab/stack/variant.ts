import type { Blueprint, Settings, Stack } from '../stack.ts';
import { periodDefault } from './editions.ts';
import { resolveSettings } from './settings.ts';

/**
 * Returns a stack that is a copy of `stack` with a different name and different defaults.
 * @throws UsageError for an unknown setting, an invalid value, or values that contradict each other
 */
export function variantOf(
  stack: Stack,
  { name, title, settings }: { name: string; title: string; settings: Settings },
): Stack {
  const current = resolveSettings(stack, settings);
  return {
    ...renamed(stack, name),
    title,
    settings: stack.settings.map((setting) => ({
      ...setting,
      defaults: {
        current: current[setting.name] ?? setting.defaults.current,
        period: periodDefault(setting),
      },
    })),
    ...(stack.period && { period: renamed(stack.period, name) }),
  };
}

function renamed<T extends Blueprint>(blueprint: T, name: string): T {
  const plan: Blueprint['plan'] = (values, secrets) => ({ ...blueprint.plan(values, secrets), stack: name });
  return { ...blueprint, name, plan };
}
