import { basename } from 'node:path';
import { execSync } from 'node:child_process';
import { expect } from 'chai';
import { runLab } from '../unit/cli/run-lab.ts';
import { collect } from '../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../lab/own-cluster/read/read-cluster.ts';
import type { Plan } from '../../lab/stack/plans/plan.ts';
import { cellsOf } from '../../lab/stack/settings-grid.ts';
import { resolveSettings } from '../../lab/stack/settings.ts';
import { twinOf } from '../../provisioners/twin/stack.ts';
import { crmMonXml } from '../fixtures/crm-mon.ts';
import { membersOf } from '../unit/provisioners/members.ts';
import {
  below,
  edited,
  example,
  filesOf,
  folderWith,
  heartbeatWithTgt,
  inNewerSpelling,
  onDevice,
  tools,
  type Files,
} from './files.ts';
import { typed } from './typed.ts';

const nfs = filesOf('heartbeat-nfs');
const pacemaker = filesOf('pacemaker-postgres');

async function planOf(files: Files, ...set: string[]) {
  const { code, stdout, stderr } = await typed(
    'plan',
    folderWith(files),
    '--json',
    ...set.flatMap((each) => ['--set', each]),
  );
  expect(code, stderr).to.equal(0);
  expect(stdout).to.not.include('do-not-keep');
  const steps = (JSON.parse(stdout) as Plan).sections.flatMap((section) => section.steps);
  return (node: string, name: string) =>
    steps
      .flatMap((step) =>
        step.kind === 'file' && step.nodes.includes(node) && step.path.endsWith(name) ? step.content : [],
      )
      .join('');
}

