import type { FileStep, PlanStep, RunStep, WaitStep } from '../../../lab/stack/plans/plan.ts';

/**
 * Shorthands for the steps of a plan. They quote nothing: paths, commands and packages come from the stack or
 * from validated settings.
 */

type Extra = Pick<PlanStep, 'why' | 'onReplacement' | 'forMeasuring'>;

export function run(
  nodes: readonly string[],
  title: string,
  commands: readonly string[],
  extra: Extra & { timeoutMs?: number } = {},
): RunStep {
  return { kind: 'run', title, nodes, commands, timeoutMs: 120_000, ...extra };
}

export function file(
  nodes: readonly string[],
  path: string,
  content: string,
  extra: Extra & { mode?: number; secret?: boolean; title?: string } = {},
): FileStep {
  return { kind: 'file', title: `Write ${path}`, nodes, path, mode: 0o644, content, ...extra };
}

export function packages(nodes: readonly string[], names: readonly string[], extra: Extra = {}): PlanStep {
  return { kind: 'packages', title: `Install ${names.join(', ')}`, nodes, packages: names, ...extra };
}

export function wait(
  nodes: readonly string[],
  awaited: string,
  until: string,
  extra: Extra & Partial<Pick<WaitStep, 'timeoutMs' | 'hopeless' | 'usualMs'>> = {},
): WaitStep {
  return { kind: 'wait', title: `Wait for ${awaited}`, nodes, awaited, until, timeoutMs: 120_000, ...extra };
}

/** Returns commands that start a unit now and at every boot. */
export function enableAndStart(unit: string): string[] {
  return [`systemctl enable --no-reload ${unit}`, `systemctl start ${unit}`];
}

/** Starts a service with its new configuration, now and at every boot. @param what e.g. `the mail server` */
export function startService(
  nodes: readonly string[],
  what: string,
  unit: string,
  extra: { timeoutMs?: number } = {},
): RunStep {
  const commands = [`systemctl enable --no-reload ${unit}`, `systemctl restart ${unit}`];
  return run(nodes, `Start ${what}, now and at every boot`, commands, extra);
}

/**
 * Returns commands that add a mount to fstab(5). It gets `noauto`, so that a boot cannot hang while the
 * service is down.
 */
export function fstabCommands(source: string, folder: string, type: string, ...options: string[]): string[] {
  return [
    `mkdir -p ${folder}`,
    `sed -i '\\# ${folder} ${type} #d' /etc/fstab`,
    `echo '${source} ${folder} ${type} ${['noauto', '_netdev', ...options].join(',')} 0 0' >> /etc/fstab`,
  ];
}
