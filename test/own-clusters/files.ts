import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { ensureTools } from '../../lab/own-cluster/tools/build.ts';
import { toolsIn } from '../../lab/own-cluster/tools/sandbox.ts';
import { silent } from '../../lab/util/progress.ts';

export type Files = Record<string, string>;

/**
 * Holds the folders of `folderWith`. Unit tests use this file too, so it must not load e2e/rig.ts, which
 * changes the environment.
 */
export const workFolder = mkdtempSync(join(tmpdir(), 'lab-e2e-clusters-'));
process.on('exit', () => {
  if (process.env['LAB_TEST_KEEP'] === undefined) rmSync(workFolder, { recursive: true, force: true });
});

/** The clusters in examples/ that lab can audit. */
export const published = readdirSync(new URL('../../examples', import.meta.url)).filter(
  (name) => !/-(?:client|vagrant)$/.test(name),
);

export const example = (name: string) =>
  fileURLToPath(
    published.includes(name)
      ? new URL(`../../examples/${name}`, import.meta.url)
      : new URL(`../fixtures/clusters/${name}`, import.meta.url),
  );

export const filesOf = (name: string): Files => filesIn(example(name));

export function filesIn(folder: string): Files {
  const all = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  return Object.fromEntries(
    all
      .filter((file) => statSync(join(folder, file)).isFile())
      .map((file) => [file, readFileSync(join(folder, file), 'utf8')]),
  );
}

export function edited(files: Files, file: string, from: string | RegExp, to: string): Files {
  const text = (files[file] ?? '').replace(from, to);
  expect(text, `${file} changes`).to.not.equal(files[file]);
  return { ...files, [file]: text };
}

export const heartbeatWithTgt = (): Files => ({
  ...edited(filesOf('heartbeat-nfs'), 'haresources', /Filesystem.*server/, 'tgt'),
  'etc/tgt/conf.d/home.conf':
    '<target iqn.2020-01.com.example:home>\n  backing-store /dev/drbd1\n  incominguser backup do-not-keep\n</target>\n',
});

export const waitingForLease = (): Files =>
  edited(
    filesOf('pacemaker-iscsi'),
    'crm.txt',
    /primitive close[^]*group.*/,
    [
      'primitive files Filesystem params device=/dev/drbd0 directory=/srv/a fstype=ext4 op stop timeout=20s',
      'primitive share exportfs params directory=/srv/a options=rw,no_root_squash clientspec="*" fsid=1 wait_for_leasetime_on_stop=true',
      'primitive address IPaddr2 params ip=192.0.2.100',
      'primitive nfs systemd:nfs-server',
      'clone nfs-everywhere nfs',
      'group service files share address',
      'order server-first Mandatory: nfs-everywhere service',
    ].join('\n'),
  );

/** The PostgreSQL cluster without LVM. */
export const onDevice = (path: string): Files =>
  edited(
    edited(filesOf('pacemaker-postgres'), 'crm.txt', /primitive volumes.*| volumes(?= files)/g, ''),
    'crm.txt',
    '/dev/shop/orders',
    path,
  );

/** As LINBIT's guide and Pacemaker 3.0.2 write it, with leftovers of older releases. */
export const inNewerSpelling = (): Files => {
  const files = edited(
    onDevice('/dev/drbd/by-res/orders/0'),
    'corosync.conf',
    'transport: knet',
    '$&\n  rrp_mode: passive',
  );
  return {
    ...edited(files, 'crm.txt', /$/, 'property fencing-timeout=90s\n'),
    'orders.res': `resource orders {
  volume 0 { device minor 4; disk /dev/vdc; meta-disk internal; disk { al-extents 1237; } }
  options { auto-promote no; quorum off; on-no-quorum io-error; }
  syncer { rate 40M; verify-alg crc32c; }
  net { fencing resource-and-stonith; timeout 60; }
  handlers { fence-peer "/usr/lib/drbd/crm-fence-peer.9.sh"; unfence-peer "/usr/lib/drbd/crm-unfence-peer.9.sh"; }
  on DB_1.example.com { node-id 0; }
  on DB_2.example.com { node-id 1; }
  connection {
    host DB_1.example.com address 172.16.9.1:7789;
    host DB_2.example.com address 172.16.9.2:7789;
    net { timeout 50; }
  }
}
`,
  };
};

export const below = (folder: string, files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([file, text]) => [`${folder}/${file}`, text]));

export function folderWith(files: Record<string, string | Buffer>): string {
  const folder = mkdtempSync(join(workFolder, 'cluster-'));
  for (const [file, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), content);
  }
  return folder;
}

const signal = new AbortController().signal;
export const sandbox = () => ensureTools(silent, signal);
export const tools = async () => toolsIn(await sandbox(), signal);

/** Clusters in which the audit finds no problem. */
export const sound = {
  heartbeat: filesOf('heartbeat-mariadb'),
  pacemaker: edited(filesOf('pacemaker-postgres'), 'crm.txt', 'pgport=5433', '$& op monitor interval=20'),
};

/** The sound Pacemaker cluster whose twin runs quickest. */
export const smallCluster: Files = {
  ...Object.fromEntries(
    Object.entries(
      edited(
        filesOf('sbd'),
        'crm.txt',
        /primitive poison.*/,
        'primitive off stonith:fence_apc params ip=203.0.113.9 pcmk_host_list="app1 app2"',
      ),
    ).filter(([file]) => !file.includes('sbd')),
  ),
  'lab.yaml': 'settings: { drbd.size: 32 }\n',
};
