import { dirname } from 'node:path/posix';
import { resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { firstLineOf } from '../../../lab/own-cluster/source.ts';
import { file, run } from '../../parts/guest/steps.ts';
import { NoTwinError, type Input } from '../basics/input.ts';
import { clientsCanUse, printEach, type Preparation, type ClientSetup } from './service.ts';
import {
  awaitDisk,
  diskPath,
  initiatorBehaviour,
  initiatorSettings,
  initiatorTimes,
  iscsidConf,
  iscsiPort,
  loginCommand,
} from '../../parts/iscsi/iscsi-initiator.ts';
import type { Layout } from '../layout/layout.ts';
import type { Client } from '../basics/client.ts';
import { lunsOf, tgtFiles } from '../layout/iscsi-luns.ts';
import { implementationOf } from '../layout/iscsi-implementation.ts';
import { onTakeover } from '../basics/occasions.ts';

/** The size of the region of the shared LUN that each client uses. */
const partMib = 16;

export function prepareIscsi(input: Input & { nodes: string[] }): Preparation {
  const targets = resourcesOf(input.configuration, 'target');
  const needsTgt =
    targets.some((target) => implementationOf(input.configuration, target) === 'tgt') &&
    !targets.some(({ type }) => type.startsWith('tgt'));
  const files = tgtFiles(input).map((source) => {
    const text = source.text.replace(/^[ \t#]*(?:\w+user|initiator-\w+)\b.*/gm, '');
    if (text !== source.text)
      input.addCaveat(firstLineOf(source.file), 'The targets accept any initiator, without a password.', {
        what: 'a target that admits any initiator',
        when: onTakeover,
      });
    return file(input.nodes, source.file.replace(/.*etc\/tgt\//, '/etc/tgt/'), text);
  });
  return {
    steps: [
      ...files,
      ...(needsTgt
        ? [run(input.nodes, 'Start tgt, now and at every boot', ['systemctl enable --now tgt.service'])]
        : []),
    ],
    initialData: lunsOf(input)
      .filter(({ path }) => !path.startsWith('/dev/'))
      .map(({ path }) => `mkdir -p ${dirname(path)}; truncate -s ${2 * partMib}M ${path}`),
  };
}

/** Each client maps its own region of the shared LUN to this device. */
const part = '/dev/mapper/lab-part';

export function iscsiClientSetup(layout: Layout, clients: Client[]): ClientSetup {
  const lun = lunsOf(layout).find(({ user }) => layout.group.includes(user));
  if (lun === undefined)
    throw new NoTwinError(
      layout.mainFile,
      'the iSCSI target has no LUN',
      'add /etc/tgt, or an iSCSILogicalUnit resource',
    );
  const portal = { iqn: lun.iqn, address: layout.networks.service };
  const disk = diskPath(portal, lun.number);
  const names = clients.map(({ name }) => name);
  const offsetMib = (client: string): number => partMib * names.indexOf(client);
  const connect = (client: string): string[] => [
    `iscsiadm -m session || ${loginCommand(portal)}`,
    awaitDisk(disk),
    `[ -b ${part} ] || dmsetup create lab-part --table '0 ${partMib * 2048} linear ${disk} ${offsetMib(client) * 2048}'`,
  ];
  // The file system is still mounted by its writer, so the records are extracted from the raw sectors.
  const fromSectors = (device: string, client: string, flags = ''): string =>
    `dd if=${device} of=/dev/shm/part bs=1M skip=${offsetMib(client)} count=${partMib} ${flags}status=none; LC_ALL=C grep -ao 'lab1 [ -~]*' /dev/shm/part || :; rm /dev/shm/part`;
  layout.addCaveat(
    lun.user.at,
    `The clients write to LUN ${lun.number} with open-iscsi, over one path each.`,
  );
  return {
    title: 'iSCSI',
    port: iscsiPort,
    clients,
    settings: initiatorSettings,
    steps: (settings) => [
      file(names, '/etc/iscsi/iscsid.conf', iscsidConf(initiatorTimes(settings))),
      ...names.map((name) =>
        run([name], 'Log in, and mount a part of the LUN', [
          `echo InitiatorName=iqn.1993-08.org.debian:01:${name} >/etc/iscsi/initiatorname.iscsi`,
          'systemctl enable --no-reload --now iscsid.service',
          `iscsiadm -m node -T ${portal.iqn} -p ${portal.address} -o new`,
          ...connect(name),
          `mkfs.ext4 -q -F -b 4096 -m 0 -J size=4 -E nodiscard,lazy_itable_init=0,lazy_journal_init=0 ${part}`,
          `mount ${part} /mnt`,
        ]),
      ),
    ],
    model: (settings) => ({
      ...initiatorBehaviour(settings, '/mnt'),
      health: clientsCanUse(() => 'date >/mnt/.health && sync /mnt/.health'),
      attach: (client) =>
        ['set -e', ...connect(client), `mountpoint -q /mnt || mount ${part} /mnt`].join('\n'),
      read: (writers) => printEach(writers, ({ client }) => fromSectors(disk, client, 'iflag=direct ')),
    }),
    records: {
      path: lun.path,
      fromReplica: (place, writers) => printEach(writers, ({ client }) => fromSectors(place, client)),
    },
  };
}
