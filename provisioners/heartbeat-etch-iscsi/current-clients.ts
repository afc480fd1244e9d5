import type { PlanSection } from '../../lab/plans/plan.ts';
import { flagSetting } from '../../lab/stack/settings.ts';
import type { Settings } from '../../lab/stack.ts';
import { clientsOf } from '../../lab/machines/topology.ts';
import { awaitDisk, diskPath, iscsidConf, loginCommand } from '../parts/iscsi/iscsi-initiator.ts';
import { firstLun } from '../parts/iscsi/iscsi-target.ts';
import { nfsFstabLine } from '../parts/nfs/nfs-client.ts';
import { file, packages, run, wait } from '../parts/guest/steps.ts';
import { section } from './article.ts';
import { layout, lunOf, portal, topology } from './layout.ts';
import { initiatorTimes } from './settings.ts';

const machines = topology();
const clients = clientsOf(machines).map((node) => node.name);
const { clientMountPoint, nfsMountPoint } = layout;

/** The disk of a client, as udev names it there. */
export function diskOf(name: string, ha: boolean): string {
  return diskPath(portal(ha), firstLun + lunOf(clients, name));
}

/** After a boot of a client: the login, which is by hand, and both mounts. It can be repeated. */
export function clientStartCommand(client: string, settings: Settings): string {
  const ha = flagSetting(settings, 'iscsi.ha');
  return [
    `{ iscsiadm -m session || ${loginCommand(portal(ha))}; }`,
    awaitDisk(diskOf(client, ha)),
    ...[clientMountPoint, nfsMountPoint].map((folder) => `{ mountpoint -q ${folder} || mount ${folder}; }`),
  ].join(' && ');
}

/** The initiators, each with a file system on a LUN of its own, and the NFS mount. */
export function clientSections(settings: Settings): PlanSection[] {
  return [initiator(settings), nfs];
}

function initiator(settings: Settings): PlanSection {
  const ha = flagSetting(settings, 'iscsi.ha');
  const at = portal(ha);
  const [own = '', other = ''] = clients;
  const mountLun = (name: string): string[] => [
    `mkdir -p ${clientMountPoint}`,
    `sed -i '\\# ${clientMountPoint} ext4 #d' /etc/fstab`,
    `echo '${diskOf(name, ha)} ${clientMountPoint} ext4 noauto,_netdev 0 0' >> /etc/fstab`,
    `mount ${clientMountPoint}`,
  ];
  return {
    title: 'iSCSI clients',
    articleSection: section.initiator,
    text: `Every client sees all three LUNs, but only one machine may mount a file system: ${own} uses ${layout.lunNames[0]}, ${other} uses ${layout.lunNames[1]}, and ${layout.lunNames[2]} stays empty. The article tests this on a server.`,
    steps: [
      packages(clients, ['open-iscsi']),
      ...clients.map((name) =>
        file([name], '/etc/iscsi/initiatorname.iscsi', `InitiatorName=iqn.1993-08.org.debian:01:${name}\n`, {
          mode: 0o600,
          why: 'Each client needs its own name, or the logins of one end the sessions of the other.',
        }),
      ),
      file(clients, '/etc/iscsi/iscsid.conf', iscsidConf(initiatorTimes(settings)), { mode: 0o600 }),
      run(clients, 'Start the initiator, now and at every boot', [
        'systemctl enable --no-reload iscsid.service',
        'systemctl restart iscsid.service',
      ]),
      run(clients, 'Find the target and log in', [
        `iscsiadm -m discovery -t sendtargets -p ${at.address}`,
        loginCommand(at),
      ]),
      ...clients.map((name) =>
        run(
          [name],
          `Create a file system on ${layout.lunNames[lunOf(clients, name)] ?? ''} and mount it`,
          [
            awaitDisk(diskOf(name, ha)),
            `mkfs.ext4 -q -F -b 4096 -m 0 -J size=4 -E nodiscard,lazy_itable_init=0,lazy_journal_init=0 ${diskOf(name, ha)}`,
            ...mountLun(name),
          ],
          {
            why: 'The path identifies the LUN; names such as sda can change. With noauto, the disk is mounted by hand after the login, as in the article.',
            onReplacement: [
              awaitDisk(diskOf(name, ha)),
              `blkid -p ${diskOf(name, ha)} || mkfs.ext4 -q ${diskOf(name, ha)}`,
              ...mountLun(name),
            ],
          },
        ),
      ),
    ],
  };
}

const nfs: PlanSection = {
  title: 'NFS clients',
  text: 'The article never mounts its export. Here the clients do, so that it can be checked.',
  steps: [
    packages(clients, ['nfs-common']),
    run(
      clients,
      `Mount it at ${nfsMountPoint}`,
      [
        `mkdir -p ${nfsMountPoint}`,
        `sed -i '\\# ${nfsMountPoint} nfs #d' /etc/fstab`,
        `echo '${nfsFstabLine(`${layout.service}:${layout.exported}`, nfsMountPoint, 'hard,proto=tcp,vers=3')}' >> /etc/fstab`,
        `mountpoint -q ${nfsMountPoint} || mount ${nfsMountPoint}`,
      ],
      { timeoutMs: 180_000 },
    ),
    wait(
      clients,
      'both mounts to respond',
      `ls -d ${nfsMountPoint}/${layout.recordsFolder} ${clientMountPoint} && grep ' ${clientMountPoint} ext4 rw' /proc/mounts`,
    ),
  ],
};
