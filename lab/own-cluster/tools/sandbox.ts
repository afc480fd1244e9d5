import { existsSync } from 'node:fs';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Image } from '../../providers/qemu/image.ts';
import { cachedBuild } from '../../util/cached-build.ts';
import { HostError } from '../../util/errors.ts';
import { guestProgram } from '../../util/guest-program.ts';
import type { Progress } from '../../util/progress.ts';
import { diesWithParent, lastLines, runProgram } from '../../util/run-program.ts';

/** Gives a request to one of the programs in this folder, and returns its answer. Both are JSON. */
export type Tools = (program: 'read-drbd.py' | 'read-cib.py', request: unknown) => Promise<unknown>;

const text = (name: string): string => guestProgram(new URL(name, import.meta.url));
const env = (): Record<string, string> => ({ PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` });

/** Returns the tools of an image, which is unpacked into its own folder the first time. */
export async function toolsOf(image: Image, progress: Progress, signal: AbortSignal): Promise<Tools> {
  const root = join(image.directory, 'tools');
  await cachedBuild(
    {
      folder: image.directory,
      id: 'tools',
      target: 'tools',
      verb: 'building',
      what: 'the tools of the image',
      title: 'unpack drbdadm, crmsh and pcs',
      waitMs: 600_000,
      find: () => Promise.resolve(existsSync(join(root, 'usr/sbin/crm_verify')) ? root : undefined),
      build: ({ out }) => unpack(image.disk, out, signal),
    },
    progress,
    signal,
  );
  return async (program, request) => {
    const command = ['python3', '-c', text('common.py') + text(program)];
    return JSON.parse(await inSandbox(root, command, JSON.stringify(request), signal)) as unknown;
  };
}

/** Runs a command in an unpacked image, and returns its output. */
export async function inSandbox(
  root: string,
  command: string[],
  input: string,
  signal: AbortSignal,
): Promise<string> {
  const [file = '', ...args] = [
    ...diesWithParent('KILL'),
    'unshare',
    ...(process.getuid?.() === 0 ? [] : ['--map-root-user']),
    ...['--mount', '--net', '--ipc', '--uts', '--pid', '--kill-child'],
    ...['sh', '-c', text('sandbox.sh'), 'sandbox', root, ...command],
  ];
  // unshare ignores SIGTERM while it waits.
  const end = await runProgram(file, args, { env: env(), input, timeoutMs: 300_000, graceMs: 100, signal });
  if (!end.succeeded)
    throw new HostError(
      `the sandbox that reads configuration files ${end.how}:\n${lastLines(end.stderr, 8)}`,
      'it needs Linux namespaces, which lab doctor checks',
    );
  return end.stdout;
}

/** debugfs needs no root, and leaves out set-user-ID bits and devices. */
async function unpack(disk: string, out: string, signal: AbortSignal): Promise<void> {
  const args = ['-R', 'rdump /usr /etc .', disk];
  const end = await runProgram('debugfs', args, {
    cwd: out,
    env: env(),
    timeoutMs: 600_000,
    endWith: 'TERM',
    signal,
  });
  // It ends with status 0 after most errors.
  const errors = end.stderr
    .split('\n')
    .filter((line) => line.includes(' while ') && !line.includes('ownership'));
  if (!end.succeeded || errors.length > 0)
    throw new HostError(
      `cannot unpack ${disk}: ${errors[0] ?? end.how}`,
      'it needs 1.2 GB of free disk space',
    );
  // crmsh gives its log to hacluster, and the sandbox of an ordinary user has only one user.
  await writeFile(join(out, 'etc/passwd'), 'root:x:0:0::/tmp:/bin/sh\nhacluster:x:0:0::/tmp:/bin/sh\n');
  await writeFile(join(out, 'etc/group'), 'root:x:0:\nhaclient:x:0:\n');
  for (const name of ['dev', 'run', 'tmp', 'var']) await mkdir(join(out, name));
  for (const name of ['bin', 'sbin', 'lib', 'lib64']) await symlink(`usr/${name}`, join(out, name));
}
