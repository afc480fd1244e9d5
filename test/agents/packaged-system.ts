// The packages of a release of Debian that Pacemaker and its resource agents need, unpacked in lab's cache.
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { thisHost } from '../../lab/machines/host/programs.ts';
import type { PackageSource } from '../../lab/machines/platforms/package-source.ts';
import { mmdebstrap } from '../../lab/providers/qemu/mmdebstrap.ts';
import { packageArchive } from '../../lab/providers/qemu/package-archive.ts';
import { cacheDirectory, makePrivateFolder } from '../../lab/providers/qemu/paths.ts';
import { cachedBuild } from '../../lab/util/files/cached-build.ts';
import { shortHash } from '../../lab/util/ids/short-hash.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { silent } from '../../lab/util/progress.ts';

export type Suite = 'bookworm' | 'trixie' | 'sid';

const options = [
  '--variant=extract',
  '--include=resource-agents,drbd-utils,pacemaker,pacemaker-cli-utils,corosync,iptables,nftables,iproute2',
  '--include=bash,dash,coreutils,util-linux,grep,sed,mawk,hostname,debianutils,libc-bin,netbase,procps',
];
/** etc/apt has this host's credentials. */
const tarSelection =
  '--exclude=etc/apt --exclude=usr/share/doc --exclude=usr/share/man --exclude=usr/share/locale bin sbin lib lib64 usr etc';
/** The links that the packages would make if they were installed. */
const alternatives =
  'ln -sf mawk usr/bin/awk; ln -sf which.debianutils usr/bin/which; ln -sf iptables-nft usr/sbin/iptables';

/** Returns the root folder of the system. It is built the first time; sid, which changes, once a day. */
export async function packagedSystem(suite: Suite): Promise<string> {
  const folder = join(cacheDirectory(), 'tools');
  const day = suite === 'sid' ? new Date().toDateString() : '';
  const id = shortHash(JSON.stringify([suite, day, options, tarSelection, alternatives]), 16);
  const target = `agents-${suite}`;
  const root = join(folder, target);
  const signal = AbortSignal.timeout(900_000);
  await makePrivateFolder(folder);
  return await cachedBuild(
    {
      folder,
      id,
      target,
      activity: 'building',
      what: `the agents of ${suite}`,
      title: `fetch the agents of ${suite}`,
      waitMs: 900_000,
      find: () => Promise.resolve(existsSync(join(root, id)) ? root : undefined),
      build: async ({ work, out }) => {
        const copy = `--extract-hook=cd "$1"; ${alternatives}; tar -c ${tarSelection} | tar -x -C ${shellQuote(out)}`;
        const source = suite === 'sid' ? await mainArchive() : {};
        const log = join(out, 'build.log');
        await mmdebstrap({ suite, source, work, options: [...options, copy], log }, silent, signal);
        await writeFile(join(out, id), '');
      },
    },
    silent,
    signal,
  );
}

/** sid has no archives for updates, so it gets only this host's main archive. */
async function mainArchive(): Promise<PackageSource> {
  const { sources } = await packageArchive({}, 'sid', thisHost(process.env));
  return { mirror: /https?:\S+/.exec(sources[0] ?? '')?.[0] };
}
