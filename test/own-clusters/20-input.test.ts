import { existsSync, mkdirSync, symlinkSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { collect } from '../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../lab/own-cluster/read/read-cluster.ts';
import { ensureTools } from '../../lab/own-cluster/tools/build.ts';
import { toolsIn } from '../../lab/own-cluster/tools/sandbox.ts';
import { silent } from '../../lab/util/progress.ts';
import { execa } from 'execa';
import { workFolder } from '../e2e/rig.ts';
import { below, edited, filesOf, folderWith } from './files.ts';
import { findingsOf, problemsOf, typed } from './typed.ts';

const cluster = filesOf('heartbeat-nfs');
const problems = [
  'no-fencing ha.cf:8',
  'stale-takeover drbd.d/home.res:1',
  'one-link ha.cf:5',
  'state-stays-behind haresources:1',
];
const oldCib = `<cib validate-with="pacemaker-1.0" epoch="1" num_updates="0" admin_epoch="0"><configuration>
<crm_config><cluster_property_set id="options">
<nvpair id="a" name="cluster-infrastructure" value="openais"/>
<nvpair id="b" name="stonith-enabled" value="false"/>
</cluster_property_set></crm_config>
<nodes><node id="north" uname="north" type="normal"/><node id="south" uname="south" type="normal"/></nodes>
<resources><master id="disks"><primitive id="disk" class="ocf" provider="heartbeat" type="drbd">
<operations><op id="start" name="start" interval="0" requires="nothing"/></operations></primitive></master></resources>
<constraints/></configuration><status/></cib>`;

describe('the files of a cluster', () => {
  const saved: Record<string, (text: string) => Buffer> = {
    'CRLF and a byte-order mark': (text) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`),
    'UTF-16': (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
    'Latin-1, tabs and capitals': (text) =>
      Buffer.from(`${text.replaceAll(' ', '\t').replace('node', 'Node')}# café`, 'latin1'),
  };
  for (const [how, encode] of Object.entries(saved))
    it(`may have ${how}`, async () => {
      const files = Object.fromEntries(Object.entries(cluster).map(([file, text]) => [file, encode(text)]));
      expect(await problemsOf(folderWith(files))).to.deep.equal(problems);
    });

  for (const ending of ['tar', 'tar.gz'])
    it(`may be a ${ending}, unless it is cut short`, async () => {
      const archive = join(workFolder, `cluster.${ending}`);
      await execa('tar', ['-caf', archive, '-C', folderWith(cluster), '.']);
      expect(await problemsOf(archive)).to.deep.equal(problems);
      truncateSync(archive, 300);
      const { code, stderr } = await typed('audit', archive);
      expect([code, stderr.includes('damaged')], stderr).to.deep.equal([64, true]);
    });

  it('may be one archive for each server, with the link /var/lib/nfs', async () => {
    const [root, folder] = [folderWith(below('etc', cluster)), folderWith({})];
    mkdirSync(join(root, 'var/lib'), { recursive: true });
    symlinkSync('/srv/home/nfs', join(root, 'var/lib/nfs'));
    for (const name of ['north', 'south'])
      await execa('tar', ['-czf', join(folder, `${name}.tgz`), '-C', root, '.']);
    expect(await problemsOf(folder)).to.deep.equal(
      problems.slice(0, 3).map((each) => each.replace(' ', ' north.tgz/etc/')),
    );
  });

  it('may be a crm report with a CIB of Pacemaker 1.0', async () => {
    const node = {
      'cib.xml': oldCib,
      'sysinfo.txt': 'pacemaker 1.0.9',
      'journal.log': '',
      'notes.txt': 'deadtime 5',
    };
    expect(
      await problemsOf(folderWith({ ...below('report/north', node), ...below('report/south', node) })),
    ).to.deep.equal(['no-fencing report/north/cib.xml:4', 'unwatched report/north/cib.xml:7']);
  });

  it('may be a sosreport, whose versions are compared with the twin', async () => {
    const { 'crm.txt': crm = '', 'orders.res': drbd = '' } = filesOf('pacemaker-postgres');
    const findings = await findingsOf(
      folderWith(
        below('sosreport-db', {
          'sos_commands/pacemaker/crm_configure_show': crm,
          'etc/drbd.d/orders.res': drbd.replace('"do-not-keep-1"', '********'),
          'installed-rpms': 'pacemaker-libs-9.9.9-1\npacemaker-1.1.23-1.el7.x86_64',
        }),
      ),
    );
    expect(findings.map(({ message }) => message)).to.include(
      'Your Pacemaker is 1.1.23; the twin runs 2.1.5.',
    );
  });

  it('may be a script of pcs 0.9, of which nothing runs', async () => {
    const mark = join(workFolder, 'ran');
    const script = `touch ${mark}; sleep 1\nNAME=disk\npcs -f cib resource create $NAME ocf:linbit:drbd drbd_resource=r0\npcs resource master disks \${NAME} notify=true\npcs property set stonith-enabled=false`;
    const findings = await findingsOf(folderWith({ 'setup.sh': script }));
    expect(findings.map(({ id, line }) => `${id} ${line}`)).to.deep.equal([
      'no-fencing 5',
      'not-checked 3',
      'not-checked 1',
      'not-checked 3',
      'not-read 1',
      'no-twin 1',
      'taken-on-trust 1',
    ]);
    expect(existsSync(mark)).to.equal(false);
  });

  const refused: [Record<string, string | Buffer>, RegExp][] = [
    [{}, /missing: ha.cf.*found: nothing/s],
    [{ 'pod.yaml': 'apiVersion: v1\nkind: Pod\n' }, /a Kubernetes manifest/],
    [{ program: Buffer.from('7f454c460200', 'hex') }, /a binary file/],
    [{ 'ha.cf': Buffer.alloc(9) }, /ha.cf is not a text file/],
    [{ 'ha.cf': Buffer.alloc(9 << 20, '#') }, /the limit is 8 MiB/],
    [{ 'topology.txt': 'two racks', syslog: 'lost' }, /^(?![^]*topology.txt \(a log)[^]*syslog \(a log\)/],
    [{ 'ha-log': 'dead', 'corosync.log': 'lost' }, /corosync.log \(a log\)/],
    [
      { 'a/ha.cf': 'node a b', 'b/ha.cf': 'node c d', 'c/ha.cf': 'node e f' },
      /3 different clusters: a and b/,
    ],
    [{ 'drbd.conf': 'include "a.res";', 'a.res': '\ninclude "drbd.conf";' }, /a.res:2: include loop/],
    [{ 'drbd.conf': 'include "a.res";' }, /drbd.conf:1: the included file a.res is missing/],
    [{ 'ha.cf': 'node one' }, /a node is missing: found only one/],
    [{ 'ha.cf': 'node one t/wo' }, /does not allow the host name 't\/wo'/],
    [edited(cluster, 'ha.cf', 'ens18', 'a-name-of-16-chr'), /ha.cf:5: .*does not allow the name/],
    [{ 'ha.cf': 'deadtime soon' }, /ha.cf:1: 'soon' is not a valid time/],
    [
      { 'home.res': cluster['drbd.d/home.res']?.replace('meta-disk', 'metadisk') ?? '' },
      /home.res:4: drbdadm.*metadisk/,
    ],
    [{ 'corosync.conf': '\ntotem {\n' }, /corosync.conf:2: the section totem does not end/],
    [{ 'cib.xml': oldCib.replace('</nodes>', '</node>') }, /cib.xml:6: .*mismatched tag/],
    [{ 'cib.txt': '\ncolocation wrong a\n' }, /cib.txt:2: crmsh/],
    [{ 'pcs.sh': '\npcs constraint order a then b' }, /pcs.sh:2: pcs.*does not exist/],
    [{ ...cluster, 'lab.yaml': 'twin: { debs: . }' }, /scripts would run on this host/],
  ];
  for (const [files, message] of refused)
    it(`are refused with ${message.source}`, async () => {
      const { code, stderr } = await typed('audit', folderWith(files));
      expect(stderr).to.match(message).and.include('hint:');
      expect(code).to.equal(64);
    });
});

describe('a CIB with references', () => {
  it('has the values of the pairs and sets that they name', async () => {
    const primitive = (id: string, type: string, inner: string) =>
      `<primitive id="${id}" class="ocf" provider="heartbeat" type="${type}">${inner}</primitive>`;
    const pair = (name: string, value: string) => `<nvpair id="${name}" name="${name}" value="${value}"/>`;
    const resources = [
      primitive(
        'a',
        'exportfs',
        `<instance_attributes id="usual">${pair('options', 'rw,async')}${pair('directory', '/srv')}${pair('clientspec', '*')}</instance_attributes>`,
      ),
      primitive('b', 'exportfs', '<instance_attributes id-ref="usual"/>'),
      primitive(
        'c',
        'Filesystem',
        '<instance_attributes id="own"><nvpair id-ref="directory"/><nvpair id-ref="clientspec" name="device"/></instance_attributes>',
      ),
    ];
    const text = `<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config/><nodes/><resources>${resources.join('')}</resources><constraints/></configuration></cib>`;
    const { signal } = new AbortController();
    const tools = toolsIn(await ensureTools(silent, signal), signal);
    const { configurations } = await readCluster(await collect(folderWith({ 'cib.xml': text })), tools);
    expect(
      configurations[0].cib?.resources.map(({ params }) =>
        params.map(({ name, value }) => `${name}=${value}`).join(' '),
      ),
    ).to.deep.equal([
      'options=rw,async directory=/srv clientspec=*',
      'options=rw,async directory=/srv clientspec=*',
      'directory=/srv device=*',
    ]);
  });
});
