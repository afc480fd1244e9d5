import { isIPv4 } from 'node:net';
import { posix } from 'node:path';
import type { Export } from '../../../lab/own-cluster/model/nfs.ts';
import { exportsOf, isBelow, resourcesOf, writableExports } from '../../../lab/own-cluster/resources.ts';
import { isOn, valueOf, nameOf, optionOf, sourcesOf } from '../../../lab/own-cluster/source.ts';
import type { Settings } from '../../../lab/stack.ts';
import { numberSetting, textSetting } from '../../../lab/stack/settings.ts';
import { shellQuote } from '../../../lab/util/programs/shell-quote.ts';
import { oneOf } from '../../../lab/stack/setting-values.ts';
import { run, file } from '../../parts/guest/steps.ts';
import { nfs4TimesOf, nfsMountOptions } from '../../parts/nfs/nfs-client.ts';
import { graceWatch } from '../../../lab/software/nfs/log.ts';
import { mountOptionProblems } from '../../parts/nfs/nfs-options.ts';
import { mountOptionsSetting } from '../../parts/nfs/nfs-settings.ts';
import { nfsClients } from '../../parts/nfs/service.ts';
import { resolved } from '../basics/hosts-file.ts';
import { NoTwinError } from '../basics/input.ts';
import { commonPrefix } from '../../../lab/util/ipv4.ts';
import { prefixOfMask, takeAddress } from '../basics/ipv4.ts';
import type { Layout } from '../layout/layout.ts';
import type { Client } from '../basics/client.ts';
import {
  clientsCanUse,
  printEach,
  recordsFolder,
  recordsIn,
  type ClientSetup,
  type Preparation,
} from './service.ts';
import { onTakeover } from '../basics/occasions.ts';

const directory = `/mnt/${recordsFolder}`;

export function prepareNfs(
  { configuration, servers, nodes, disagreements, addCaveat }: Layout,
  settings: Settings,
): Preparation {
  const [first] = resourcesOf(configuration, 'nfs', 'export');
  if (first === undefined) return { steps: [], initialData: [] };
  const isManaged = resourcesOf(configuration, 'nfs').length > 0;
  if (!isManaged)
    addCaveat(first.at, 'No resource starts the NFS server, so all servers start it at boot.', {
      what: 'an NFS server that the twin starts at boot',
      when: onTakeover,
    });
  // The target of /var/lib/nfs, if that is a symbolic link on the user's servers; otherwise empty.
  const linkTargets = sourcesOf(configuration, 'nfs-state').map(({ text }) => shellQuote(text));
  const exported = [...new Set(exportsOf(configuration).map(({ directory }) => shellQuote(directory)))];
  const mkdirCommands = [
    ...exported,
    ...['nfsdcld.storagedir', 'statd.state-directory-path']
      .flatMap((name) => optionOf(configuration.nfsConf, name) ?? [])
      .map(({ value }) => shellQuote(value)),
  ].map((folder) => `mkdir -p ${folder}`);
  // If the lease time or grace time differs between the user's servers, leave it out here, so that each keeps
  // its own value.
  const times = ['lease', 'grace']
    .filter((name) => !disagreements.includes(`nfs.${name}Time`))
    .map((name) => `${name}-time=${numberSetting(settings, `nfs.${name}Time`)}\n`);
  const pathOf = (kind: string, name: string): string =>
    name === kind ? `/etc/${kind}` : `/etc/${kind}.d/${name}`;
  return {
    steps: [
      ...servers.flatMap((server) =>
        sourcesOf(server.configuration, 'exports', 'nfs.conf').map((source) =>
          file(
            [server.node],
            pathOf(source.kind, nameOf(source).toLowerCase()),
            `${source.text.trimEnd()}\n`,
          ),
        ),
      ),
      ...servers.flatMap(({ node, configuration: own }) =>
        sourcesOf(own, 'nfs-variables').flatMap(({ text }) => [
          run([node], 'Create /etc/sysconfig', ['mkdir -p /etc/sysconfig']),
          file([node], '/etc/sysconfig/nfs', `${text.trimEnd()}\n`),
        ]),
      ),
      file(nodes, '/etc/nfs.conf.d/zz-lab.conf', `[nfsd]\n${times.join('')}`, {
        why: "The lease and grace times are set here, because Debian ignores the agent's parameter nfsd_args.",
      }),
      run(nodes, 'Prepare NFS', [
        ...mkdirCommands,
        // If /var/lib/nfs is a symbolic link on the user's servers, make it one in the twin too.
        // `initialData` fills its target.
        ...linkTargets.map((folder) => `mv /var/lib/nfs /var/lib/nfs.orig; ln -s ${folder} /var/lib/nfs`),
        `systemctl enable --no-reload --now rpcbind.socket${isManaged ? '' : ' nfs-server.service'}`,
      ]),
    ],
    initialData: [
      ...mkdirCommands,
      ...exported.map((folder) => `mkdir -p -m 777 ${folder}/${recordsFolder}`),
      ...linkTargets.map((folder) => `mkdir -p ${folder}; cp -a /var/lib/nfs.orig/. ${folder}`),
    ],
  };
}

