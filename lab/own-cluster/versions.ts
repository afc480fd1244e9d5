import type { Configuration } from './cluster.ts';
import { linesOf, sourcesOf, statementsOf, valueOf, type Option, type Source } from './source.ts';
import { memoised } from '../util/memoised.ts';

/**
 * Matches a version as rpm -qa, dpkg -l, /proc/drbd, os-release and the sysinfo.txt of crm report write it.
 */
const versionPattern = (names: string): RegExp =>
  new RegExp(String.raw`^(?:ii\s+)?(?:${names})(?:-|:?\s+)(?:\d:)?(\d+(?:\.\d+)+)`, 'i');
const patterns = {
  system: /^(?:PRETTY_NAME=|Distribution: )"?([^"]+)/,
  DRBD: versionPattern('version|drbd-dkms|kmod-drbd\\w*|drbd-kmp-default'),
  'drbd-utils': versionPattern('drbd\\w*-utils'),
  Pacemaker: versionPattern('pacemaker'),
  Corosync: versionPattern('corosync'),
  heartbeat: versionPattern('heartbeat'),
  keepalived: versionPattern('keepalived'),
  'resource-agents': versionPattern('resource-agents(?:-base|-extra)?'),
  'nfs-utils': versionPattern('nfs-utils|nfs-kernel-server'),
};
export type Software = keyof typeof patterns;

/** Returns the versions on the user's servers, as far as the files show them. */
export const versionsOf = memoised(
  ({ sources, cib }: Configuration): readonly (Option & { name: Software })[] => {
    const lines = [
      ...sources.filter(({ kind }) => kind === 'versions').flatMap(linesOf),
      ...(cib?.properties ?? [])
        .filter(({ name }) => name === 'dc-version')
        .map(({ value, at }) => ({ text: `pacemaker ${value}`, at })),
    ];
    return Object.entries(patterns).flatMap(([name, pattern]) => {
      const line = lines.find(({ text }) => pattern.test(text));
      if (line === undefined) return name === 'DRBD' ? drbdInstalledBy(sourcesOf({ sources }, 'pcs')) : [];
      return { name: name as Software, value: pattern.exec(line.text)?.[1] ?? '', at: line.at };
    });
  },
);

/** Returns the version of DRBD's module, if scripts install exactly one whose package is named after it. */
function drbdInstalledBy(scripts: readonly Source[]): (Option & { name: Software })[] {
  const installing = scripts
    .flatMap((each) => statementsOf(each))
    .filter(({ text }) => /^(?:sudo )?(?:dnf|yum) (?:-\S+ )*install /.test(text));
  const modules = installing.flatMap(({ text, at }) =>
    [...text.matchAll(/ kmod-drbd(84|9)/g)].map(([, version]) => ({
      name: 'DRBD' as const,
      value: version === '9' ? '9' : '8.4',
      at,
    })),
  );
  return new Set(modules.map(({ value }) => value)).size === 1 ? modules.slice(0, 1) : [];
}

export function versionOf(configuration: Configuration, software: Software): string | undefined {
  return valueOf(versionsOf(configuration), software);
}

/**
 * Returns the installed DRBD version (8.4 or 9) if it is known, or else the versions that accept the files.
 */
export function possibleDrbdVersions(configuration: Configuration): string[] {
  const installed = versionOf(configuration, 'DRBD');
  if (installed === undefined) return configuration.drbd?.versions ?? ['8.4', '9'];
  return [installed.startsWith('9') ? '9' : '8.4'];
}

/** The systems that ship resource-agents 4.7.0 or an older release. */
const withOldAgents = /^(?:Ubuntu (?:1\d|2[0-2])\.|Debian\D*(?:\d|1[01])\b|(?:CentOS|Red Hat)\D*[67]\b)/;

/** Returns the installed version, or else the newest that the user's system ships, if lab knows that. */
function newestPossible(configuration: Configuration, software: Software): string | undefined {
  const isOld =
    software === 'resource-agents' && withOldAgents.test(versionOf(configuration, 'system') ?? '');
  return versionOf(configuration, software) ?? (isOld ? '4.7.0' : undefined);
}

/** Returns true if the files show that the user's release of a program is older than `release`. */
export function isOlderThan(configuration: Configuration, software: Software, release: string): boolean {
  const installed = newestPossible(configuration, software);
  return installed !== undefined && installed.localeCompare(release, 'en', { numeric: true }) < 0;
}
