import { expect } from 'chai';
import {
  below,
  edited,
  filesOf,
  inNewerSpelling,
  published,
  sound,
  type Files,
} from '../../own-clusters/files.ts';
import { auditWithStoredAnswers } from './audit-files.ts';

const { heartbeat, pacemaker } = sound;
const corosync = { 'corosync.conf': pacemaker['corosync.conf'] ?? '' };
const drbd = { 'orders.res': pacemaker['orders.res'] ?? '' };
const crm = (from: string | RegExp, to: string, files = pacemaker) => edited(files, 'crm.txt', from, to);
const nfs = crm(
  'database address',
  'server share address',
  crm(
    /primitive database.*/,
    'primitive server nfsserver params nfs_shared_infodir=/srv/orders/nfs op monitor interval=9\nprimitive share exportfs params directory=/srv/orders clientspec=* options=rw fsid=1',
  ),
);
const twoPrimaries = edited(
  heartbeat,
  'drbd.conf',
  'protocol C;',
  'protocol C; net { allow-two-primaries; }',
);
const drbd9 = edited(
  drbd,
  'orders.res',
  /disk \{.*\n {2}net \{/,
  'options { quorum off; }\n net { fencing resource-only;',
);

const script = crm('ip=10.0.2.20', 'ip=${ADDRESS}', crm(/^(?=\w)/gm, 'crm configure '));

const setsAddress = (files: Files) => crm(/^/, 'ADDRESS="10.0.2.20"\n', files);
const inHereDocument = (delimiter: string) =>
  crm(/[^]+/, `crm configure <<${delimiter}\n$&EOF\n`, crm('ip=10.0.2.20', 'ip=${ADDRESS}'));

/** Two sets of properties, of which the second switches fencing off, or the first. */
const twoSets = (first: string, second: string, isFirstOff = false): Files => ({
  'cib.xml': [
    '<configuration><crm_config>',
    ...[first, second].map(
      (set, n) =>
        `<cluster_property_set ${set}><nvpair id="p${n}" name="stonith-enabled" value="${(n === 0) !== isFirstOff}"/></cluster_property_set>`,
    ),
    '</crm_config><nodes/><resources><primitive id="off" class="stonith" type="fence_ipmilan"/></resources><constraints/></configuration>',
  ].join('\n'),
});

const withWatchdog = (files: Files, ...more: string[]) =>
  crm(/$/, `property ${['stonith-watchdog-timeout=10', ...more].join(' ')}\n`, files);
const withVote = (timeout: number) => ({
  ...crm(/$/, `property stonith-watchdog-timeout=${2 * timeout}\n`, filesOf('quorum-device')),
  'etc/default/sbd': `SBD_WATCHDOG_TIMEOUT=${timeout}\n`,
});

const good: Record<string, Files> = {
  ...Object.fromEntries(
    published
      .filter((name) => !['keepalived', 'lost-locks'].includes(name))
      .map((name) => [`examples/${name}`, filesOf(name)]),
  ),
  'a watchdog that waits for the quorum device': withVote(35),
  'that watchdog timeout with a unit': { ...withVote(35), 'etc/default/sbd': 'SBD_WATCHDOG_TIMEOUT=35s\n' },
  heartbeat,
  pacemaker,
  nfs,
  'text of Pacemaker 1.1': crm(/$/, 'property cluster-infrastructure=openais expected-quorum-votes=2\n'),
  'commands in a shell script': crm(/$/, 'echo $HOME\n', crm(/^(?=\w)/gm, 'crm configure ')),
  'a here-document for crmsh': crm(
    /$/,
    'EOF\necho done\n',
    crm(/^/, "set -e\nsudo crm -F configure <<'EOF'\n"),
  ),
  'a here-document for crmsh whose delimiter has a hyphen': crm(
    /[^]+/,
    'crm configure <<END-CRM\n$&END-CRM\necho done\n',
  ),
  'a variable that the script sets': setsAddress(script),
  'a variable that is made from another one': crm(
    /^/,
    'NET=10.0.2\nADDRESS=$NET\nADDRESS="${ADDRESS}.20"\n\n',
    script,
  ),
  'a variable in a here-document': setsAddress(inHereDocument('EOF')),
  'commands with the prompt of crmsh': crm(/^(?=\w)/gm, 'crm(live/db1)configure# '),
  'a rule whose signs are escaped for the shell': crm(
    /$/,
    'crm configure location first disks rule \\$role=Master 50: \\#uname eq DB_1.example.com\n',
    crm(/^(?=\w)/gm, 'crm configure '),
  ),
  'an agent that calls pcs': {
    ...pacemaker,
    agent: 'echo "<version>1</version>"\npcs cluster standby $NODE\n',
  },
  'two primaries with OCFS2': edited(twoPrimaries, 'haresources', 'ext3', 'ocfs2'),
  'DRBD 9 with its handlers': edited(drbd9, 'orders.res', /peer\.sh/g, 'peer.9.sh'),
  'the spelling of DRBD 9 and Pacemaker 3.0.2': crm(
    'pgport=5433',
    '$& op monitor interval=20',
    inNewerSpelling(),
  ),
  'a quorum device': edited(
    corosync,
    'corosync.conf',
    'two_node: 1',
    'expected_votes: 3\ndevice {\nmodel: net\nvotes: 1\n}',
  ),
  'a variable in a handler, a placeholder in a comment': edited(
    drbd,
    'orders.res',
    'handlers {',
    'handlers { split-brain "logger $DRBD_RESOURCE && true"; # <host>',
  ),
};

const bad: [Files, ...string[]][] = [
  [withWatchdog(pacemaker), 'sbd-without-majority crm.txt:18'],
  [withWatchdog(pacemaker, 'have-watchdog=false'), 'watchdog-without-sbd crm.txt:18'],
  [withVote(5), 'watchdog-before-vote etc/default/sbd:1'],
  [filesOf('keepalived'), 'no-fencing start.sh:5', 'stale-takeover web.res:1'],
  [
    edited(filesOf('keepalived'), 'start.sh', 'primary', 'primary --force'),
    'no-fencing start.sh:5',
    'forced-promotion start.sh:5',
    'stale-takeover web.res:1',
  ],
  [edited(heartbeat, 'ha.cf', /^stonith/gm, '#stonith'), 'no-fencing ha.cf:7'],
  [crm(/$/, 'property stonith-enabled=no\n'), 'no-fencing crm.txt:18'],
  [
    crm(
      /$/,
      'property stonith-enabled=yes\nrsc_defaults failure-timeout=60\nproperty maintenance-mode=no \\\n stonith-enabled=off\n',
    ),
    'no-fencing crm.txt:21',
  ],
  [crm(/$/, 'property stonith-enabled=true fencing-enabled=false\n'), 'no-fencing crm.txt:18'],
  [twoSets('id="other" score="9"', 'id="cib-bootstrap-options"'), 'no-fencing cib.xml:3'],
  [twoSets('id="low" score="-1"', 'id="plain"'), 'no-fencing cib.xml:3'],
  [twoSets('id="first"', 'id="second"', true), 'no-fencing cib.xml:2'],
  [crm(/$/, 'property no_quorum-policy=stop\nproperty stonith-enabled=true\n'), 'unknown-option crm.txt:18'],
  [crm(/primitive ipmi1[^]*/, ''), 'no-fencing crm.txt:1'],
  [edited(heartbeat, 'haresources', 'right', 'right.example.com'), 'unknown-node haresources:1'],
  [edited(heartbeat, 'drbd.conf', 'on right', 'on middle'), 'unknown-node drbd.conf:8'],
  [edited(heartbeat, 'ha.cf', /$/, 'crm on\n'), 'ignored-file haresources:1'],
  [{ ...heartbeat, ...drbd }, 'ignored-file orders.res:1'],
  [twoPrimaries, 'two-primaries drbd.conf:3'],
  [
    edited(
      filesOf('sbd'),
      'app.res',
      /device [^]*?internal;/,
      'volume 0 { $& disk { disk-flushes no; } } volume 1 { device minor 9; disk /dev/sdz; meta-disk internal; disk { disk-flushes yes; } }',
    ),
    'no-flushes app.res:4',
  ],
  ...['disk-flushes no', 'no-disk-flushes'].map((option): [Files, string] => [
    edited(filesOf('sbd'), 'app.res', /device [^]*?internal;/, `volume 0 { $& disk { ${option}; } }`),
    'no-flushes app.res:4',
  ]),
  [edited(heartbeat, 'drbd.conf', 'resource-only', 'dont-care'), 'handler-never-called drbd.conf:6'],
  [edited(drbd, 'orders.res', 'peer.sh', 'peer.9.sh'), 'handler-of-other-version orders.res:8'],
  [drbd9, 'handler-of-other-version orders.res:8', 'handler-of-other-version orders.res:9'],
  [{ ...drbd9, 'proc/drbd': 'version: 8.4.11 (api:1)' }, 'needs-drbd-9 orders.res:5'],
  [script, 'placeholder crm.txt:7'],
  [setsAddress(crm(/^/, 'ADDRESS=$(hostname -i)\n', script)), 'placeholder crm.txt:9'],
  [
    {
      'setup.sh':
        'IP=10.0.2.20\nIP=`hostname -i`\npcs resource create a IPaddr2 ip=$IP\npcs property set stonith-enabled=false\n',
    },
    'placeholder setup.sh:3',
    'no-fencing setup.sh:4',
  ],
  [
    {
      ...below('left', heartbeat),
      ...below('right', edited(heartbeat, 'drbd.conf', /10\.1\.1\.1([^]*)10\.1\.1\.2/, '10.1.1.2$110.1.1.1')),
    },
    'servers-differ right/drbd.conf:7',
  ],
  [setsAddress(crm('${ADDRESS}', "'$&'", script)), 'placeholder crm.txt:8'],
  [setsAddress(inHereDocument("'EOF'")), 'placeholder crm.txt:9'],
  [crm('ms disks', 'clone disks'), 'never-promoted crm.txt:3'],
  [crm('service disks:Master', 'disks:Master service'), 'storage-follows-service crm.txt:9'],
  [crm(/$/, 'property no-quorum-policy=never\n'), 'rejected crm.txt:18'],
  [edited(corosync, 'corosync.conf', 'two_node: 1', 'expected_votes: 2'), 'votes corosync.conf:25'],
  [
    edited(corosync, 'corosync.conf', 'two_node: 1', 'two_node: 1\nexpected_votes: 1'),
    'votes corosync.conf:26',
  ],
  [
    edited(corosync, 'corosync.conf', 'nodelist {', 'nodelist {\nnode {\nname: third\n}'),
    'votes corosync.conf:28',
  ],
  [edited(corosync, 'corosync.conf', 'token', 'tokken'), 'unknown-option corosync.conf:7'],
  [edited(heartbeat, 'ha.cf', 'deadtime', 'dead_time'), 'unknown-option ha.cf:3'],
  [
    crm(
      /$/,
      'property no_quorum-policy=stop\nprimitive ip IPaddr2 params ip=10.0.2.9 \\\n cidr_netmsk=24 \\\n meta resource-stickines=1 \\\n op monitor interval=5 timout=9\nmodgroup service add ip\n',
    ),
    ...[18, 21, 22, 20].map((line) => `unknown-option crm.txt:${line}`),
  ],
  [crm('fsid=1', 'fsid=1 \\\n wait_for_leasetime_on_stop=true', nfs), 'waits-for-lease crm.txt:8'],
  [crm('/srv/orders/nfs', '/srv/orders-nfs', nfs), 'state-stays-behind crm.txt:6'],
  [
    {
      ...crm('nfs_shared_infodir=/srv/orders/nfs', 'nfs_no_notify=false', nfs),
      'nfs.conf': '[nfsdcld]\nstoragedir=/srv/orders/cld\n',
    },
    'state-stays-behind crm.txt:6',
  ],
  [edited(heartbeat, 'haresources', 'mysqld', 'nfs'), 'state-stays-behind haresources:1'],
  [crm('server share address', 'address server share', nfs), 'address-before-export crm.txt:9'],
  ...['<IP of left>', '10.1.x.x', '{{ left }}', '$LEFT'].map((text): [Files, string] => [
    edited(heartbeat, 'drbd.conf', '10.1.1.1', text),
    'placeholder drbd.conf:7',
  ]),
  [
    {
      ...below('left', heartbeat),
      ...below('right', edited(heartbeat, 'ha.cf', 'deadtime 5', 'deadtime 9')),
    },
    'servers-differ right/ha.cf:3',
  ],
  [
    {
      ...below('app1', filesOf('sbd')),
      ...below('app2', edited(filesOf('sbd'), 'etc/default/sbd', '=always', '=clean')),
    },
    'servers-differ app2/etc/default/sbd:6',
  ],
];

describe('the audit', function () {
  const { findingsOf, problemsOf } = auditWithStoredAnswers(this, 'findings');

  describe('of nodes whose names begin with the name of another', () => {
    const names: Files = { files1: 'nas', files2: 'nas-backup', witness: 'nas-vote' };
    const renamed = (text: string) =>
      text.replace(/\b(?:files[12]|(?<!-)witness)\b/g, (name) => names[name] ?? '');
    const files = Object.fromEntries(
      Object.entries(filesOf('three-nodes')).map(([file, text]) => [file, renamed(text)]),
    );

    it('finds what it finds with other names', async () => {
      expect(await problemsOf(files)).to.deep.equal(await problemsOf(filesOf('three-nodes')));
    });

    it('tells names apart that differ only in their domain', async () => {
      const inDomains = Object.entries(files).map(
        ([file, text]) => [file, text.replaceAll('nas-', 'nas.')] as const,
      );
      expect(await problemsOf(Object.fromEntries(inDomains))).to.deep.equal([]);
    });

    it('finds a misspelt host of DRBD', async () => {
      const misspelt = edited(
        files,
        'files.res',
        'nas-backup { address 198.51.100.12',
        'nas-bakup { address 198.51.100.22',
      );
      expect(await problemsOf(misspelt)).to.include('unknown-node files.res:16');
    });

    it('finds a node that only Pacemaker knows', async () => {
      const stale = edited(
        files,
        'crm.txt',
        /^/,
        'node 4: nas-old\nnode 1: nas\nnode 2: nas-backup\nnode 3: nas-vote\n',
      );
      expect(await problemsOf(stale)).to.include('unknown-node crm.txt:1');
    });
  });

  describe('of one folder for each server', () => {
    const folders = (a: Files, b: Files) => ({ ...below('a', a), ...below('b', b) });
    const differences = async (a: Files, b: Files) =>
      (await findingsOf(folders(a, b))).flatMap(({ id, message }) =>
        id === 'servers-differ' ? message : [],
      );
    const withSecret = (secret: string) => edited(pacemaker, 'orders.res', 'do-not-keep-1', secret);
    const { exports = '', ...withoutExports } = filesOf('heartbeat-nfs');

    it('finds different secrets of DRBD, and does not quote them', async () => {
      expect(await differences(pacemaker, withSecret('do-not-keep-2'))).to.deep.equal([
        'The shared-secret of resource orders differs between a/orders.res:6 and b/orders.res:6.',
      ]);
    });

    it('finds different passwords of VRRP, of which only eight characters count', async () => {
      const withPassword = (password: string) =>
        edited(
          filesOf('keepalived'),
          'keepalived.conf',
          'advert_int 1',
          `authentication {\nauth_type PASS\nauth_pass ${password}\n}`,
        );
      expect(await differences(withPassword('12345678a'), withPassword('12345678b'))).to.deep.equal([]);
      expect(await differences(withPassword('one'), withPassword('two'))).to.deep.equal([
        'a rejects the auth_pass that b sends for web.',
      ]);
    });

    for (const mask of ['replaced-by-lab', '********'])
      it(`does not compare a secret with ${mask}`, async () => {
        expect(await differences(pacemaker, withSecret(mask))).to.deep.equal([]);
      });

    it('finds exports that only one server has', async () => {
      const complete = { ...withoutExports, exports };
      expect(await differences(complete, withoutExports)).to.deep.equal([
        'The folder b lacks the file exports.',
      ]);
      expect(
        await differences(complete, { ...complete, 'etc/exports.d/new.exports': '/srv/new *(rw)\n' }),
      ).to.deep.equal(['The folder a lacks the file new.exports.']);
    });

    it('expects no DRBD resource on a node that only votes', async () => {
      const { 'files.res': res = '', ...rest } = filesOf('three-nodes');
      const witness = { ...rest, 'global_common.conf': 'global { usage-count no; }\n' };
      const server = { ...witness, 'files.res': res };
      const all = { ...below('files1', server), ...below('files2', server), ...below('witness', witness) };
      expect((await findingsOf(all)).filter(({ severity }) => severity !== 'note')).to.deep.equal([]);
    });

    it('expects the DRBD resource on a third replica', async () => {
      const { 'files.res': _res, ...rest } = filesOf('three-nodes');
      const hosts = ['files1', 'files2', 'witness'].map(
        (name, n) => `on ${name} { node-id ${n}; address 198.51.100.1${n + 1}:7788; }`,
      );
      const server = {
        ...rest,
        'files.res': `resource files {\ndevice /dev/drbd0; disk /dev/sdb; meta-disk internal;\n${hosts.join('\n')}\nconnection-mesh { hosts files1 files2 witness; }\n}\n`,
      };
      const all = { ...below('files1', server), ...below('files2', server), ...below('witness', rest) };
      expect(await problemsOf(all)).to.include('servers-differ files1/files.res:1');
    });

    it('accepts the same lines under another name, and one header of the SBD disk', async () => {
      expect(
        await differences(
          { ...withoutExports, exports },
          { ...withoutExports, 'etc/exports.d/home.exports': exports },
        ),
      ).to.deep.equal([]);
      const { 'sbd.txt': header = '', ...rest } = filesOf('sbd');
      expect(await differences({ ...rest, 'sbd.txt': header }, rest)).to.deep.equal([]);
    });
  });

  describe('of one set of files', () => {
    for (const [name, files] of Object.entries(good))
      it(`finds no problem in: ${name}`, async () => {
        expect(await problemsOf(files)).to.deep.equal([]);
      });

    for (const [files, ...expected] of bad)
      it(`finds only ${expected.join(', ')}`, async () => {
        expect(await problemsOf(files)).to.deep.equal(expected);
      });

    it('reports a stand-in for a script only if it is not among the files', async () => {
      const about = async (files: Files) =>
        (await findingsOf(files)).filter(
          ({ id, message }) => id === 'stand-in' && message.startsWith('backup'),
        );
      const [found] = await about(heartbeat);
      expect(found).to.include({ id: 'stand-in', file: 'haresources' });
      expect(found).to.have.all.keys('id', 'severity', 'file', 'line', 'message', 'consequence', 'remedy');
      expect(await about({ ...heartbeat, 'resource.d/backup': '#!/bin/sh\n' })).to.deep.equal([]);
    });

    it('notes a missing server scope, unless the NFS server has one or no NFSv4', async () => {
      const lines = async (files: Files) =>
        (await findingsOf(files)).filter(({ id }) => id === 'server-scope').map(({ line }) => line);
      expect(await lines(nfs)).to.deep.equal([6]);
      expect(await lines(crm('/orders/nfs', '$& nfs_server_scope=shop', nfs))).to.deep.equal([]);
      expect(await lines({ ...nfs, 'nfs.conf': '[nfsd]\nvers4=n\n' })).to.deep.equal([]);
      expect(await lines({ ...nfs, 'nfs.conf': '[nfsd]\nvers4.1=n\nvers4.2=n\n' })).to.deep.equal([]);
      const withDropIn = (line: string) =>
        lines({ ...nfs, 'etc/systemd/system/nfs-server.service.d/scope.conf': `[Service]\n${line}\n` });
      expect(await withDropIn('ExecStart=/usr/sbin/rpc.nfsd --scope shop')).to.deep.equal([]);
      expect(await withDropIn('# ExecStart=/usr/sbin/rpc.nfsd --scope shop')).to.deep.equal([6]);
    });
  });
});
