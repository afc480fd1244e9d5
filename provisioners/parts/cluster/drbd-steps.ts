import { addressOn, serversOf, type Topology } from '../../../lab/machines/topology.ts';
import type { PlanStep } from '../../../lab/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import { numberSetting, textSetting } from '../../../lab/stack/settings.ts';
import { file, run, wait } from '../guest/steps.ts';
import { drbdResource, type DrbdResource } from './drbd.ts';
import { usedDevice } from './loop-disk.ts';
import { common } from './machines.ts';

/** Writes the resource file of DRBD on every server. Without options it uses the covered loop device, with internal meta-data. */
export function drbdResourceStep(
  machines: Topology,
  settings: Settings,
  { resource, drbdPort }: { resource: string; drbdPort: number },
  options: Partial<DrbdResource> & { network?: string } = {},
): PlanStep {
  const { network = 'cluster', ...rest } = options;
  const servers = serversOf(machines).map(({ name }) => name);
  return file(
    servers,
    `/etc/drbd.d/${resource}.res`,
    drbdResource({
      name: resource,
      device: common.device,
      disk: usedDevice({ device: '/dev/loop0', covered: common.dataDisk }),
      metaDisk: 'internal',
      protocol: textSetting(settings, 'drbd.protocol'),
      resyncRateMib: numberSetting(settings, 'drbd.resyncRate'),
      nodes: servers.map((name) => ({
        name,
        address: addressOn(machines, name, network),
        port: drbdPort,
      })),
      ...rest,
    }),
  );
}

/**
 * Brings up a resource on new disks without an initial sync. Afterwards both replicas are UpToDate and both servers Secondary.
 */
export function equalReplicas(servers: readonly string[], resource: string): PlanStep[] {
  const [first = ''] = servers;
  const connected = `grep -q '^ *${common.minor}: cs:Connected ' /proc/drbd`;
  return [
    run(servers, 'Write the meta-data and bring the resource up', [
      'modprobe drbd',
      `drbdadm create-md --force ${resource}`,
      `drbdadm up ${resource}`,
    ]),
    wait(servers, 'the servers to be Connected', `cat /proc/drbd; ${connected}`),
    run([first], 'Declare both replicas equal', [`drbdadm new-current-uuid --clear-bitmap ${resource}/0`], {
      why: 'Both disks are new files full of zeroes, so the initial sync of the article would copy nothing of use. Do this only with disks that are known to be equal.',
    }),
    wait(
      servers,
      'both replicas to be UpToDate',
      "cat /proc/drbd; grep -q ' ds:UpToDate/UpToDate ' /proc/drbd",
    ),
  ];
}

/** Does the same, then makes the first server Primary and creates an ext4 file system on the device. */
export function firstStart(servers: readonly string[], resource: string): PlanStep[] {
  const [first = ''] = servers;
  return [
    ...equalReplicas(servers, resource),
    run(
      [first],
      'Create the file system',
      [
        `drbdadm primary ${resource}`,
        `mkfs.ext4 -q -F -b 4096 -N 8192 -J size=8 -E nodiscard,lazy_itable_init=0,lazy_journal_init=0 ${common.device}`,
      ],
      {
        why: 'DRBD copies it to the standby. The options make mkfs finish its work now; background writes would distort measurements.',
        timeoutMs: 300_000,
      },
    ),
  ];
}
