import { lastLines } from '../../util/run-program.ts';

/** Error messages of mmdebstrap, apt and mke2fs, each with a hint. The first match is used. */
const hints: readonly [RegExp, string][] = [
  [
    /no space left on device|not enough free (disk )?space|could not allocate block/i,
    'free 5 GB where TMPDIR (default: /tmp) and XDG_CACHE_HOME (default: ~/.cache) are, or set them to other folders',
  ],
  [
    /407 +Proxy|401 +Unauthorized|403 +Forbidden|NOSPLIT/i,
    'the mirror or the proxy refuses access: check address and login in the apt settings of this host, or in lab.yaml under image',
  ],
  [
    /404 +Not Found|does not have a Release file/i,
    'the mirror lacks this release of Debian: set image.mirror in lab.yaml to one that has it',
  ],
  [
    /NO_PUBKEY|EXPKEYSIG|is not signed|public key is not available|Missing key|signatures? (couldn't|could not) be verified/i,
    'the signature of the archive is unknown: update the package debian-archive-keyring, and check image.mirror in lab.yaml',
  ],
  [
    /could not resolve|could not connect|unable to connect|connection (failed|refused|timed out)|network is unreachable|failed to fetch/i,
    'the archive cannot be reached: check the network, or set image.mirror and image.proxy in lab.yaml',
  ],
];

/** Returns the last lines of the build output, without progress messages. */
export function buildErrors(output: string): string {
  const lines = output.trim().split('\n');
  return lastLines(lines.filter((line) => !/^(I|Get:\d+|Ign:\d+|Hit:\d+):? /.test(line)).join('\n'), 10);
}

/** Returns what to do when the image could not be built. */
export function buildHint(output: string): string {
  return (
    hints.find(([pattern]) => pattern.test(output))?.[1] ??
    'check that apt-get update works and that the cache folder has space'
  );
}