export function nfsClientSetup(layout: Layout, defaultClients: readonly Client[]): ClientSetup {
  const { configuration, storage, group, networks } = layout;
  const all = exportsOf(configuration);
  const mounts = storage.mounts.filter(({ resource }) => group.includes(resource));
  const writable = writableExports(configuration)
    .filter((each) => mounts.some((mount) => isBelow(each.directory, mount.directory)))
    .filter(
      ({ options }) => !/\bsec=/.test(options.join()) || /\bsec=[\w:]*(?:sys|none)/.test(options.join()),
    );
  const [chosen] = writable;
  if (chosen === undefined)
    throw new NoTwinError(
      layout.mainFile,
      `a writable export on the cluster's disks is missing; the exports are: ${all.map((each) => each.directory).join(', ') || 'none'}`,
      "add /etc/exports, or set twin.export in lab.yaml; the twin's clients have no Kerberos, so they need sec=sys",
    );
  const root =
    all.find((each) => each.options.some((option) => /^fsid=(?:0|root)$/.test(option)))?.directory ?? '/';
  const serves = (version: string): boolean =>
    isOn(valueOf(configuration.nfsConf, `nfsd.vers${version}`) ?? 'y');
  const hasVersion4 = serves('4') && isBelow(chosen.directory, root);
  const clients = withExportAccess(layout, defaultClients, chosen, writable);
  const attach = (settings: Settings): string => {
    const version = textSetting(settings, 'nfs.version');
    const path = version === '3' ? chosen.directory : `/${posix.relative(root, chosen.directory)}`;
    return `mountpoint -q /mnt || mount -t nfs ${shellQuote(`${networks.service}:${path}`)} /mnt -o ${nfsMountOptions(version, textSetting(settings, 'nfs.mountOptions'))}`;
  };
  const testWrite = (client: string): string =>
    `date >${directory}/.health-${client} && sync ${directory}/.health-${client}`;
  layout.addCaveat(
    chosen.at,
    `The clients write to ${chosen.directory}; nfs.version and nfs.mountOptions control how they mount it.`,
    'routine',
  );
  return {
    title: 'NFS',
    port: 2049,
    clients,
    settings: [
      {
        name: 'nfs.version',
        description: 'Version of NFS that the clients use.',
        defaults: { current: (hasVersion4 ? ['4.2', '4.1', '4.0'] : []).find(serves) ?? '3' },
        schema: oneOf('3', '4.0', '4.1', '4.2'),
      },
      mountOptionsSetting('Mount options of the clients, without the version.', 'hard'),
    ],
    validate: (settings) => {
      const version = textSetting(settings, 'nfs.version');
      if (!serves(version) || (version !== '3' && !hasVersion4))
        return [
          `nfs.version=${version} is off in nfs.conf, or ${chosen.directory} is outside the export with fsid=0`,
        ];
      return mountOptionProblems(textSetting(settings, 'nfs.mountOptions'), version);
    },
    steps: (settings) => [
      run(
        clients.map(({ name }) => name),
        'Mount the export, and wait until it grants locks',
        [
          // If nfsd starts later than the exportfs resource, it clears the export. The next monitor restores
          // it, so retry.
          `tries=0; until ${attach(settings)}; do tries=$((tries + 1)); [ $tries -lt 20 ]; sleep 5; done`,
          `flock ${directory}/.lock-$(hostname) true`,
        ],
        {
          timeoutMs: 180_000 + 1000 * numberSetting(settings, 'nfs.graceTime'),
        },
      ),
    ],
    model: (settings) => ({
      ...nfsClients('/mnt', recordsFolder, {
        version: textSetting(settings, 'nfs.version'),
        options: textSetting(settings, 'nfs.mountOptions'),
        nfs4Times: nfs4TimesOf(settings),
        intervalMs: numberSetting(settings, 'probe.intervalMs'),
        attach: () => attach(settings),
      }),
      health: clientsCanUse(testWrite),
      read: (writers) =>
        printEach(
          writers,
          ({ path }) =>
            `echo 3 >/proc/sys/vm/drop_caches; ls ${directory} >/dev/null; [ ! -e ${path} ] || cat ${path}`,
        ),
    }),
    monitors: (settings) => nfs4TimesOf(settings) && ((server) => [graceWatch(server)]),
    records: recordsIn(posix.join(chosen.directory, recordsFolder)),
  };
}

/** Gives each client an address or a name that the export allows. */
function withExportAccess(
  layout: Layout,
  clients: readonly Client[],
  chosen: Export,
  writable: readonly Export[],
): Client[] {
  const { networks } = layout;
  const allowed = writable
    .filter((each) => each.directory === chosen.directory)
    .map((each) => resolved(layout, each.clients));
  const ranges = allowed
    .map((each) => (each === '*' ? '0.0.0.0/0' : each).split('/'))
    .flatMap(([address = '', mask]) =>
      isIPv4(address) ? [{ address, prefix: prefixOfMask(mask) ?? 32 }] : [],
    );
  const names = allowed.filter((each) => /^[\w*?][\w.*?-]*$/.test(each) && /[a-z]/i.test(each));
  const taken = new Set(networks.taken);
  return clients.map((client, n) => {
    if (ranges.some(({ address, prefix }) => commonPrefix([address, client.address]) >= prefix))
      return client;
    for (const { address, prefix } of ranges) {
      const source = takeAddress(address, prefix, taken);
      if (source === undefined) continue;
      // An allowed address in the client's subnet replaces its address. Any other becomes an extra address to
      // send from.
      return commonPrefix([source, client.address]) >= networks.all[0].prefix
        ? { ...client, address: source }
        : { ...client, source };
    }
    const alias = names
      .map((name) => name.replaceAll('*', client.name).replaceAll('?', String(n + 1)))
      .find((name) => !taken.has(name));
    if (alias === undefined)
      throw new NoTwinError(
        chosen.at,
        `${chosen.directory} is exported to ${allowed.join(', ')}, which does not cover all of the twin's clients`,
        'in a copy of your files, export it to a whole subnet',
      );
    taken.add(alias);
    return { ...client, alias };
  });
}
