import type { Configuration } from '../../cluster.ts';
import { versionOf } from '../../versions.ts';

/** The release of keepalived on a server; undefined if the files do not show it. */
export type Release = string | undefined;

/** What the files show about the software of a server. */
export interface Installed {
  release?: Release;
  /** Such as `Debian GNU/Linux 12 (bookworm)`. */
  system?: string | undefined;
}

export function installedIn(configuration: Configuration): Installed {
  return { release: versionOf(configuration, 'keepalived'), system: versionOf(configuration, 'system') };
}

const compare = (one: string, other: string): number => one.localeCompare(other, 'en', { numeric: true });

export const isKnownBefore = (release: Release, other: string): boolean =>
  release !== undefined && compare(release, other) < 0;

export const isKnownFrom = (release: Release, other: string): boolean =>
  release !== undefined && compare(release, other) >= 0;

/** Release 1 passes the commands of checks and notify scripts to a shell. */
export const usesShell = (release: Release): boolean => isKnownBefore(release, '2');
