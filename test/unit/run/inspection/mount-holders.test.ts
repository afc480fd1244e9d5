import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { execa } from 'execa';

const program = fileURLToPath(new URL('../../../../lab/run/inspection/mount-holders.pl', import.meta.url));

const mounts = '1 0 254:0 / / rw - ext4 /dev/vda rw\n2 1 147:0 / /srv/nfs rw shared:5 - ext4 /dev/drbd0 rw\n';

/** @param files the content of /proc and /sys. A text that begins with `->` is the target of a link. */
async function holdersWith(files: Record<string, string>): Promise<string[]> {
  const root = mkdtempSync(join(tmpdir(), 'holders-'));
  try {
    for (const [path, text] of Object.entries({ '/proc/self/mountinfo': mounts, ...files })) {
      mkdirSync(dirname(root + path), { recursive: true });
      if (text.startsWith('->')) symlinkSync(text.slice(2), root + path);
      else writeFileSync(root + path, text);
    }
    return (await execa('perl', [program, `${root}/proc`, `${root}/sys`], { lines: true })).stdout;
  } finally {
    rmSync(root, { recursive: true });
  }
}

const nfsd = "the kernel's NFS server";
const cases: [title: string, files: Record<string, string>, holder: string | undefined][] = [
  ['a working folder', { '/proc/7/comm': 'bash\n', '/proc/7/cwd': '->/srv/nfs' }, 'the process bash'],
  ['an open file', { '/proc/7/comm': 'tar\n', '/proc/7/fd/3': '->/srv/nfs/a' }, 'the process tar'],
  [
    'a file in a folder with a longer name',
    { '/proc/7/comm': 'tar\n', '/proc/7/fd/3': '->/srv/nfs2/a' },
    undefined,
  ],
  ['an export', { '/proc/net/rpc/nfsd.export/content': '#path\n/srv/nfs/share\t*(rw)\n' }, nfsd],
  [
    'the open file of an NFS client',
    { '/proc/fs/nfsd/clients/3/states': '- 0x1: { type: open, superblock: "93:00:13" }\n' },
    nfsd,
  ],
  [
    'the open file of an NFS client on another disk',
    { '/proc/fs/nfsd/clients/3/states': '- 0x1: { type: open, superblock: "93:01:13" }\n' },
    undefined,
  ],
  [
    'a lock of NFSv3',
    { '/proc/locks': '1: POSIX ADVISORY WRITE 9 93:00:13 0 EOF\n' },
    'a file lock in the kernel',
  ],
  ['a loop device', { '/sys/block/loop3/loop/backing_file': '/srv/nfs/image\n' }, 'the loop device loop3'],
  ['a swap file', { '/proc/swaps': 'Filename Type\n/srv/nfs/swap file\n' }, 'the swap space'],
  [
    'a mount below it',
    { '/proc/self/mountinfo': `${mounts}3 2 0:9 / /srv/nfs/tmp rw - tmpfs tmpfs rw\n` },
    'the mount /srv/nfs/tmp',
  ],
];

describe('the holders of a mount', () => {
  for (const [title, files, holder] of cases)
    it(`${holder === undefined ? 'do not include' : 'include'} ${title}`, async () => {
      expect(await holdersWith(files)).to.deep.equal(holder === undefined ? [] : [`/srv/nfs ${holder}`]);
    });
});
