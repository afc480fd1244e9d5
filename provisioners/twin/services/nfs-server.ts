import { exportsOf, resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { nameOf, optionOf } from '../../../lab/own-cluster/source.ts';
import { differsBetweenFiles } from '../../../lab/results/implied-settings.ts';
import type { Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { shellQuote } from '../../../lab/util/shell-quote.ts';
import { file, run } from '../../parts/guest/steps.ts';
import type { Layout } from '../layout.ts';
import { tunedText } from '../tuned-files.ts';
import { recordsFolder, type Preparation } from './service.ts';

export function prepareNfs(
  { configuration, servers, nodes, system, addCaveat }: Layout,
  settings: Settings,
): Preparation {
  const [first] = resourcesOf(configuration, 'nfs', 'export');
  if (first === undefined) return { steps: [], fill: [] };
  const isManaged = resourcesOf(configuration, 'nfs').length > 0;
  if (!isManaged) addCaveat(first.at, 'No resource starts the NFS server, so all servers start it at boot.');
  const stateFolders = configuration.sources
    .filter(({ kind }) => kind === 'nfs-state')
    .map(({ text }) => shellQuote(text));
  const exported = [...new Set(exportsOf(configuration).map(({ directory }) => shellQuote(directory)))];
  const folders = [
    ...exported,
    ...['nfsdcld.storagedir', 'statd.state-directory-path']
      .flatMap((name) => optionOf(configuration.nfsConf, name) ?? [])
      .map(({ value }) => shellQuote(value)),
  ].map((folder) => `mkdir -p ${folder}`);
  const times = ['lease', 'grace']
    .filter((name) => !differsBetweenFiles(settings, `nfs.${name}Time`))
    .map((name) => `${name}-time=${numberSetting(settings, `nfs.${name}Time`)}\n`);
  const pathOf = (kind: string, name: string): string =>
    name === kind ? `/etc/${kind}` : `/etc/${kind}.d/${name}`;
  return {
    steps: [
      ...servers.flatMap((server) =>
        server.configuration.sources
          .filter(({ kind }) => kind === 'exports' || kind === 'nfs.conf')
          .map((source) =>
            file(
              [server.node],
              pathOf(source.kind, nameOf(source).toLowerCase()),
              `${tunedText(source, server.configuration, settings).trimEnd()}\n`,
            ),
          ),
      ),
      ...servers.flatMap(({ node, configuration: { sources } }) =>
        sources
          .filter(({ kind }) => kind === 'nfs-variables')
          .flatMap(({ text }) => [
            run([node], 'Make the folder of the variables of NFS', ['mkdir -p /etc/sysconfig']),
            file([node], '/etc/sysconfig/nfs', `${text.trimEnd()}\n`),
          ]),
      ),
      file(nodes, '/etc/nfs.conf.d/zz-lab.conf', `[nfsd]\n${times.join('')}`, {
        why: 'Debian ignores nfsd_args of the agent.',
      }),
      run(nodes, 'Prepare NFS', [
        ...folders,
        // fsidd would keep a file of /var/lib/nfs open.
        ...(system.release === 12 ? [] : ['systemctl disable fsidd.service']),
        ...stateFolders.map((folder) => `mv /var/lib/nfs /var/lib/nfs.new; ln -s ${folder} /var/lib/nfs`),
        `systemctl enable --no-reload --now rpcbind.socket${isManaged ? '' : ' nfs-server.service'}`,
      ]),
    ],
    fill: [
      ...folders,
      ...exported.map((folder) => `mkdir -p -m 777 ${folder}/${recordsFolder}`),
      ...stateFolders.map((folder) => `mkdir -p ${folder}; cp -a /var/lib/nfs.new/. ${folder}`),
    ],
  };
}
