import type { Settings, Stack } from '../stack.ts';
import { HostError } from '../util/errors.ts';

/**
 * @param arch the architecture of the host, as in `process.arch`
 * @throws HostError if the host is ARM, where Vagrant creates ARM machines, and the cluster cannot run on ARM
 */
export function ensureRunsOnArch(
  arch: string,
  { stack, settings }: { stack: Stack; settings: Settings },
): void {
  if (arch !== 'arm64') return;
  if ((stack.topology(settings).serialLines ?? []).length > 0)
    throw new HostError(
      `${stack.name} has a serial line, but ARM machines have no second serial port`,
      'use --set heartbeat.media=eth',
    );
  const secrets = Object.fromEntries(stack.secretNames.map((name) => [name, '0'.repeat(32)]));
  const steps = stack.plan(settings, secrets).sections.flatMap((section) => section.steps);
  if (steps.some((step) => step.kind === 'packages' && step.packages.includes('user-mode-linux')))
    throw new HostError(
      `${stack.name} needs User Mode Linux, which does not run on ARM`,
      "choose another stack (see 'lab list stacks'), or an x86 host",
    );
}
