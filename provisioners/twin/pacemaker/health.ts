import { quorumDeviceOf, sbdOf } from '../../../lab/own-cluster/fencing.ts';
import type { HealthCheck } from '../../model/cluster-model.ts';
import { checkThat } from '../../parts/guest/conditions.ts';
import type { Layout } from '../layout.ts';
import { sbdDisks } from '../shared-disks.ts';

export const hasVoteCommand = "corosync-qdevice-tool -s | grep -q '^State:.*Connected'";

/** Checks the quorum device, SBD and redundant Corosync links. A failover may need them, but Pacemaker does not report them. */
export function supportHealth(layout: Layout): HealthCheck | undefined {
  const { configuration, nodes, networks } = layout;
  const all: [applies: boolean, what: string, failure: string, command: string][] = [
    [
      quorumDeviceOf(configuration) !== undefined,
      'reaches the quorum device',
      'does not reach the quorum device',
      hasVoteCommand,
    ],
    [
      sbdOf(configuration) !== undefined,
      'runs SBD',
      'does not run SBD, or cannot read its disks',
      [
        'systemctl -q is-active sbd.service',
        ...sbdDisks(layout).map(({ path }) => `sbd -d ${path} dump >/dev/null`),
      ].join(' && '),
    ],
    [
      networks.heartbeat.length > 1,
      'has all its links',
      'lacks a link',
      '! corosync-cfgtool -s | grep -w disconnected',
    ],
  ];
  const conditions = all.filter(([applies]) => applies);
  if (conditions.length === 0) return undefined;
  return async (lab, { signal }) =>
    await Promise.all(
      nodes.flatMap((node) =>
        conditions.map(([, what, failure, command]) =>
          checkThat(`${node} ${what}`, `${node} ${failure}`, async () => {
            const { status, stdout, stderr } = await lab
              .machine(node)
              .exec(command, { timeoutMs: 30_000, allowFailure: true, signal });
            return status === 0
              ? []
              : [`${stdout} ${stderr}`.replace(/\s+/g, ' ').trim() || `'${command}' fails`];
          }),
        ),
      ),
    );
}
