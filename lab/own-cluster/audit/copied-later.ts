// Finds data that reaches the other server only after the client's write was acknowledged.
import { basename } from 'node:path/posix';
import { listed } from '../../util/text/counted.ts';
import type { Configuration, OwnCluster } from '../cluster.ts';
import { unicastServers } from '../model/keepalived.ts';
import { notData } from '../input/sightings.ts';
import { nodeLists } from '../nodes.ts';
import { copyingDaemon } from '../other-software.ts';
import { exportsOf, isBelow, managerOf, resourcesOf, writableExports } from '../resources.ts';
import { argumentsOf } from '../model/shell-command.ts';
import { followWithHelpers } from '../shell/with-helpers.ts';
import { firstLineOf, linesOf, sourcesOf, statementsOf, valueOf, type Place } from '../source.ts';
import { hasStorage } from './data/unknown-data.ts';
import { finding, seriousIf, type Rule } from './finding.ts';

interface Copier {
  program: string;
  at: Place;
  /** The local folders that it copies, if the files show them. */
  folders: string[];
  /** False if it may only make a backup on another host. */
  reachesPeer: boolean;
}

/** If the cluster has a replicated or shared disk, a copy is probably a backup. */
export const copiedLater: Rule = (configuration, _, cluster) => {
  if (
    managerOf(configuration) === undefined ||
    hasStorage(configuration) ||
    configuration.cib?.isPartial === true
  )
    return [];
  const copiers = [
    ...daemonsOf(configuration),
    ...commandsOf(configuration, cluster),
    ...configuredIn(cluster, configuration),
  ];
  const copier = copiers.find(({ reachesPeer }) => reachesPeer) ?? copiers[0];
  if (copier === undefined) return [];
  const exported = [...new Set(writableExports(configuration).map(({ directory }) => directory))];
  const isReadOnly = exported.length === 0 && exportsOf(configuration).length > 0;
  const data = listed(copier.folders.length > 0 ? copier.folders : exported) || 'the data';
  const lost = 'the writes that were not copied yet are lost';
  const isSure = copier.reachesPeer && !isReadOnly && !mountsSharedStorage(configuration);
  const condition = isReadOnly
    ? 'nothing writes there'
    : 'this is only a backup, and the servers share that storage';
  return finding('copied-later', seriousIf(isSure), copier.at, {
    message: `${copier.program} copies ${data} only after clients have written, and the cluster has no replicated or shared disk.`,
    consequence: isSure ? `At a failover, ${lost}.` : `At a failover, ${lost}, unless ${condition}.`,
    remedy:
      'Put the data on DRBD with protocol C, or on a shared disk. If clients never write there, accept this line in lab.yaml.',
  });
};

function mountsSharedStorage(configuration: Configuration): boolean {
  const entries = sourcesOf(configuration, 'fstab').flatMap((source) => statementsOf(source));
  return entries.some(({ text }) => /\s(?:nfs4?|cifs|ceph|glusterfs|gfs2|ocfs2)\s/.test(text));
}

/** Returns the copying daemons that the cluster manager starts. */
function daemonsOf(configuration: Configuration): Copier[] {
  return resourcesOf(configuration).flatMap(({ type, params, at }) => {
    const program = basename(valueOf(params, 'binfile', 'daemon') ?? type);
    const isCopier = copyingDaemon.test(program) || /^rsync[-_]/.test(program);
    return isCopier ? { program, at, folders: [], reachesPeer: true } : [];
  });
}

