import { posix } from 'node:path';
import type { Setting, Settings } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting, textSetting } from '../../../lab/stack/settings.ts';
import type { Clients } from '../../model/cluster-model.ts';
import { printEncoded } from '../../model/replicas.ts';
import { oneOf, wholeSeconds } from '../../../lab/stack/setting-values.ts';
import { file, run, wait } from '../../parts/guest/steps.ts';
import type { Layout } from '../layout/layout.ts';
import type { Client } from '../basics/client.ts';
import { clientsCanUse, recordsFolder, recordsIn, type ClientSetup } from './service.ts';
import { lazyOptionsOf } from './lazy-options.ts';
import { firstMountPoint } from './mount-point.ts';
import { always } from '../basics/occasions.ts';

const settings: Setting[] = [
  {
    name: 'smb.mount',
    description: 'hard: clients wait for the server. soft, the default of Linux: their writes fail.',
    defaults: { current: 'hard' },
    schema: oneOf('hard', 'soft'),
  },
  {
    name: 'smb.echoInterval',
    description: 'Silence after which a client checks its connection.',
    ...wholeSeconds({ current: 60 }, { min: 1, max: 600 }),
  },
];

/** Linux clients write to a share on the first file system of the service. */
export function sambaClientSetup(layout: Layout, clients: Client[]): ClientSetup {
  const { nodes, networks, serviceType, address, addCaveat } = layout;
  const folder = posix.join(firstMountPoint(layout), recordsFolder);
  const share = `lab${serviceType.number}`;
  const lazy = lazyOptionsOf(layout, 'samba');
  const options = [`[${share}]`, `path = ${folder}`, 'read only = no', ...lazy];
  addCaveat(
    (serviceType.resource ?? address).at,
    `The twin does not use your smb.conf${lazy.length > 0 ? `, except for ${lazy.join(', ')}` : ''}. Linux clients write to a share at ${folder} with SMB 3; Windows reconnects differently.`,
    { what: "lab's smb.conf and Linux clients", when: always },
  );
  const attach = (values: Settings): string =>
    `mountpoint -q /mnt || mount -t cifs //${networks.service}/${share} /mnt -o ip=${networks.service},vers=3.0,username=root,password=lab,${textSetting(values, 'smb.mount')},echo_interval=${numberSetting(values, 'smb.echoInterval')}`;
  return {
    title: 'Samba',
    port: 445,
    clients,
    settings,
    preparation: {
      steps: [
        file(nodes, `/etc/samba/${share}.conf`, `${options.join('\n')}\n`),
        run(nodes, 'Prepare Samba', [
          "grep -q '^smb ports' /etc/samba/smb.conf || printf '[global]\\nserver role = standalone server\\nsmb ports = 445\\nload printers = no\\ndisable spoolss = yes\\n' >/etc/samba/smb.conf",
          `cat /etc/samba/${share}.conf >>/etc/samba/smb.conf`,
          "printf 'lab\\nlab\\n' | smbpasswd -s -a root",
        ]),
      ],
      initialData: [`mkdir -p ${folder}`],
    },
    steps: (values) => [
      wait(
        clients.map(({ name }) => name),
        'the share to be mounted',
        attach(values),
      ),
    ],
    model: (values) => ({
      ...reconnecting(numberSetting(values, 'smb.echoInterval')),
      workload: {
        kind: 'smb-append',
        directory: '/mnt',
        intervalMs: numberSetting(values, 'probe.intervalMs'),
      },
      health: clientsCanUse((client) => `date >/mnt/.health-${client} && sync /mnt/.health-${client}`),
      attach: () => attach(values),
      read: (writers) => `echo 3 >/proc/sys/vm/drop_caches; ${printEncoded(writers.map(({ path }) => path))}`,
    }),
    records: recordsIn(folder),
  };
}

/**
 * Describes how SMB clients reconnect: at their next TCP retransmission or SMB echo
 * (fs/smb/client/connect.c).
 */
function reconnecting(echoSeconds: number): Pick<Clients, 'phases' | 'terms'> {
  const governedBy = `smb.echoInterval=${echoSeconds}`;
  return {
    phases: () => [phase('reconnect', { governedBy: `${governedBy}, and TCP backoff`, timer: 'retry' })],
    terms: (downtimeSeconds) => [
      {
        name: 'back-off of the clients',
        seconds: Math.max(Math.min(downtimeSeconds, 120), 2 * echoSeconds - downtimeSeconds),
        from: `TCP doubles the time between retries; a client that is waiting for a reply stays silent until its next SMB echo, for up to ${2 * echoSeconds} s (2 × smb.echoInterval)`,
        phases: ['reconnect'],
      },
      {
        name: 'new session',
        seconds: 6,
        from: 'allowance: the client connects every 3 s, logs in, and opens its file again',
        phases: ['reconnect'],
      },
    ],
  };
}
