import { serversOf, type Topology } from '../../../lab/machines/topology.ts';
import type { PlanStep } from '../../../lab/plans/plan.ts';
import type { Secrets, Setting, Settings } from '../../../lab/stack.ts';
import {
  autoFailbackSetting,
  deadtimeSetting,
  initdeadSetting,
  keepaliveSetting,
  warntimeSetting,
} from '../cluster/cluster-settings.ts';
import { file, packages } from '../guest/steps.ts';
import { nfsResourceStep } from '../nfs/nfs-steps.ts';
import { authKeysStep, haCfOf, startClusterSteps } from './heartbeat-steps.ts';
import { haResources } from './heartbeat.ts';
import { dopdSteps } from './safeguards.ts';

/** heartbeat-sarge and heartbeat-etch-iscsi set heartbeat up in the same way, because their articles do. */

const leftOut = ' The article does not set it; the period edition writes it only if you change it.';

export const heartbeatSettings: readonly Setting[] = [
  keepaliveSetting(2),
  deadtimeSetting(10),
  warntimeSetting(0, leftOut),
  initdeadSetting(30, leftOut),
  autoFailbackSetting(
    true,
    ' The period edition does not write the value on, which is the default of that heartbeat release.',
  ),
];

type Layout = Record<'preferred' | 'service' | 'nic' | 'resource' | 'device' | 'mountPoint', string>;

/**
 * Installs, configures and starts heartbeat in the current edition.
 * @param further resources that start after the NFS server
 */
export function heartbeatSteps(
  machines: Topology,
  { preferred, service, nic, resource, device, mountPoint }: Layout,
  settings: Settings,
  secrets: Secrets,
  further: readonly string[] = [],
): PlanStep[] {
  const servers = serversOf(machines).map(({ name }) => name);
  return [
    packages(servers, ['heartbeat']),
    file(servers, '/etc/ha.d/ha.cf', haCfOf(machines, settings, { interfaces: [nic] })),
    file(
      servers,
      '/etc/ha.d/haresources',
      haResources(preferred, [
        ['IPaddr', `${service}/24/${nic}`],
        ['drbddisk', resource],
        ['Filesystem', device, mountPoint, 'ext4'],
        ['nfs-kernel-server'],
        ...further.map((name) => [name]),
      ]),
      { why: 'The order is that of the article. ext4 replaces ext3, which the kernel no longer has.' },
    ),
    ...dopdSteps(servers, settings),
    authKeysStep(servers, secrets),
    nfsResourceStep(servers),
    ...startClusterSteps(servers),
  ];
}