/** Returns the copies that the user's scripts make, or that they put into a crontab. */
function commandsOf(configuration: Configuration, cluster: OwnCluster): Copier[] {
  const { keepalived } = configuration;
  const exported = writableExports(configuration).map(({ directory }) => directory);
  const servers = serverNamesOf(cluster);
  const scripts = sourcesOf(configuration, 'verbatim').filter(({ text }) =>
    /rsync|lsyncd|unison|csync2/.test(text),
  );
  const notifyLines = (keepalived?.calls ?? [])
    .map(({ option }) => option)
    .filter(({ value }) => value.includes('rsync'));
  const texts = [
    ...scripts.map((source) => {
      const isCalled = keepalived?.scripts.some((each) => each.source === source) === true;
      return { lines: linesOf(source), at: firstLineOf(source.file), isCalled };
    }),
    ...notifyLines.map(({ value, at }) => ({ lines: [{ text: value, at }], at, isCalled: true })),
  ];
  // A script may take its paths from a file that it sources. Other scripts are in `scripts` themselves.
  const settingsAt = (path: string) =>
    sourcesOf(configuration, 'verbatim').find(
      (source) => basename(source.file) === basename(path) && !scripts.includes(source),
    );
  return texts.flatMap(({ lines, at: start, isCalled }) =>
    followWithHelpers([{ text: '', at: start }, ...lines], settingsAt).commands.flatMap(
      (command): Copier | [] => {
        const { program, runs, at, outputs, isPiped } = command;
        const isMessage =
          /^(?:echo|printf|logger)$/.test(program) &&
          !isPiped &&
          !outputs.some(({ path }) => path.includes('cron'));
        if (runs === 'never' || isMessage) return [];
        if (copyingDaemon.test(program))
          return isCalled ? { program, at, folders: [], reachesPeer: true } : [];
        const { folders, hosts } = rsyncIn([program, ...argumentsOf(command)].join(' '));
        const isExported = folders.some((folder) =>
          exported.some((each) => isBelow(folder, each) || isBelow(each, folder)),
        );
        const namesServer = hosts.some((host) => servers.includes(host.replace(/(?<=[a-z]\w*)\..*/i, '')));
        if (folders.length === 0 || hosts.length === 0 || !(isCalled || isExported)) return [];
        const mayBeBackup = !isCalled || hosts.some((host) => /backup|archive/i.test(host));
        return { program: 'rsync', at, folders, reachesPeer: namesServer || !mayBeBackup };
      },
    ),
  );
}

/** Returns the folders with data and the other hosts that a call of rsync names. */
function rsyncIn(command: string): { folders: string[]; hosts: string[] } {
  const [, rest = ''] = /(?:^|[\s/])rsync (.*)/.exec(command) ?? [];
  const words = rest.replace(/ [>|].*| -i \S+|--(?:\w+-from|\w+-file|exclude) \S+/g, '').split(' ');
  const hosts = words.flatMap(
    (word) => /^(?:rsync:\/\/)?(?:[^@\s:]+@)?([^-/:][^/:]*)(?::|(?<=\/\/.*)\/)/.exec(word)?.[1] ?? [],
  );
  const folders = words.filter((word) => word.startsWith('/') && !notData.test(word));
  return { folders: folders.map((folder) => folder.replace(/(?<=.)\/\*?$/, '')), hosts };
}

function serverNamesOf({ configurations }: OwnCluster): string[] {
  return configurations.flatMap((configuration) => [
    basename(configuration.folder),
    ...nodeLists(configuration).flatMap((nodes) =>
      nodes.flatMap(({ name, addresses }) => [name, ...addresses]),
    ),
    ...unicastServers(configuration.keepalived).map(({ value }) => value),
  ]);
}

/** Returns the copying daemons whose configuration is among the files, if clients write to an export. */
function configuredIn({ others }: OwnCluster, configuration: Configuration): Copier[] {
  if (writableExports(configuration).length === 0) return [];
  return others.flatMap(({ file }) => {
    const [program] = copyingDaemon.exec(basename(file)) ?? [];
    const isConfiguration = /\.(?:conf|lua|cfg|prf)$/.test(file);
    return program !== undefined && isConfiguration
      ? { program, at: firstLineOf(file), folders: [], reachesPeer: false }
      : [];
  });
}
