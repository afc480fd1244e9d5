import {
  chmodSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { writeFiles } from '../../../lab/util/files/files.ts';
import { filesIn } from '../../own-clusters/files.ts';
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
  'etc/hosts': '192.0.2.11 one\n',
  'etc/lvm/lvm.conf': 'activation { volume_list = [] }\n',
  'var/lib/pacemaker/cib/cib.xml': '<nvpair id="a" name="passwd" value="do-not-keep"/>\n',
};

const skipOptions = 'shift; while [ "$1" = -o ]; do OPTIONS="$OPTIONS -o $2"; shift 2; done; set -- -T "$@"';

/**
 * Runs lab collect with an ssh that runs this shell script instead. By default, it runs the command in an
 * imitated server.
 */
async function collectIn(
  folder: string,
  words: string[],
  ssh = 'echo Welcome; cd "$SERVER" && eval "${3#cd / && }"',
) {
  const files = {
    ...Object.fromEntries(Object.entries(server).map(([path, text]) => [`server/${path}`, text])),
    // The script gets `-T` as $1, the host as $2, and the command as $3. $OPTIONS has the other options.
    'bin/ssh': `#!/bin/sh\n${skipOptions}\nSERVER='${folder}/server'; echo "$@" >>'${folder}/calls'\n${ssh}\n`,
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
      const all = [
        ...files.slice(0, 4),
        ...['etc/hosts', 'var/lib/linstor.d/b.res', 'etc/lvm/lvm.conf'],
        ...files.slice(5),
        ...['var/lib/nfs', 'etc/hostname', 'packages.txt'],
      ];
      expect(JSON.parse(stdout)).to.deep.equal({
        folder: join(folder, 'my-cluster'),
        servers: ['one', 'two'].map((name) => ({ server: name, files: all, replaced })),
        differentSecrets: [],
        uncomparedSecrets: [],
      });
      for (const file of files)
        expect(readFileSync(join(folder, 'my-cluster/two', file), 'utf8'), file)
          .to.include('replaced-by-lab')
          .and.not.include('do-not-keep');
      expect(readFileSync(join(folder, 'my-cluster/one/var/lib/nfs'), 'utf8')).to.include('/data/nfs');
      const { sources } = await collect(join(folder, 'my-cluster/one'));
      expect(sources).to.deep.include({ file: 'var/lib/nfs', kind: 'nfs-state', text: '/data/nfs' });
      expect(sources.find(({ file }) => file === 'opt/vrrp')?.kind).to.equal('verbatim');
      expect(readFileSync(join(folder, 'calls'), 'utf8')).to.equal(
        '-T admin@one cd / && sudo -n sh -s\n-T two cd / && sudo -n sh -s\n',
      );
    }));

  it('lists the running programs, from which the audit learns of a database', () =>
    inFolder(async (folder) => {
      const programs = { 1: 'systemd', 2: 'kworker/0:1', 30: 'postgres', 31: 'postgres' };
      const files = Object.entries(programs).map(([id, name]) => [`proc/${id}/comm`, `${name}\n`] as const);
      await writeFiles(join(folder, 'server'), new Map(files));
      await collectIn(folder, ['one']);
      expect(readFileSync(join(folder, 'my-cluster/one/processes.txt'), 'utf8')).to.equal(
        'postgres\nsystemd\n',
      );
      const { sightings } = await collect(join(folder, 'my-cluster'));
      const stores = sightings.filter(({ role }) => role === 'store');
      expect(stores.map(({ name, at }) => `${name} ${at.file}`)).to.deep.equal([
        'PostgreSQL one/processes.txt',
      ]);
    }));

  it('copies only the lines that the audit reads from the files of services in use', () =>
    inFolder(async (folder) => {
      const wants = 'etc/systemd/system/multi-user.target.wants';
      await put(join(folder, 'server'), {
        'etc/ha.d/haresources': 'one mysql\n',
        'proc/7/comm': 'postgres\n',
        'etc/mysql/my.cnf': '[mysqld]\nwsrep_sst_auth=a:hush\n!includedir /etc/mysql/conf.d/\n',
        'etc/mysql/conf.d/a.cnf': '[mysqld]\n# hush\nsync_binlog=0 # hush\n',
        'etc/postgresql/15/main/postgresql.conf': "archive_command = 'put hush'\ninclude 'more'\n",
        'etc/postgresql/15/main/more': 'fsync = off\n',
        'etc/samba/smb.conf': '[global]\n',
        [`${wants}/README`]: '',
      });
      for (const unit of ['mariadb', 'cron'])
        symlinkSync('/lib/a', join(folder, `server/${wants}/${unit}.service`));
      const { code, stderr } = await collectIn(folder, ['one']);
      expect(code, stderr).to.equal(0);
      const copied = Object.entries(filesIn(join(folder, 'my-cluster/one')));
      expect(Object.fromEntries(copied.filter(([file]) => /sql|samba|systemd/.test(file)))).to.deep.equal({
        'etc/mysql/my.cnf': '[mysqld]\n\n!includedir /etc/mysql/conf.d/\n',
        'etc/mysql/conf.d/a.cnf': '[mysqld]\n\nsync_binlog=0\n',
        'etc/postgresql/15/main/postgresql.conf': "\ninclude 'more'\n",
        'etc/postgresql/15/main/more': 'fsync = off\n',
        [`${wants}/mariadb.service`]: '',
      });
    }));

  it('lists the lines in which it replaced a secret', () =>
    inFolder(async (folder) => {
      const { stdout } = await collectIn(folder, ['one']);
      expect(stdout).to.include('  one/etc/ha.d/ha.cf:2\n').and.include('cannot recognise');
    }));

  it('warns that secrets may be left, also if it replaced none', () =>
    inFolder(async (folder) => {
      const { stdout } = await collectIn(folder, ['one'], answering('\\0file etc/hosts\\0\\0end \\0'));
      expect(stdout)
        .to.include('may still contain secrets')
        .and.not.match(/no secret|were replaced/);
    }));

  const put = (folder: string, files: Record<string, string>) =>
    writeFiles(folder, new Map(Object.entries(files)));
  const inOwnFolder = 'cd "$SERVER/../$2" &&';

  const vrrp = (id: number, secret: string, name = `V${id}`): string =>
    `vrrp_instance ${name} {\n authentication {\n auth_pass ${secret}\n }\n virtual_router_id ${id}\n}\n`;
  const hmac = (key: string): string =>
    `vrrp_instance V {\n auth_hmac {\n key 1 ${key}\n active_key 1\n }\n virtual_router_id 1\n}\n`;
  const drbd = (section: string, secret: string): string =>
    `${section} { net { shared-secret ${secret}; } }\n`;
  const [conf, res] = ['etc/keepalived/keepalived.conf', 'etc/drbd.d/a.res'];
  const secrets: [string, string, string, string, boolean][] = [
    ['different passwords', conf, vrrp(1, 'hush-a'), vrrp(1, 'hush-b', 'other'), true],
    [
      'swapped passwords',
      conf,
      vrrp(1, 'hush-a') + vrrp(2, 'hush-b'),
      vrrp(1, 'hush-b') + vrrp(2, 'hush-a'),
      true,
    ],
    [
      'reordered instances',
      conf,
      vrrp(1, 'hush-a') + vrrp(2, 'hush-b'),
      vrrp(2, 'hush-b') + vrrp(1, 'hush-a'),
      false,
    ],
    ['a different ninth character', conf, vrrp(1, 'hush-678a'), vrrp(1, '"hush-678b" ! new'), false],
    ['different passwords that begin with $', conf, vrrp(1, '$hush-a'), vrrp(1, '$hush-b'), true],
    ['different parameters', conf, `$A=hush-a\n${vrrp(1, '$A')}`, `$A=hush-b\n${vrrp(1, '$A')}`, true],
    ['a parameter with the same password', conf, vrrp(1, 'hush'), `$A=hush\n${vrrp(1, '${A}')}`, false],
    ['different keys of auth_hmac', conf, hmac('hush-678a'), hmac('hush-678b'), true],
    ['one key as text and in hexadecimal', conf, hmac('hex:687573682D'), hmac('hush-'), false],
    ['keys in different files', conf, hmac('file:/a'), hmac('file:/b'), false],
    ['a file with a syntax error', conf, '}', vrrp(1, 'hush-a'), false],
    [
      'different shared secrets',
      res,
      drbd('resource a', '"hush-678#a"'),
      drbd('resource "a"', '"hush-678#b"'),
      true,
    ],
    [
      'a different inherited secret',
      res,
      `${drbd('common', 'hush-a')}resource a {}`,
      drbd('resource a', 'hush-b'),
      true,
    ],
    [
      'an overridden secret',
      res,
      drbd('common', 'hush-a') + drbd('resource a', 'hush-b'),
      drbd('common', 'hush-c') + drbd('resource a', '"hush-b"'),
      false,
    ],
    ['a secret in a comment', res, drbd('# resource a', 'hush-a'), drbd('resource a', 'hush-b'), false],
  ];
  for (const [what, file, one, two, differs] of secrets)
    it(`${differs ? 'warns' : 'does not warn'} about ${what}`, () =>
      inFolder(async (folder) => {
        await put(folder, { [`one/${file}`]: one, [`two/${file}`]: two });
        const { code, stdout, stderr } = await collectIn(folder, ['one', 'two'], `${inOwnFolder} sh -s`);
        expect(code, stderr).to.equal(0);
        expect(new RegExp(`differs.*one/${file}.*two/${file}`).test(stdout), stdout).to.equal(differs);
        expect(stdout + stderr + readFileSync(join(folder, 'my-cluster/two', file), 'utf8')).not.to.include(
          'hush',
        );
      }));

  for (const [what, file, one, two] of [
    ['no shared-secret', res, drbd('resource a', 'hush'), 'resource a {}'],
    ['no such resource', res, drbd('resource a', 'hush'), ''],
    ['no auth_pass', conf, vrrp(1, 'hush'), 'vrrp_instance V1 {\n virtual_router_id 1\n}\n'],
    ['a syntax error', conf, vrrp(1, 'hush'), '}'],
  ] as const)
    it(`says that it could not compare a secret if one server has ${what}`, () =>
      inFolder(async (folder) => {
        await put(folder, { [`one/${file}`]: one, [`two/${file}`]: two });
        const { code, stdout } = await collectIn(folder, ['one', 'two'], `${inOwnFolder} sh -s`);
        expect(stdout)
          .to.include(`in one/${file}, but not on two`)
          .and.not.match(/hush|differs/);
        expect(code).to.equal(0);
      }));

  it('lists a secret that differs on two servers and is missing on a third', () =>
    inFolder(async (folder) => {
      await put(folder, {
        [`a/${conf}`]: vrrp(1, 'hush-a'),
        [`b/${conf}`]: vrrp(1, 'hush-b'),
        [`c/${conf}`]: '',
      });
      const { stdout } = await collectIn(folder, ['a', 'b', 'c', '--json'], `${inOwnFolder} sh -s`);
      const secret = { name: 'auth_pass of virtual router 1', files: [`a/${conf}`, `b/${conf}`] };
      expect(JSON.parse(stdout)).to.deep.include({
        differentSecrets: [secret],
        uncomparedSecrets: [{ ...secret, notFoundOn: ['c'] }],
      });
    }));

  it('overrides the settings for an interactive login', () =>
    inFolder(async (folder) => {
      const { stderr } = await collectIn(folder, ['one'], 'echo "$OPTIONS" >&2; exit 255');
      expect(stderr).to.include('-o RemoteCommand=none').and.include('-o StdinNull=no');
    }));

  it('copies the files of drbd-reactor, and the scripts that keepalived needs', () =>
    inFolder(async (folder) => {
      const wanted = {
        [conf]:
          'include more.conf\nnotify "/usr/bin/env /opt/ha/notify /opt/ha/key"\n# script /opt/ha/old.sh\n',
        'etc/keepalived/more.conf': 'vrrp_script a { script "/opt/binary" }\nscript /usr/sbin/service\n',
        'etc/drbd-reactor.toml': '',
        'etc/drbd-reactor.d/web.toml': '[[promoter]]\nstart = ["ocf:heartbeat:a b password=hush"]\n',
        'var/lib/heartbeat/crm/cib.xml': '<cib/>',
        'opt/ha/notify': '#!/bin/sh\n. "$(dirname "$0")/common.sh"\n/usr/local/bin/promote\n',
        'opt/ha/common.sh': '. /srv/more.sh; . /opt/ha/common.sh; cat /etc/keepalived/key',
        'srv/more.sh': 'ipmitool -P hush',
        'usr/local/bin/promote': '#!/bin/sh\n',
      };
      await put(join(folder, 'one'), {
        ...wanted,
        'opt/ha/key': 'hush',
        'etc/keepalived/key': 'hush',
        'opt/ha/old.sh': '',
        'opt/binary': '#!/bin/sh\n\0',
        'usr/sbin/service': '#!/bin/sh\n',
      });
      const { stdout, stderr } = await collectIn(folder, ['one', '--json'], `${inOwnFolder} sh -s`);
      const { servers } = JSON.parse(stdout) as { servers: { files: string[] }[] };
      expect(servers[0]?.files, stderr).to.have.members([
        ...Object.keys(wanted),
        'etc/hostname',
        'packages.txt',
      ]);
      for (const file of Object.keys(wanted))
        expect(readFileSync(join(folder, 'my-cluster/one', file), 'utf8')).not.to.include('hush');
    }));

  it('follows the includes of DRBD', () =>
    inFolder(async (folder) => {
      await put(join(folder, 'one/etc'), {
        'drbd.conf': 'include "drbd.d/site/*.conf"; include "/etc/my b.res";\n# include "unused";\n',
        'drbd.d/site/a.conf': 'include ../../c.res;',
        'my b.res': '',
        'c.res': '',
        unused: '',
      });
      const { stdout } = await collectIn(folder, ['one'], `${inOwnFolder} sh -s`);
      expect(stdout)
        .to.include('site/a.conf')
        .and.include('my b.res')
        .and.include('etc/c.res')
        .and.not.include('unused');
    }));

  for (const [denied, mode] of [
    ['etc/exports.d', 0],
    ['etc/nfs.conf.d', 0o111],
    ['etc/tgt', 0o444],
    ['opt/b', 0],
    ['private', 0],
  ] as const)
    it(`reports that it may not read the folder /${denied}`, () =>
      inFolder(async (folder) => {
        await put(join(folder, 'one'), {
          [conf]: 'include /opt/*/*.conf\n',
          'opt/a/a.conf': '',
          [`${denied}/a.conf`]: '',
        });
        symlinkSync('../private/a.conf', join(folder, 'one/etc/exports'));
        chmodSync(join(folder, 'one', denied), mode);
        const asUser = process.getuid?.() === 0 ? 'setpriv --reuid=65534 --regid=65534 --clear-groups' : '';
        const { code, stderr } = await collectIn(folder, ['one'], `${inOwnFolder} ${asUser} sh -s`);
        chmodSync(join(folder, 'one', denied), 0o755);
        expect(stderr).to.include(`permission denied: /${denied === 'private' ? 'etc/exports' : denied}\n`);
        expect(code).to.equal(69);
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
