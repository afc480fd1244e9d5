import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import type { Manager } from '../../model/cluster-model.ts';
import { file, run } from '../../parts/guest/steps.ts';

const unit = 'lab-slow-boot.service';

const bootSecondsOf = (settings: Settings): number => Number(settings['fence.bootSeconds'] ?? 0);

/**
 * Makes the servers of a cluster with fencing boot as slowly as hardware. The delay is in the guest, so it is
 * the same with every provider, and after a reset by SBD. Meanwhile the server has no network, and runs no
 * commands.
 */
export function slowBootSteps(nodes: readonly string[], settings: Settings): PlanStep[] {
  const seconds = bootSecondsOf(settings);
  if (seconds === 0) return [];
  const lines = [
    '[Unit]',
    'Description=Take as long as the firmware of a server',
    'DefaultDependencies=no',
    'Before=sysinit.target network-pre.target',
    'Wants=network-pre.target',
    // The unit is enabled while the server runs, and must not delay anything before the next boot.
    'ConditionPathExists=!/run/lab-booted',
    '[Service]',
    'Type=oneshot',
    'RemainAfterExit=yes',
    `ExecStart=/bin/sleep ${seconds}`,
    '[Install]',
    'WantedBy=sysinit.target',
  ];
  return [
    file(nodes, `/etc/systemd/system/${unit}`, `${lines.join('\n')}\n`),
    run(nodes, `Let every boot take ${seconds} s longer`, [
      'touch /run/lab-booted',
      `systemctl enable --no-reload ${unit}`,
    ]),
  ];
}

/** Makes the waits and the scenarios allow for the slow boot. */
export function withSlowBoot(manager: Manager, settings: Settings): Manager {
  const seconds = manager.targets.fences ? bootSecondsOf(settings) : 0;
  return {
    ...manager,
    joinSeconds: manager.joinSeconds + seconds,
    targets: { ...manager.targets, ...(seconds > 0 && { bootDelayMs: 1000 * seconds }) },
  };
}
