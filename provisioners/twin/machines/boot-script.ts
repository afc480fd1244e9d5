import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { file, run } from '../../parts/guest/steps.ts';

export const managerUnits = ['drbd', 'heartbeat', 'keepalived', 'corosync', 'sbd', 'pacemaker']
  .map((name) => `${name}.service`)
  .join(' ');

/**
 * Runs commands now and at every boot.
 * @param commands the commands for each node
 * @param before the units that must start after the commands
 */
export function bootScriptSteps(
  what: string,
  commands: ReadonlyMap<string, readonly string[]>,
  before: string,
): PlanStep[] {
  const nodes = [...commands.keys()];
  const script = `/usr/local/lib/lab/${what}.sh`;
  const unit = `lab-${what}.service`;
  return [
    ...[...commands].map(([node, lines]) => file([node], script, `${lines.join('\n')}\n`)),
    file(
      nodes,
      `/etc/systemd/system/${unit}`,
      `[Unit]\nBefore=${before}\n${what === 'network' ? '' : 'After=network.target\n'}[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=/bin/sh -e ${script}\n[Install]\nWantedBy=multi-user.target\n`,
    ),
    run(nodes, `Set up the ${what}, now and at every boot`, [
      `systemctl enable --no-reload ${unit}`,
      startUnit(unit),
    ]),
  ];
}

/** Returns a command that starts a unit, and prints the log if that fails. */
export function startUnit(unit: string): string {
  return `systemctl start ${unit} || { journalctl -n 20 -o cat >&2; exit 1; }`;
}
