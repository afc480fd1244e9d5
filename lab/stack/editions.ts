// A stack is its own `current` edition. Some also have a `period` edition, which is printed but never run.
import type { AnyStack, Blueprint, Setting, Stack } from '../stack.ts';
import { UsageError } from '../util/errors.ts';
import type { Edition, SettingValue } from './plans/plan.ts';

export const editions: readonly Edition[] = ['current', 'period'];

export function editionsOf(stack: Stack): { edition: Edition; blueprint: Blueprint }[] {
  const current = { edition: 'current', blueprint: stack } as const;
  return stack.period === undefined ? [current] : [current, { edition: 'period', blueprint: stack.period }];
}

/**
 * @param where a prefix for the error message, e.g. `nightly.yaml, line 3: `
 * @throws UsageError if the stack does not have this edition
 */
export function blueprintOf(stack: Stack, edition: Edition, where = ''): Blueprint {
  if (edition === 'current') return stack;
  if (stack.period !== undefined) return stack.period;
  throw noPeriod(stack, where);
}

const noPeriod = ({ name }: AnyStack, where: string): UsageError =>
  new UsageError(`${where}${name} has no period edition`, 'choose from: current');

/** @throws UsageError unless the edition is `current` */
export function ensureEditionRuns(stack: AnyStack, edition: Edition, where = ''): void {
  if (edition === 'current') return;
  if (stack.project !== undefined || stack.period === undefined) throw noPeriod(stack, where);
  throw new UsageError(
    `${where}the period edition of ${stack.name} cannot run, because its tools are too old for lab`,
    `use the current edition; 'lab plan ${stack.name} --edition period' prints the steps of the period edition`,
  );
}

export function periodDefault({ defaults }: Setting): SettingValue {
  return defaults.period ?? defaults.current;
}
