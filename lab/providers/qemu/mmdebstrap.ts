import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { thisHost } from '../../machines/host/programs.ts';
import type { PackageSource } from '../../machines/platforms/package-source.ts';
import { HostError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { runProgram, lastLines } from '../../util/programs/run-program.ts';
import { shellQuote as q } from '../../util/programs/shell-quote.ts';
import { namespaceRefusal, unsharePrefix } from './namespaces.ts';
import { packageArchive, withMaskedLogins } from './package-archive.ts';

/**
 * Files in the new system that hold the host's proxy settings and passwords. The caller's hooks must remove
 * them.
 */
export const hostAptFiles = [
  '/etc/apt/apt.conf.d/98lab-build',
  '/etc/apt/auth.conf.d/lab-build.conf',
] as const;

export interface Bootstrap {
  suite: string;
  source: PackageSource;
  /** A folder for temporary files. */
  work: string;
  /**
   * Options for mmdebstrap. They must include hooks that copy the result out of the tree, because the tree is
   * deleted afterwards.
   */
  options: readonly string[];
  log: string;
}

/** Installs Debian into a temporary directory tree, from the mirror that this host uses. */
export async function mmdebstrap(
  { suite, source, work, options, log }: Bootstrap,
  progress: Progress,
  signal: AbortSignal,
): Promise<void> {
  const archive = await packageArchive(source, suite, thisHost(process.env));
  const apt = join(work, 'apt');
  await mkdir(apt);
  const writeAptFile = async (name: string, lines: readonly string[], mode = 0o600): Promise<string> => {
    await writeFile(join(apt, name), lines.map((line) => `${line}\n`).join(''), { mode });
    return join(apt, name);
  };
  const args = [
    '--aptopt=APT::Install-Recommends "false"',
    // The settings are passed in files, because they may contain passwords, and every user of this host can
    // see command lines.
    `--setup-hook=mkdir -p "$1/etc/apt/auth.conf.d" && cp ${q(await writeAptFile('settings', archive.configuration))} "$1"${hostAptFiles[0]} && cp ${q(await writeAptFile('logins', archive.logins))} "$1"${hostAptFiles[1]}`,
    ...options,
    '--format=null',
    suite,
    '/dev/null',
    await writeAptFile('lab.list', archive.sources, 0o644),
  ];
  const isRoot = process.getuid?.() === 0;
  const path = `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`;
  const [program, ...words] = [...unsharePrefix(isRoot), 'mmdebstrap'];
  const result = await runProgram(program, [...words, '--mode=root', ...args], {
    // The initramfs for boxes is built once at the end, not after each package that affects it.
    env: { PATH: path, INITRD: 'No' },
    timeoutMs: 30 * 60_000,
    endWith: 'TERM',
    graceMs: 20_000,
    signal,
    onLine: (line) => {
      const phase = buildPhase(line);
      if (phase !== undefined) progress.note(phase);
    },
  });
  const output = withMaskedLogins(result.output);
  if (!result.succeeded) {
    const refusal = await namespaceRefusal({ path, root: isRoot });
    throw new HostError(
      `mmdebstrap could not build the image: it ${result.how}\n${refusal?.why ?? buildErrors(output)}`,
      refusal?.remedy ?? buildHint(output),
    );
  }
  await writeFile(log, output);
}

/** Returns the build phase that a line of mmdebstrap's output announces, if it is worth showing. */
export function buildPhase(line: string): string | undefined {
  if (/^I: running --customize-hook .*mke2fs/.test(line)) return 'writing the disk image';
  if (line.startsWith('I: running apt-get update')) return 'downloading package lists';
  return /^I: ((?:downloading|extracting|installing) .+?)\.*$/.exec(line)?.[1];
}

/** Error messages of mmdebstrap, apt and mke2fs, each with a hint. The first match is used. */
const hints: readonly [RegExp, string][] = [
  [
    /no space left on device|enough free (disk )?space|could not allocate block/i,
    'free 5 GB in TMPDIR (default: /tmp) and XDG_CACHE_HOME (default: ~/.cache), or set them to other folders',
  ],
  [
    /407 +Proxy|401 +Unauthorized|403 +Forbidden|NOSPLIT/i,
    'the mirror or the proxy refuses access: check the address and login in the apt settings of this host, or in lab.yaml under image',
  ],
  [
    /404 +Not Found|does not have a Release file/i,
    'the mirror lacks this release of Debian: set image.mirror in lab.yaml to one that has it',
  ],
  [
    /NO_PUBKEY|EXPKEYSIG|is not signed|public key is not available|Missing key|signatures? (couldn't|could not) be verified/i,
    'the signature of the archive cannot be verified: update the package debian-archive-keyring, and check image.mirror in lab.yaml',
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

export function buildHint(output: string): string {
  return (
    hints.find(([pattern]) => pattern.test(output))?.[1] ??
    'check that apt-get update works and that the cache folder has space'
  );
}
