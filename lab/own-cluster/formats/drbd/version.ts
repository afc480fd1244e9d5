import type { Configuration } from '../../cluster.ts';
import { possibleDrbdVersions } from '../../versions.ts';

/** Returns the version of DRBD for which the user's files are written; undefined if they do not show it. */
export function drbdVersionOf(configuration: Configuration): string | undefined {
  const [version, other] = possibleDrbdVersions(configuration);
  if (other === undefined) return version;
  const lines = configuration.drbd?.lines ?? [];
  if (lines.some(({ text }) => text.includes('fence-peer.9.sh'))) return '9';
  return lines.some(({ text }) => text.includes('fence-peer.sh')) ? '8.4' : undefined;
}

/** Replaces the handlers of DRBD 8.4, which twins run, with those of the user's version. */
export function forDrbdVersion(configuration: Configuration, value: string): string {
  return drbdVersionOf(configuration) === '9'
    ? value.replace(/(crm-(?:un)?fence-peer)\.sh/, '$1.9.sh')
    : value;
}
