import { basename } from 'node:path/posix';
import type { Configuration, OwnCluster } from '../cluster.ts';
import { isNeverConfiguration } from '../file-names.ts';
import { allMountsOf, exportsOf, managerOf, resourcesOf } from '../resources.ts';
import { firstLineOf, type Source } from '../source.ts';
import { listed } from '../../util/text/counted.ts';
import { serviceSettingsOf } from './data/service-settings.ts';
import { memoised } from '../../util/memoised.ts';
import { finding, type AuditFinding } from './finding.ts';
import { managerFactsOf } from '../managers.ts';

interface UnusedFile {
  file: string;
  /** Files with the same reason are reported together. */
  reason: string;
}

/** A longer list is cut short in the message. The field `files` has all names. */
const maxFilesInMessage = 8;

/** Returns a note for each file or command that lab did not use, with the reason. */
export function unusedParts(cluster: OwnCluster): AuditFinding[] {
  const advice = {
    consequence: 'Anything that lab skips is neither audited nor copied to the twin.',
    remedy: 'If it matters, see docs/reference/audit.md for the files that lab reads.',
  };
  const services = cluster.configurations.flatMap(serviceSettingsOf);
  const read = new Set(services.flatMap(({ used }) => used.flatMap(({ setup }) => setup.files)));
  const files = [
    ...cluster.others.filter(({ file }) => !read.has(file)).map(otherFile),
    ...idleSources(cluster),
  ];
  return [
    ...cluster.skipped.map(({ text, at }) =>
      finding('not-read', 'note', at, { message: `${text}.`, ...advice }),
    ),
    ...[...Map.groupBy(files, ({ reason }) => reason)].map(([reason, group]) => {
      const names = [...new Set(group.map(({ file }) => file))];
      const message = `lab did not use ${listed(names, maxFilesInMessage)}: ${reason}.`;
      return finding('not-read', 'note', firstLineOf(group[0].file), { message, ...advice, files: names });
    }),
  ];
}

function otherFile({ file, content }: OwnCluster['others'][number]): UnusedFile {
  if (content !== '') return { file, reason: content };
  if (isNeverConfiguration(file)) return { file, reason: 'by its name, a note, a backup or the like' };
  return { file, reason: 'not recognised as cluster configuration' };
}

/** Returns the files of known kinds that matter to no server. */
export function idleSources({ configurations }: OwnCluster): UnusedFile[] {
  const all = configurations.flatMap((configuration) =>
    configuration.sources.map((source) => ({ file: source.file, reason: whyIdle(configuration, source) })),
  );
  const used = new Set(all.flatMap(({ file, reason }) => (reason === undefined ? file : [])));
  return all.flatMap(({ file, reason }) => (reason === undefined || used.has(file) ? [] : { file, reason }));
}

function whyIdle(configuration: Configuration, source: Source): string | undefined {
  const manager = managerFactsOf(configuration);
  if (manager === undefined) return undefined;
  switch (source.kind) {
    case 'verbatim':
      return isCalled(configuration, source) ? undefined : 'no resource, handler or script calls it';
    case 'fstab':
      return !manager.hasAgents || allMountsOf(configuration).length > 0
        ? undefined
        : 'the cluster mounts nothing';
    case 'sbd':
    case 'corosync':
      return manager.usesCorosync
        ? undefined
        : `the cluster is managed by ${manager.title}, not by Pacemaker`;
    case 'nfs.conf':
    case 'nfs-variables':
    case 'nfs-state': {
      const hasNfs = resourcesOf(configuration, 'nfs').length + exportsOf(configuration).length > 0;
      return hasNfs ? undefined : 'the cluster has no NFS server';
    }
    case 'keepalived':
      return managerOf(configuration) === 'keepalived'
        ? undefined
        : `lab tests one cluster manager, and here that is ${managerOf(configuration) ?? ''}`;
    default:
      return undefined;
  }
}

/** Matches the files that take effect through their folder, or that the twin copies in any case. */
const activeFolders = /(?:^|\/)(?:usr\/local|etc\/tgt|[^/]+\.service\.d)\//;

/** For each word in the files, up to two of the files that have it. */
const sourcesByWord = memoised(({ sources }: Configuration): ReadonlyMap<string, Source[]> => {
  const found = new Map<string, Source[]>();
  for (const source of sources.filter(({ kind }) => kind !== 'versions' && kind !== 'hosts'))
    for (const word of new Set(source.text.match(/[\w.-]+/g))) {
      const earlier = found.get(word) ?? [];
      if (earlier.length < 2) found.set(word, [...earlier, source]);
    }
  return found;
});

const filesOfKeepalived = memoised(
  ({ keepalived }: Configuration) => new Set(keepalived?.lines.map(({ at }) => at.file)),
);

function isCalled(configuration: Configuration, script: Source): boolean {
  // Of a name such as app@.service, the part before the first other character counts.
  const [name = ''] = /[\w.-]+/.exec(basename(script.file, '.service')) ?? [];
  const isNamed = [name, `${name}.service`].some((word) =>
    sourcesByWord(configuration)
      .get(word)
      ?.some((other) => other !== script),
  );
  return isNamed || filesOfKeepalived(configuration).has(script.file) || activeFolders.test(script.file);
}
