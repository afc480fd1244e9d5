import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { PackageSource } from '../../machines/platforms/package-source.ts';
import { mmdebstrap } from '../../providers/qemu/mmdebstrap.ts';
import { cacheDirectory, makePrivateFolder } from '../../providers/qemu/paths.ts';
import { cachedBuild } from '../../util/files/cached-build.ts';
import type { Progress } from '../../util/progress.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { shortHash } from '../../util/ids/short-hash.ts';

const suite = 'bookworm';

/** The packages are only unpacked. Installing them would take three times as long. */
const options = [
  '--variant=extract',
  '--include=pacemaker,pacemaker-cli-utils,corosync,crmsh,pcs,python3-packaging,drbd-utils,resource-agents,keepalived',
  '--include=bash,dash,coreutils,util-linux,grep,sed,mawk,findutils,hostname,debianutils,libc-bin',
  // Import the modules now to cache their bytecode, which Python cannot do later in the read-only sandbox.
  '--extract-hook=chroot "$1" env -i HOME=/tmp USER=root PATH=/usr/bin /usr/bin/python3 -c "import crmsh.main, crmsh.ui_root, pcs.app, concurrent.futures.thread"',
];
/**
 * The arguments of tar that select the files to keep. etc/apt is excluded because it contains this host's
 * credentials.
 */
const tarSelection =
  '--exclude=etc/apt --exclude=usr/share/doc --exclude=usr/share/man --exclude=usr/share/locale bin sbin lib lib64 usr etc';

/**
 * Returns the folder with drbdadm, Corosync, keepalived and the tools of Pacemaker. It is built the first
 * time.
 */
export async function ensureTools(
  progress: Progress,
  signal: AbortSignal,
  source: PackageSource = {},
): Promise<string> {
  const folder = join(cacheDirectory(), 'tools');
  const id = shortHash(JSON.stringify([suite, options, tarSelection]), 16);
  const root = join(folder, id);
  await makePrivateFolder(folder);
  return await cachedBuild(
    {
      folder,
      id,
      target: id,
      activity: 'building',
      what: 'the tools of the audit',
      title: 'fetch drbdadm, Corosync, keepalived and the tools of Pacemaker',
      waitMs: 600_000,
      find: () => Promise.resolve(existsSync(join(root, 'usr/sbin/crm_verify')) ? root : undefined),
      build: async ({ work, out }, inner) => {
        const copy = `--extract-hook=tar -c -C "$1" ${tarSelection} | tar -x --no-same-owner --no-same-permissions -C ${shellQuote(out)}`;
        await mmdebstrap(
          { suite, source, work, options: [...options, copy], log: join(out, 'build.log') },
          inner,
          signal,
        );
        // crmsh makes hacluster the owner of its log. An unprivileged sandbox has only one user id, so
        // hacluster gets id 0 too.
        await writeFile(join(out, 'etc/passwd'), 'root:x:0:0::/tmp:/bin/sh\nhacluster:x:0:0::/tmp:/bin/sh\n');
        await writeFile(join(out, 'etc/group'), 'root:x:0:\nhaclient:x:0:\n');
        await writeFile(join(out, 'usr/bin/awk'), '#!/bin/sh\nexec mawk "$@"\n', { mode: 0o755 });
        for (const name of ['dev', 'run', 'tmp', 'var']) await mkdir(join(out, name));
      },
    },
    progress,
    signal,
  );
}
