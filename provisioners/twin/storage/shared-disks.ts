import { dirname } from 'node:path/posix';
import { sbdOf } from '../../../lab/own-cluster/fencing.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { awaitDisk, diskPath, loginCommand } from '../../parts/iscsi/iscsi-initiator.ts';
import { bootScriptSteps } from '../machines/boot-script.ts';
import { plainWord } from '../basics/input.ts';
import type { Layout } from '../layout/layout.ts';
import { backingDisk, diskCommands } from '../layout/storage.ts';

const iqn = 'iqn.2020-01.example.lab:shared';
const nameFile = '/etc/iscsi/initiatorname.iscsi';

export function storageHelper({ networks }: Layout): string | undefined {
  return networks.helpers.find(({ job }) => job === 'storage')?.name;
}

/** Returns the disks of SBD: their device-mapper devices, and the user's paths. */
export function sbdDisks({ configuration }: Layout): { name: string; path: string }[] {
  const sbd = sbdOf(configuration);
  if (sbd === undefined) return [];
  return sbd.disks.map((path, n) => ({ name: `lab-sbd${n}`, path: plainWord(path, 'the disk', sbd.at) }));
}

/**
 * A helper machine exports the data disks and the SBD disks to all servers over iSCSI.
 * @returns the steps for the helper, and the commands that attach the disks on a server at each boot
 */
export function sharedDisks(
  layout: Layout,
  settings: Settings,
): { steps: PlanStep[]; attach: (node: string) => string[] } {
  const { networks, storage, configuration, mainFile, addCaveat } = layout;
  const helper = networks.helpers.find(({ job }) => job === 'storage');
  if (helper === undefined) return { steps: [], attach: () => [] };
  const data = storage.resources.length === 0 ? storage.devices : [];
  const disks = [
    ...[...new Set(data.map(({ minor }) => minor))].map((minor) => ({
      name: backingDisk(minor),
      mib: numberSetting(settings, 'drbd.size'),
    })),
    ...sbdDisks(layout).map(({ name }) => ({ name, mib: 8 })),
  ];
  const paths = [...data, ...sbdDisks(layout)].map(({ path }) => path);
  addCaveat(
    data[0]?.user.at ?? sbdOf(configuration)?.at ?? mainFile,
    `All servers get ${paths.join(', ')} from the machine ${helper.name}, over a single iSCSI path on a dedicated network.`,
  );
  const portal = { iqn, address: helper.addresses.at(-1) ?? '' };
  const tgtadm = 'tgtadm --lld iscsi --tid 1';
  const serve = [
    'modprobe -a loop dm-mod',
    ...disks.flatMap(({ name, mib }, n) => diskCommands(name, mib, n)),
    'systemctl start tgt.service',
    `${tgtadm} --op new --mode target -T ${iqn}`,
    // Bypass the helper's page cache, which would hide disk faults.
    ...disks.map(
      ({ name }, n) =>
        `${tgtadm} --op new --mode logicalunit --lun ${n + 1} -b /dev/mapper/${name} --bsoflags direct`,
    ),
    `${tgtadm} --op bind --mode target -I ALL`,
  ];
  return {
    steps: bootScriptSteps('target', new Map([[helper.name, serve]]), 'multi-user.target'),
    attach: (node) => [
      // These files are written only once, because a later boot may find the root file system full.
      `grep -qs lab:${node} ${nameFile} || echo InitiatorName=iqn.2020-01.example.lab:${node} >${nameFile}`,
      'systemctl start iscsid.service',
      `iscsiadm -m node 2>&1 | grep -q ${iqn} || iscsiadm -m node -T ${iqn} -p ${portal.address} -o new`,
      loginCommand(portal),
      // A path such as /dev/sdb may be a different LUN in the twin, so each disk gets a device-mapper device
      // with a fixed name.
      ...disks.flatMap(({ name, mib }, n) => [
        awaitDisk(diskPath(portal, n + 1)),
        `dmsetup create ${name} --table '0 ${mib * 2048} linear ${diskPath(portal, n + 1)} 0'`,
      ]),
      ...sbdDisks(layout).map(
        // fence_sbd resolves only one level of symbolic links.
        ({ name, path }) => `mkdir -p ${dirname(path)}; ln -sfn "$(readlink -f /dev/mapper/${name})" ${path}`,
      ),
    ],
  };
}