describe('the plan of a twin', () => {
  it('has boot scripts that need no free block of the root file system after their first run', async () => {
    const file = await planOf(filesOf('shared-disk'));
    const lines = `${file('nfs1', 'lab/network.sh')}${file('nfs1', 'lab/disks.sh')}`.split('\n');
    const writing = lines.filter((line) => /(>|tee )\/etc\/| -o new/.test(line));
    expect(writing).to.have.length(3);
    for (const line of writing) expect(line).to.include(' || ');
  });

  it('allows time for priority-fencing-delay only if a resource has a priority', async () => {
    const termsOf = async (files: Record<string, string>) => {
      const path = folderWith(files);
      const twin = twinOf(await readCluster(await collect(path), await tools()), {
        name: 'a',
        path,
        options: {},
      });
      const takeover = { cause: 'node-lost', from: 'app1', to: 'app2', emulated: true } as const;
      const settings = resolveSettings(twin, {});
      return JSON.stringify([twin.budget(takeover, settings), twin.phases(takeover, settings)]);
    };
    expect(await termsOf(filesOf('sbd')))
      .to.contain('priority-fencing-delay')
      .and.contain('sbd.msgwait=10 (sbd.txt:5)');
    expect(await termsOf(edited(filesOf('sbd'), 'crm.txt', ' priority=1', ''))).to.not.contain(
      'priority-fencing-delay',
    );
  });

  it('says what becomes of a unit that only one server has', async () => {
    const shared = Object.entries(filesOf('sbd')).flatMap(([name, text]) =>
      ['app1', 'app2'].map((server) => [`${server}/${name}`, text] as const),
    );
    const files = {
      ...Object.fromEntries(shared),
      'app2/etc/systemd/system/my-application.service': '[Service]\n',
    };
    expect(
      (await typed('plan', folderWith(files))).stdout.match(/The files of \S+ lack [^,]+/g),
    ).to.deep.equal(['The files of app1 lack my-application.service']);
    const withOtherScript = folderWith({ ...files, 'app1/usr/local/bin/other': '#!/bin/sh\n' });
    expect((await typed('plan', withOtherScript)).stdout).to.contain(
      'Only some servers have your my-application',
    );
  });

  it('makes a script named *.service.sh executable, but not a unit or a drop-in', async () => {
    const modes = {
      'usr/local/bin/shop.service.sh': 0o755,
      'etc/systemd/system/my-application.service': 0o644,
      'etc/systemd/system/nfs-server.service.d/a.conf': 0o644,
    };
    const own = Object.fromEntries(Object.keys(modes).map((path) => [path, '# empty\n']));
    const { stdout } = await typed('plan', folderWith({ ...filesOf('sbd'), ...own }), '--json');
    const steps = (JSON.parse(stdout) as Plan).sections.flatMap((section) => section.steps);
    for (const [path, mode] of Object.entries(modes))
      expect(
        steps.find((step) => step.kind === 'file' && step.path === `/${path}`),
        path,
      ).to.include({ mode });
  });

  it("has the user's files as they are, but for the peer of ucast", async () => {
    const file = await planOf(nfs);
    for (const [name, text] of Object.entries(nfs)) expect(file('north', `/${name}`), name).to.equal(text);
    expect(file('south', 'ha.cf')).to.equal(nfs['ha.cf']?.replace('192.0.2.12', '192.0.2.11'));
  });

  for (const [one, other, ...nodes] of [
    ['nfs.dc1.org', 'nfs.dc2.org', 'nfs-1', 'nfs-2'],
    ['nfs', 'b-nfs', 'nfs', 'b-nfs'],
  ] as const)
    it(`gives ${one} and ${other} each its own files`, async () => {
      const files = [one, other].flatMap((host) =>
        Object.entries(nfs).map(([name, text]): [string, string] => [
          `${host}/${name}`,
          `${text.replaceAll('north', one).replaceAll('south', other)}# from ${host}\n`,
        ]),
      );
      const file = await planOf(Object.fromEntries(files));
      expect(nodes.map((node) => /# from (.*)/.exec(file(node, 'ha.cf'))?.[1])).to.deep.equal([one, other]);
    });

  it('changes the lines of settings, also from the lab.yaml among the files', async () => {
    const file = await planOf(
      { ...nfs, 'lab.yaml': 'settings: { warntime: 3 }' },
      'deadtime=6',
      'drbd.resync-rate=5M',
    );
    expect(file('south', 'ha.cf')).to.include('\ndeadtime 6 # seconds\n').and.include('\nwarntime 3\n');
    expect(file('south', 'home.res')).to.include('c-plan-ahead 0; resync-rate 5M; }');
  });

  for (const [files, name, nodes, line, other, set] of [
    [nfs, 'ha.cf', ['north', 'south'], /deadtime.*/, 'deadtime 17', 'deadtime'],
    [nfs, 'ha.cf', ['north', 'south'], /deadtime.*/, '', 'deadtime'],
    [pacemaker, 'corosync.conf', ['db-1', 'db-2'], /token.*/, '', 'token'],
    [
      filesOf('keepalived'),
      'keepalived.conf',
      ['web1', 'web2'],
      /advert_int.*/,
      'advert_int 3',
      'advert_int',
    ],
    [filesOf('keepalived'), 'web.res', ['web1', 'web2'], /protocol .;/, '', 'drbd.protocol'],
  ] as const)
    it(`keeps the ${other ? 'own' : 'default'} ${set} of the second server, until it is set`, async () => {
      const each = [files, edited(files, name, line, other)];
      const both = Object.fromEntries(
        each.flatMap((own, n) =>
          Object.entries(own)
            .filter(([path]) => path !== 'lab.yaml')
            .map(([path, text]) => [`${nodes[n]}/${path}`, text]),
        ),
      );
      const valueIn = (text = '') => line.exec(text)?.[0].split(/[ ;]/)[1];
      const planned = async (...given: string[]) => {
        const file = await planOf(both, ...given);
        return nodes.map((node) => valueIn(file(node, `/${name}`)));
      };
      const [first = '', second] = each.map((own) => valueIn(own[name]));
      expect(await planned()).to.deep.equal([first, second]);
      expect(await planned(`${set}=${first}`)).to.deep.equal([first, first]);
    });

  const voting = filesOf('quorum-device');
  const multicast = edited(voting, 'corosync.conf', 'knet', 'udp');
  for (const [files, name, host, from, to] of [
    [filesOf('sbd'), 'etc/default/sbd', 'app', 'SBD_PACEMAKER=yes', 'SBD_PACEMAKER=no'],
    [voting, 'corosync.conf', 'nfs', 'votes: 1', 'sync_timeout: 9000'],
    [multicast, 'corosync.conf', 'nfs', 'token: 3000', 'token: 7000'],
    [multicast, 'corosync.conf', 'nfs', 'version: 2', 'consensus: 9000'],
  ] as const)
    for (const [own, other] of [
      [1, 2],
      [2, 1],
    ] as const)
      it(`gives '${to}' only to server ${own}, if only its files have it`, async () => {
        const changed = edited(files, name, from, to);
        const file = await planOf({ ...below(`${host}${own}`, changed), ...below(`${host}${other}`, files) });
        expect(file(`${host}${own}`, name)).to.contain(to);
        expect(file(`${host}${other}`, name))
          .to.contain(from)
          .and.not.contain(to);
      });

  it('gives both servers each value of a sweep, and leaves their other differences', async () => {
    const times = (text: string) =>
      nfs['ha.cf']?.replace(/^(?:keepalive|deadtime|initdead).*\n/gm, '').concat(text) ?? '';
    const files: Files = {
      ...nfs,
      'north/ha.cf': times('keepalive 1\ndeadtime 10\ninitdead 60\n'),
      'south/ha.cf': times('keepalive 2\ndeadtime 20\ninitdead 90\n'),
    };
    delete files['ha.cf'];
    const path = folderWith(files);
    const stack = twinOf(await readCluster(await collect(path), await tools()), {
      name: 'own',
      path,
      options: {},
    });
    const cells = cellsOf(stack, { keepalive: 1 }, [{ name: 'deadtime', values: ['10', '20'] }]);
    expect(cells.map(({ settings }) => settings['asWritten'])).to.deep.equal(['initdead=60', 'initdead=60']);
  });

  it('applies a setting to DRBD resources that differ in it', async () => {
    const resource = (name: string, n: number, options: string) =>
      `resource ${name} { ${options} device minor ${n}; disk /dev/vdc${n}; meta-disk internal;
        on DB_1.example.com { address 172.16.9.1:778${n}; } on DB_2.example.com { address 172.16.9.2:778${n}; } }\n`;
    const handler = 'handlers { fence-peer "/usr/lib/drbd/crm-fence-peer.sh"; }';
    const text =
      resource('orders', 4, 'net { protocol A; }') + resource('logs', 5, `net { protocol C; } ${handler}`);
    const planned = async (...set: string[]) =>
      (await planOf({ ...pacemaker, 'orders.res': text }, ...set))('db-1', 'orders.res');
    expect((await planned()).match(/(?<=protocol )./g)).to.deep.equal(['A', 'C']);
    const changed = await planned('drbd.protocol=C', 'drbd.fencing=resource-only');
    expect([changed.match(/(?<=protocol )./g), changed.match(/ fence-peer /g)?.length]).to.deep.equal([
      ['C', 'C'],
      2,
    ]);
  });

  it('cannot fence a server whose name is mistyped in the list of its device', async () => {
    const file = await planOf(edited(voting, 'crm.txt', /pcmk_host_list="?nfs1"?/, 'pcmk_host_list=nfs-1'));
    expect(file('nfs1', '.xml')).to.contain('nfs2:nfs2').and.not.contain('nfs1:nfs1');
  });

  it('changes a preempt_delay that the files have', async () => {
    const files = edited(filesOf('keepalived'), 'keepalived.conf', /^ *nopreempt/m, 'preempt_delay 5');
    expect((await planOf(files, 'preempt_delay=9'))('web1', 'keepalived.conf')).to.contain('preempt_delay 9');
  });

  it('expects a late failback only with a preempt_delay', async () => {
    const path = folderWith(edited(filesOf('keepalived'), 'keepalived.conf', /^ *nopreempt/m, ''));
    const twin = twinOf(await readCluster(await collect(path), await tools()), {
      name: 'web',
      path,
      options: {},
    });
    const delayMs = (given: object) => twin.waits(resolveSettings(twin, given)).failback?.afterReturnMs;
    expect(delayMs({})).to.equal(undefined);
    expect(delayMs({ preempt_delay: '90' })).to.be.within(93_000, 94_000);
  });

  it('knows servers with long names in its findings and in a failback after a failure', async () => {
    const files = Object.entries(filesOf('two-services')).map(([name, text]): [string, string] => [
      name,
      text
        .replace(/(?<=: |on )(left|right)\b/g, '$1.example.org')
        .replace('pcmk_host_list=left', 'pcmk_host_list=other')
        .replace('resource-stickiness=100', 'failure-timeout=2min'),
    ]);
    const path = folderWith(Object.fromEntries(files));
    const request = { name: 'web', path, options: { address: '192.0.2.100' } };
    const twin = twinOf(await readCluster(await collect(path), await tools()), request);
    const settings = resolveSettings(twin, {});
    await twin.audit?.(settings);
    expect(twin.twin?.(settings).findings?.find(({ id }) => id === 'no-fencing')?.about).to.include('left');
    expect(twin.waits(settings).failback).to.deep.equal({
      server: 'left',
      nameInLog: 'left.example.org',
      afterBanMs: 120_000,
    });
  });

  it('knows which DRBD resource belongs to a service, and whether DRBD waits for fencing', async () => {
    const path = folderWith(filesOf('two-services'));
    const twin = twinOf(await readCluster(await collect(path), await tools()), {
      name: 'web',
      path,
      options: {},
    });
    const settingsWith = (policy: string) => resolveSettings(twin, { 'drbd.fencing': policy });
    const waits = (policy: string) => twin.faultTargets(settingsWith(policy)).replication.waitsForFencing;
    expect(['resource-only', 'resource-and-stonith'].map(waits)).to.deep.equal([false, true]);
    expect(
      twin.services(settingsWith('resource-only')).map(({ subjects }) => subjects?.slice(0, 3)),
    ).to.deep.equal([
      ['web', 'drbd0', '192.0.2.100'],
      ['orders', 'drbd1', '192.0.2.101'],
    ]);
  });

  it('finds and changes an option in each volume', async () => {
    const volumes = ['detach', 'call-local-io-error'].map(
      (value, n) => `volume ${n} { device minor ${4 + n}; disk /dev/vdc${4 + n}; meta-disk internal;
          disk { on-io-error ${value}; } }`,
    );
    const text = `resource orders { ${volumes.join('\n')}
        on DB_1.example.com { address 172.16.9.1:7784; } on DB_2.example.com { address 172.16.9.2:7784; } }\n`;
    const cluster = await readCluster(await collect(folderWith({ 'orders.res': text })), await tools());
    const { options = [] } = cluster.configurations[0].drbd?.resources[0] ?? {};
    expect([...new Set(options.map(({ value, at }) => `${value}:${at.line}`))]).to.deep.equal([
      'detach:2',
      'call-local-io-error:4',
    ]);
    const file = await planOf({ ...pacemaker, 'orders.res': text }, 'drbd.on-io-error=pass_on');
    expect(file('db-1', 'orders.res').match(/(?<=on-io-error )[\w-]+/g)).to.deep.equal([
      'pass_on',
      'pass_on',
    ]);
  });

  it('changes values of Corosync and Pacemaker, and keeps the delay of a fence device', async () => {
    const file = await planOf(
      pacemaker,
      'token=1500',
      'address.monitor.interval=3s',
      'rsc_defaults.resource-stickiness=7',
    );
    expect(file('db-2', 'corosync.conf')).to.equal(pacemaker['corosync.conf']?.replace('4000', '1500'));
    for (const text of [
      'interval="3s"',
      'name="resource-stickiness" value="7"',
      'name="delay" value="4"',
      'DB_1.example.com:db-1',
    ])
      expect(file('db-1', 'cib.xml')).to.include(text);
  });

  it('keeps timers and addresses of a corosync.conf that Corosync 3 refuses', async () => {
    const file = await planOf(edited(pacemaker, 'corosync.conf', 'knet', 'udpu\nconsensus: 9000'));
    for (const text of ['knet', 'token: 4000', 'consensus: 9000', 'ring1_addr: 172.16.9.2'])
      expect(file('db-1', 'corosync.conf')).to.include(text);
  });

  it('has DRBD 9 and Pacemaker 3.0.2 in the spelling of its own releases, and keeps knet', async () => {
    const files = inNewerSpelling();
    const file = await planOf(files, 'drbd.al-extents=911', 'property.fencing-timeout=70s');
    expect(file('db-1', '/etc/drbd.conf').replaceAll(/\s+/g, ' ').trim()).to.equal(
      [
        'resource orders { volume 0 { device minor 4; disk /dev/vdc; meta-disk internal; disk { al-extents 911; } }',
        'options { } disk { resync-rate 40M; fencing resource-and-stonith; } net { verify-alg crc32c; timeout 50; }',
        'handlers { fence-peer "/usr/lib/drbd/crm-fence-peer.sh"; unfence-peer "/usr/lib/drbd/crm-unfence-peer.sh"; }',
        'on DB_1.example.com { address 172.16.9.1:7789; } on DB_2.example.com { address 172.16.9.2:7789; } }',
      ].join(' '),
    );
    expect(file('db-1', 'cib.xml')).to.include('name="stonith-timeout" value="70s"');
    expect(file('db-1', 'corosync.conf')).to.equal(files['corosync.conf']);
  });

  it('does not fence after fencing-enabled=false, unless that release of Pacemaker ignores it', async () => {
    const files = edited(pacemaker, 'crm.txt', /$/, 'property stonith-enabled=true fencing-enabled=false\n');
    const valuesIn = async (more: Files) =>
      (await planOf({ ...files, ...more }))('db-1', 'cib.xml').match(
        /(?<=name="stonith-enabled" value=")\w+/g,
      );
    expect(await valuesIn({})).to.deep.equal(['false']);
    expect(await valuesIn({ 'packages.txt': 'pacemaker-2.1.7-5.el9' })).to.deep.equal(['true']);
  });

  it('is for Debian 13 if the files show Pacemaker 3', async () => {
    const hasCorrection = async (version: string) =>
      (
        await typed('plan', folderWith({ ...pacemaker, 'packages.txt': `pacemaker-${version}-1` }))
      ).stdout.includes('in_ccm=false');
    expect([await hasCorrection('2.1.9'), await hasCorrection('3.0.1')]).to.deep.equal([false, true]);
  });

  it("has the default token of the user's Corosync", async () => {
    const files = edited(pacemaker, 'corosync.conf', /.*token.*/, '');
    const tokenOf = async (release: string) =>
      (await planOf({ ...files, 'packages.txt': `corosync-${release}-7.el7` }))(
        'db-1',
        'corosync.conf',
      ).match(/token.*/g);
    expect(await tokenOf('2.4.5')).to.deep.equal(['token: 1000']);
    expect(await tokenOf('3.1.10')).to.equal(null);
  });

  it('defines the volume that a path below /dev/drbd/by-res names, without the files of DRBD', async () => {
    const files = onDevice('/dev/drbd/by-res/orders/2');
    delete files['orders.res'];
    expect((await planOf(files))('db-1', '/etc/drbd.conf')).to.match(/resource orders \{\s+volume 2 \{/);
  });

  it('takes variables of nfs.conf from the included file, or else the defaults', async () => {
    const conf =
      '[environment]\ninclude = /etc/sysconfig/nfs\n[nfsd]\nlease-time=$LEASE\ngrace-time=$GRACE\nvers4=$V4\n';
    const files = { ...nfs, 'nfs.conf': conf };
    const given = await planOf({ ...files, 'etc/sysconfig/nfs': 'LEASE="20"\nGRACE=""\n' });
    expect(given('north', 'zz-lab.conf')).to.equal('[nfsd]\nlease-time=20\ngrace-time=90\n');
    expect(given('north', '/etc/sysconfig/nfs')).to.include('LEASE');
    expect((await planOf(files))('north', 'zz-lab.conf')).to.equal('[nfsd]\nlease-time=90\ngrace-time=90\n');
  });

  it('mounts with the newest version of NFS that nfs.conf allows', async () => {
    const versionWith = async (lines: string) => {
      const { stdout } = await typed(
        'plan',
        folderWith({ ...nfs, 'nfs.conf': `[nfsd]\n${lines}\n` }),
        '--json',
      );
      return /mount -t nfs .*?vers=([\d.]+)/.exec(stdout)?.[1];
    };
    expect(await versionWith('vers3=y')).to.equal('4.2');
    expect(await versionWith('vers4.2=n')).to.equal('4.1');
    expect(await versionWith('vers4.0=n\nvers4.1=n\nvers4.2=n')).to.equal('3');
  });

  it('refuses a version of NFS that nfs.conf has switched off', async () => {
    const folder = folderWith({ ...nfs, 'nfs.conf': '[nfsd]\nvers4=n\n' });
    const { code, stderr } = await typed('plan', folder, '--set', 'nfs.version=4.2');
    expect([code, stderr.includes('nfs.version=4.2 is off')], stderr).to.deep.equal([64, true]);
  });

  it("has no password of heartbeat's fence device", async () => {
    expect((await planOf(filesOf('heartbeat-mariadb')))('left', 'ha.cf')).to.include(
      'stonith_host * external/lab right',
    );
  });

  for (const line of ['', 'auto_failback legacy'])
    it(`fails back without the legacy mode, which ignores hb_standby, after '${line}'`, async () => {
      const file = await planOf(edited(nfs, 'ha.cf', 'auto_failback off', line));
      expect(file('north', 'ha.cf').match(/auto_failback.*/g)).to.deep.equal(['auto_failback on']);
    });

  it('has a name for the service address, which sm-notify needs', async () => {
    expect((await planOf(pacemaker))('db-2', '/etc/hosts')).to.match(/^10\.0\.2\.20 \S+$/m);
  });

  it('has the targets of tgt without their passwords', async () => {
    expect((await planOf(heartbeatWithTgt()))('south', 'home.conf')).to.include('backing-store /dev/drbd1');
  });

  it('takes the settings of a lab.yaml that names its folder without ./', async () => {
    const config = 'stack: Prod_NFS.target\nsettings: { warntime: 3 }\n';
    const cwd = folderWith({ ...below('Prod_NFS.target', nfs), 'lab.yaml': config });
    const { stdout, stderr } = await runLab(cwd, ['plan', '--json'], process.env);
    expect(JSON.parse(stdout), stderr).to.nested.include({
      stack: 'prod-nfs-target',
      'settings.warntime': 3,
    });
  });

  it('takes a missing address and export from lab.yaml', async () => {
    const files = edited(edited(nfs, 'haresources', / IPaddr.*/, ''), 'exports', /[^]+/, '# none\n');
    const file = await planOf({ ...files, 'lab.yaml': 'twin: { address: 192.0.2.77, export: /srv/home/a }' });
    expect(file('south', 'haresources')).to.include('nfs-kernel-server IPaddr2::192.0.2.77/24');
    expect(file('south', 'lab.exports')).to.match(/^\/srv\/home\/a \*\(rw/);
  });

  it("has the user's quorum device without TLS, also in a new corosync.conf", async () => {
    const files = filesOf('quorum-device');
    for (const each of [files, edited(files, 'corosync.conf', 'knet', 'udpu')])
      expect(
        (await planOf(each, 'qdevice.timeout=2000'))('nfs2', 'corosync.conf').replaceAll(/#.*/g, ''),
      ).to.match(
        /device \{\s+model: net\s+votes: 1\s+timeout: 2000\s+net \{\s+host: 192.0.2.20\s+algorithm: ffsplit\s+tls: off\s+\}\s+\}\s+\}\s+$/,
      );
  });

  it('lets fence devices take their time or fail, and fence_kdump always', async () => {
    const files = edited(pacemaker, 'crm.txt', /$/, 'primitive dump stonith:fence_kdump params timeout=30\n');
    expect(
      (await planOf(files, 'fence.actSeconds=4', 'fence.failing=ipmi2'))('db-1', '/etc/lab-fence'),
    ).to.equal('* actSeconds=4\nipmi1 offThenOn=1\nipmi2 offThenOn=1 fails=1\ndump actSeconds=30 fails=1\n');
  });

  it('gives the second server of keepalived a lower priority', async () => {
    const file = await planOf(filesOf('keepalived'));
    expect(
      ['web1', 'web2'].map((node) => /priority (\d+)/.exec(file(node, 'keepalived.conf'))?.[1]),
    ).to.deep.equal(['110', '100']);
  });

  it('gives keepalived what it includes, and what it mounts by fstab', async () => {
    const { 'keepalived.conf': conf = '', ...rest } = edited(
      filesOf('keepalived'),
      'start.sh',
      '-t ext4 /dev/drbd0 ',
      '',
    );
    const files = {
      ...rest,
      'keepalived.conf': 'include /etc/keepalived/conf.d/*\n',
      'conf.d/web.conf': conf,
      fstab: '/dev/drbd0 /srv/web xfs noauto\n',
    };
    expect((await planOf(files, 'advert_int=3'))('web2', 'keepalived.conf')).to.match(
      /priority 100[^]*advert_int 3/,
    );
    expect((await typed('plan', folderWith(files))).stdout).to.include('/dev/drbd0 /srv/web xfs noauto');
  });

  it('expects no failback from keepalived if a check for the master costs the lead', async () => {
    const failsBack = async (check: string) => {
      const files = edited(
        filesOf('keepalived'),
        'keepalived.conf',
        /vrrp_instance[^{]*\{/,
        `vrrp_script health {\n ${check}\n}\n$&\n track_script {\n health\n }`,
      );
      const cluster = await readCluster(
        await collect(
          folderWith({
            ...files,
            'keepalived.conf': (files['keepalived.conf'] ?? '').replace('nopreempt', ''),
          }),
        ),
        await tools(),
      );
      const twin = twinOf(cluster, { name: 'web', path: '', options: {} });
      return twin.manager(resolveSettings(twin, {})).failsBack;
    };
    expect(await failsBack('script "mountpoint /srv/web"\n weight -30')).to.equal(false);
    expect(await failsBack('script "mountpoint /srv/web"\n weight -5')).to.equal(true);
    expect(await failsBack('script "ping -c1 192.0.2.1"\n weight -30')).to.equal(true);
  });

  it('is unhealthy while a link of heartbeat to the peer is dead, or cannot be checked', async () => {
    const twin = twinOf(await readCluster(await collect(folderWith(nfs)), await tools()), {
      name: 'nfs',
      path: '',
      options: {},
    });
    let listing = "printf '\\tens18\\n\\tens19\\n'";
    // A healthy server can report links to itself as dead, e.g. a serial line.
    const programs = (node: string) => `uname() { echo ${node}; }
      cl_status() { case "$*" in
        'listnodes -n') echo north; echo south ;;
        listhblinks*) ${listing} ;;
        'hblinkstatus ${node} '* | 'hblinkstatus south ens19') echo dead ;;
        'hblinkstatus north ens19') false ;;
        *) echo up ;;
      esac; }`;
    const machine = (node: string) => ({
      exec: (script: string) => {
        const command = /echo '=== links'; .*? \|\| :/.exec(script)?.[0] ?? ':';
        return Promise.resolve({
          stdout: execSync(`${programs(node)}; ${command}`).toString(),
          stderr: '',
          status: 0,
        });
      },
    });
    const problems = async () => {
      const health = await membersOf(twin).health(
        { topology: twin.topology(), machine },
        resolveSettings(twin, {}),
        { thorough: false },
      );
      return health.flatMap(({ what, ok, problem }) => (!ok && what.includes(' hears ') ? problem : []));
    };
    expect(await problems()).to.deep.equal([
      'north is missing heartbeats from south on ens19',
      'south could not check its link to north on ens19',
    ]);
    listing = 'false';
    expect(await problems()).to.deep.equal([
      'north could not list its links',
      'south could not list its links',
    ]);
  });

  it('is unhealthy while the last state that keepalived has logged for its instance is FAULT', async () => {
    const twin = twinOf(await readCluster(await collect(example('keepalived')), await tools()), {
      name: 'web',
      path: '',
      options: {},
    });
    const isInFault = async (...lines: string[]) => {
      const log = `${folderWith({ log: lines.join('\n') })}/log`;
      const exec = (script: string) => {
        const command =
          /echo '=== vrrp'; [^;]*/.exec(script)?.[0].replace('/var/log/lab-cluster.log', log) ?? ':';
        return Promise.resolve({ stdout: execSync(command).toString(), stderr: '', status: 0 });
      };
      const health = await membersOf(twin).health(
        { topology: twin.topology(), machine: () => ({ exec }) },
        resolveSettings(twin, {}),
        { thorough: false },
      );
      return health.some(({ problem }) => problem?.endsWith('is in the FAULT state'));
    };
    const [backup, fault] = ['(web) Entering BACKUP STATE', '(web) Entering FAULT STATE'];
    expect(await isInFault(backup, fault, '(other) Entering BACKUP STATE')).to.equal(true);
    expect(await isInFault(fault, backup)).to.equal(false);
  });

  for (const [where, seconds, ok] of [
    ['', 0, false],
    ['rsc_defaults', 60, true],
    ['rsc_defaults', 3600, false],
    ['service', 60, true],
    ['address', 60, false],
  ] as const)
    it(`${ok ? 'accepts' : 'rejects'} a ban of files with a failure-timeout of ${seconds} s in '${where}'`, async () => {
      const twin = twinOf(await readCluster(await collect(folderWith(pacemaker)), await tools()), {
        name: 'db',
        path: '',
        options: {},
      });
      const history =
        '<node_history><node name="DB_2.example.com"><resource_history id="files" migration-threshold="1" fail-count="1"/></node></node_history>';
      const exec = () =>
        Promise.resolve({
          stdout: `=== cluster\n${crmMonXml.replace('<failures>', `${history}$&`)}`,
          stderr: '',
          status: 0,
        });
      const settings = resolveSettings(twin, where ? { [`${where}.failure-timeout`]: `${seconds}s` } : {});
      const health = await membersOf(twin).health(
        { topology: twin.topology(), machine: () => ({ exec }) },
        settings,
        { thorough: false },
      );
      expect(health.find(({ what }) => what === 'db-2 has no lasting ban')).to.include({ ok });
    });

  it('lets a database that listens only on localhost take the connections of the clients', async () => {
    const local =
      'primitive database mysql params additional_parameters="--bind-address=localhost --port=3307"';
    const file = await planOf(edited(pacemaker, 'crm.txt', /primitive database.*/, local));
    expect(file('db-1', '.xml')).to.include('--port=3307').and.not.include('bind-address');
  });

  it('does without an included file of DRBD that is missing', async () => {
    const file = await planOf({
      ...pacemaker,
      'drbd.conf': 'include "drbd.d/global_common.conf";\ninclude "drbd.d/*.res";\n',
    });
    expect(file('db-1', '/drbd.conf').trim()).to.equal('include "drbd.d/*.res";');
  });

  const cluster = (...resources: string[]): Files => ({
    'corosync.conf': pacemaker['corosync.conf'] ?? '',
    'crm.txt': `${resources.map((each) => `primitive ${each}`).join('\n')}\ngroup all ${resources.map((each) => each.replace(/ .*/, '')).join(' ')}\nproperty stonith-enabled=false\n`,
  });
  const address = 'addr IPaddr2 params ip=192.0.2.100';
  const disk = 'files Filesystem params device=/dev/sdb directory=/srv fstype=ext4';

  it('has an ordinary address for that of a cloud', async () => {
    const file = await planOf(
      cluster(disk, 'addr aws-vpc-move-ip params ip=192.0.2.100 routing_table=rtb-1'),
    );
    expect(file('db-1', '.xml')).to.include('type="IPaddr2"').and.not.include('rtb-1');
  });

  it('uses Samba if the NFS server beside it exports nothing', async () => {
    const file = await planOf(cluster(disk, 'nfs nfsserver', 'smb systemd:smbd', address));
    expect(file('db-1', 'samba/lab0.conf')).to.include('path = /srv/lab');
  });

  it('needs no disk for an address and a check, nor advert_int', async () => {
    const check = 'vrrp_script alive {\n script "killall -0 haproxy"\n}\n';
    const instance =
      'interface eth0\n virtual_router_id 7\n virtual_ipaddress {\n 192.0.2.100/24\n }\n track_script {\n alive\n }';
    const files = { 'keepalived.conf': `${check}vrrp_instance front {\n ${instance}\n}\n` };
    const { stdout } = await typed('plan', folderWith(files), '--set', 'advert_int=2');
    expect(stdout)
      .to.include('advert_int 2')
      .and.include('pgrep')
      .and.include('data loss cannot be detected');
    expect(stdout).to.not.match(/killall|drbdadm|iscsi/);
  });

  it('lets a disk fault choose the disk of a further service', async () => {
    const steps = folderWith({ 'a.yaml': 'steps: [{ do: disk-stall, on: active, with: { path: /srv } }]' });
    const { stderr } = await typed(
      'scenario',
      `${steps}/a.yaml`,
      '--check',
      '--stack',
      folderWith(filesOf('two-services')),
    );
    expect(stderr).to.match(/cannot act on '\/srv', only on the disks of \/\S+, \/\S+/);
  });

  it('is found by the bare name of its folder', async () => {
    expect((await typed('plan', basename(folderWith(nfs)))).code).to.equal(0);
  });

  const refused: [Files, RegExp][] = [
    [
      cluster('guest VirtualDomain params config=/etc/g.xml', address),
      /guest is a virtual machine on a raw device/,
    ],
    [cluster('pool ZFS params pool=tank', address), /twins do not support ZFS/],
    [
      { 'home.res': nfs['drbd.d/home.res'] ?? '', 'home.toml': '[[promoter]]\n' },
      /twins do not support drbd-reactor/,
    ],
    [edited(nfs, 'haresources', /ext\d.*/, 'gfs2'), /twins do not support gfs2/],
    [{ 'ha.cf': 'node a b' }, /no file defines the cluster's resources.*only these files: ha.cf/],
    [edited(nfs, 'ha.cf', 'south', 'south west'), /has 3 nodes/],
    [edited(nfs, 'ha.cf', '192.0.2.12', '<peer>'), /ha.cf:5.*placeholder/],
    [edited(nfs, 'haresources', 'drbd1', 'drbd2'), /\/dev\/drbd2, but the cluster promotes/],
    [
      edited(nfs, 'haresources', /drbddisk::home(.*)drbd1/, 'drbddisk::other$1drbd2'),
      /do not define \/dev\/drbd2/,
    ],
    [edited(nfs, 'haresources', 'drbd1', 'sdb'), /do not show that \/dev\/sdb is on DRBD/],
    [edited(nfs, 'haresources', '/srv/home', '/srv/a;b'), /unusual characters/],
    [edited(nfs, 'haresources', / IPaddr.*/, ''), /service address is missing/],
    [{ ...nfs, 'lab.yaml': 'twin: { clients: smb }' }, /a service for smb clients is missing/],
    [
      edited(
        filesOf('keepalived'),
        'keepalived.conf',
        'notify_fault /etc/keepalived/stop',
        'notify_fault /opt/alarm',
      ),
      /the script \/opt\/alarm.sh is missing/,
    ],
    [edited(filesOf('quorum-device'), 'corosync.conf', /.*host:.*/, ''), /the quorum device has no host/],
    [edited(nfs, 'drbd.d/home.res', 'meta-disk', 'metadisk'), /home.res:4: .*drbdadm/],
    [edited(nfs, 'ha.cf', /initdead \d+/, 'initdead 5'), /does not start if initdead is below deadtime/],
    [
      edited(filesOf('quorum-device'), 'crm.txt', /$/, 'property stonith-watchdog-timeout=10\n'),
      /SBD does not start if qdevice.sync_timeout/,
    ],
    [edited(nfs, 'exports', 'rw', 'ro'), /writable export/],
    [
      edited(nfs, 'drbd.d/home.res', 'device', 'options { quorum majority; } device'),
      /home.res:\d+.*needs DRBD 9/,
    ],
    [edited(inNewerSpelling(), 'orders.res', 'timeout 60', 'transport rdma'), /orders.res:5.*needs DRBD 9/],
    [
      edited(
        edited(inNewerSpelling(), 'crm.txt', /primitive disk[^]*?(?=primitive)/, ''),
        'crm.txt',
        /^(?:colocation|order).*/gm,
        '',
      ),
      /no resource promotes orders/,
    ],
  ];
  for (const [files, message] of refused)
    it(`is refused with ${message.source}`, async () => {
      const { code, stderr } = await typed('plan', folderWith(files));
      expect(stderr).to.match(message);
      expect(code).to.equal(64);
    });
});
