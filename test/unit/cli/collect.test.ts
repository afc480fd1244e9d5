import { existsSync, mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { inFolder, runLab } from './run-lab.ts';

const server = {
  'etc/ha.d/ha.cf': 'node one two\nstonith_host * external/ipmi one 192.0.2.9 admin do-not-keep\n',
  'etc/ha.d/authkeys': 'auth 1\n1 sha1 do-not-keep\n',
  'etc/corosync/authkey': 'do-not-keep',
  'etc/drbd.d/my data.res': 'resource r0 { net { shared-secret "do-not-keep"; } }\n',
  'etc/tgt/conf.d/a.conf':
    '<target iqn.2020-01.com.example:a>\n  incominguser backup do-not-keep\n</target>\n',
  'var/lib/linstor.d/b.res': 'resource b { net { shared-secret "do-not-keep"; } }\n',
  'etc/keepalived/keepalived.conf': 'include /etc/keepalived/conf.d/*.conf\nauth_pass do-not-keep\n',
  'etc/keepalived/conf.d/a.conf': 'include ../../../opt/vrrp\nauth_pass do-not-keep\n',
  'opt/vrrp': 'include vrrp\nauth_pass do-not-keep\n',
  'var/lib/pacemaker/cib/cib.xml': '<nvpair id="a" name="passwd" value="do-not-keep"/>\n',
};

/** Runs lab collect with an ssh that runs this shell script instead. By default, it runs the command in an imitated server. */
async function collectIn(
  folder: string,
  words: string[],
  ssh = 'echo Welcome; cd "$SERVER" && eval "${3#cd / && }"',
) {
  const files = {
    ...Object.fromEntries(Object.entries(server).map(([path, text]) => [`server/${path}`, text])),
    'bin/ssh': `#!/bin/sh\nSERVER='${folder}/server'; echo "$@" >>'${folder}/calls'\n${ssh}\n`,
    'bin/sudo': '#!/bin/sh\nshift; exec "$@"\n',
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text, { mode: 0o755 });
  }
  symlinkSync('/data/nfs', join(folder, 'server/var/lib/nfs'));
  return await runLab(folder, ['collect', ...words], { PATH: `${folder}/bin:${process.env['PATH'] ?? ''}` });
}

describe('lab collect', () => {
  it('copies the configuration of each server, without keys and passwords', () =>
    inFolder(async (folder) => {
      const { code, stdout, stderr } = await collectIn(folder, ['admin@one', 'two', '--sudo', '--json']);
      expect(code, stderr).to.equal(0);
      const files = [
        'etc/ha.d/ha.cf',
        'var/lib/pacemaker/cib/cib.xml',
        'etc/drbd.d/my data.res',
        'etc/tgt/conf.d/a.conf',
        'var/lib/linstor.d/b.res',
        'etc/keepalived/keepalived.conf',
        'etc/keepalived/conf.d/a.conf',
        'opt/vrrp',
      ];
      const replaced = files.map((file) => ({ file, line: /\.(?:xml|res)$/.test(file) ? 1 : 2 }));
      const all = [...files, 'var/lib/nfs', 'etc/hostname', 'packages.txt'];
      expect(JSON.parse(stdout)).to.deep.equal({
        folder: join(folder, 'my-cluster'),
        servers: ['one', 'two'].map((name) => ({ server: name, files: all, replaced })),
      });
      for (const file of files)
        expect(readFileSync(join(folder, 'my-cluster/two', file), 'utf8'), file)
          .to.include('replaced-by-lab')
          .and.not.include('do-not-keep');
      expect(readFileSync(join(folder, 'my-cluster/one/var/lib/nfs'), 'utf8')).to.include('/data/nfs');
      const { sources } = await collect(join(folder, 'my-cluster/one'));
      expect(sources).to.deep.include({ file: 'var/lib/nfs', kind: 'nfs-state', text: '/data/nfs' });
      expect(sources.find(({ file }) => file === 'opt/vrrp')?.kind).to.equal('copied');
      expect(readFileSync(join(folder, 'calls'), 'utf8')).to.equal(
        '-T admin@one cd / && sudo -n sh -s\n-T two cd / && sudo -n sh -s\n',
      );
    }));

  it('lists the lines in which it replaced a secret', () =>
    inFolder(async (folder) => {
      const { stdout } = await collectIn(folder, ['one']);
      expect(stdout).to.include('  one/etc/ha.d/ha.cf:2\n').and.include('cannot recognise');
    }));

  const answering = (text: string): string => `cat >/dev/null; printf '${text}'`;
  const failures: [string, string[], string | undefined, number, RegExp][] = [
    ['an option in place of a host', ['--', '-oProxyCommand=x'], undefined, 64, /is not a host name/],
    ['a server that is named twice', ['one', 'root@one'], undefined, 64, /named twice/],
    ['a folder that exists', ['one', '--out', 'server'], undefined, 64, /server exists/],
    [
      'a login that fails',
      ['one'],
      'echo Permission denied >&2; exit 255',
      69,
      /status 255: Permission denied/,
    ],
    [
      'a file that it may not read',
      ['one'],
      answering('\\0refused etc/drbd.conf\\0\\0end \\0'),
      69,
      /denied: \/etc\/drbd.conf\nhint:.*--sudo/,
    ],
    ['an answer that breaks off', ['one'], answering('\\0file etc/hosts\\0half'), 2, /incomplete/],
    ['a path that leaves the folder', ['one'], answering('\\0file ../../x\\0y\\0end \\0'), 2, /damaged/],
  ];
  for (const [what, words, ssh, status, message] of failures)
    it(`writes nothing after ${what}`, () =>
      inFolder(async (folder) => {
        const { code, stderr } = await collectIn(folder, words, ssh);
        expect(stderr).to.match(message);
        expect(code).to.equal(status);
        expect(readdirSync(folder).filter((name) => name.startsWith('my-cluster'))).to.deep.equal([]);
        expect(existsSync(join(folder, 'calls'))).to.equal(status !== 64);
      }));
});
