import { expect } from 'chai';
import { edited, folderWith, sound, type Files } from './files.ts';
import { typed, verdictsOf } from './typed.ts';

const { heartbeat, pacemaker } = sound;
const { 'crm.txt': crm = '', 'orders.res': res = '', 'corosync.conf': corosync = '' } = pacemaker;
const beside = { 'orders.res': res, 'corosync.conf': corosync };
const off = 'pcs property set stonith-enabled=false';
const address = 'pcs resource create address IPaddr2 ip=10.0.2.20';
const web = 'pcs resource create web apache op monitor interval=9';
const tie = 'pcs constraint colocation add address web';

const writesRes = (text = res) => `cat >/etc/drbd.d/a.res <<EOF\n${text}EOF\n`;
const twoPrimaries = res.replace('net {', '$& allow-two-primaries;');
const linesOfRes = writesRes().split('\n').length - 1;
const withScript = (script: string): Files => ({
  'crm.txt': crm,
  'corosync.conf': corosync,
  'setup.sh': script,
});

const cases: Record<string, [Files, ...string[]]> = {
  'an empty ha.cf': [{ ...heartbeat, 'ha.cf': '' }, 'not-checked ha.cf:1', 'not-checked haresources:1'],
  'a NUL byte in the text of crmsh': [{ ...pacemaker, 'crm.txt': `\0${crm}` }, 'not-checked corosync.conf:1'],
  'a bad line in exports': [{ ...heartbeat, exports: '/srv a(rw' }, 'not-checked exports:1'],
  'two files of one kind, without the usual name': [
    {
      haresources: heartbeat['haresources'] ?? '',
      'drbd.conf': heartbeat['drbd.conf'] ?? '',
      'a.cf': heartbeat['ha.cf'] ?? '',
      'b.cf': 'deadtime 9\nnode left right',
    },
    'not-checked b.cf:1',
  ],
  'no file of DRBD': [{ 'crm.txt': crm, 'corosync.conf': corosync }, 'not-checked crm.txt:1'],
  'drbd-reactor': [{ ...pacemaker, 'web.toml': '[[promoter]]\n' }, 'not-checked web.toml:1'],
  'a bad line, and a fault after it': [
    { ...pacemaker, 'crm.txt': `${crm}colocation wrong\nproperty stonith-enabled=false\n` },
    'no-fencing! crm.txt:19',
    'not-checked crm.txt:18',
  ],
  'a bad file, and a fault in another one': [
    edited(edited(pacemaker, 'orders.res', 'meta-disk', 'metadisk'), 'corosync.conf', 'two_node: 1', ''),
    'votes! corosync.conf:23',
    'not-checked orders.res:4',
    'not-checked crm.txt:1',
  ],
  'notes that quote DRBD': [{ ...pacemaker, 'notes.txt': 'resource orders {\n is slow' }],
  'an old copy': [{ ...pacemaker, 'backup/corosync.conf': corosync.replace('two_node: 1', '') }],
  'a script that writes a file': [
    withScript(`set -e\n${writesRes(twoPrimaries)}`),
    'two-primaries! setup.sh:8',
  ],
  'a script that empties a file, and then writes it': [withScript(`: >/etc/drbd.d/a.res\n${writesRes()}`)],
  'a script that writes a file in two pieces': [
    withScript(
      writesRes(twoPrimaries.replace(/(?=  net \{)/, 'EOF\ntee --append /etc/drbd.d/a.res <<EOF\n')),
    ),
    'two-primaries! setup.sh:9',
  ],
  'a script that escapes a dollar sign in a file': [
    {
      ...beside,
      'setup.sh': `cat >/root/cib.txt <<EOF\n${crm}location first disks rule \\$role=Master 50: #uname eq DB_1.example.com\nEOF\n`,
    },
  ],
  'a variable with a comment after its value': [
    withScript(
      `P=C # synchronous\n# settings for P\n${writesRes(res.replace('net {', () => 'net { protocol $P;'))}`,
    ),
  ],
  'a variable with a semicolon after its value': [
    withScript(`P=C;\n${writesRes(res.replace('net {', () => 'net { protocol $P;'))}`),
  ],
  'a variable that depends on an if': [
    withScript(
      `if fast; then\n  P=A\nelse\n  P=C\nfi\n${writesRes(res.replace('net {', () => 'net { protocol $P;'))}`,
    ),
    'placeholder setup.sh:12',
  ],
  'a variable that a condition may change': [
    withScript(`P=C\n[ -z "$FAST" ] || P=A\n${writesRes(res.replace('net {', () => 'net { protocol $P;'))}`),
    'placeholder setup.sh:9',
  ],
  'a variable of a pcs script that depends on an if': [
    {
      'corosync.conf': corosync,
      'a.sh': `if test; then IP=10.0.2.9; else IP=10.0.2.20; fi\n${off}\npcs resource create a IPaddr2 ip=$IP`,
    },
    'placeholder a.sh:3',
    'no-fencing a.sh:2',
  ],
  'a pcs command with a variable in front': [
    { 'corosync.conf': corosync, 'a.sh': `${address}\nLC_ALL=C ${off}` },
    'no-fencing a.sh:2',
  ],
  'a pcs command in one branch of a case': [
    { 'corosync.conf': corosync, 'a.sh': `${off}\n${address}\ncase $1 in\nweb) ${web} ;;\nesac` },
    'not-checked a.sh:4',
    'no-fencing a.sh:1',
  ],
  'a pcs command for another CIB': [
    {
      'corosync.conf': corosync,
      'a.sh': `${off}\n${address}\nCIB_file=/tmp/x pcs property set stonith-enabled=true`,
    },
    'not-checked a.sh:3',
    'no-fencing a.sh:1',
  ],
  'a pcs script that switches to another CIB': [
    { 'corosync.conf': corosync, 'a.sh': `${address}\nexport CIB_file=/tmp/x\n${off}` },
    'not-checked a.sh:2',
    'no-fencing a.sh:3',
  ],
  'a script that installs a file that the audit has': [
    withScript(`${writesRes()}cp corosync.conf /etc/corosync/\n`),
  ],
  'a script that writes a file twice': [
    withScript(writesRes(twoPrimaries) + writesRes()),
    `not-checked setup.sh:${linesOfRes + 1}`,
  ],
  ...Object.fromEntries(
    [
      "sed -i 's/protocol C/protocol A/' /etc/drbd.d/a.res",
      "sudo sed -E -i.bak -e 's/4000/100/' /etc/corosync/corosync.conf",
      "perl -pi -e 's/protocol C/protocol A/' /etc/drbd.d/a.res",
      "cd /etc/corosync && sed -e 's/4000/100/; s/a/b/' -i corosync.conf 2>/dev/null",
      'sed -i s/sync/async/ /etc/exports /etc/hosts',
      'sed -i s/sync/async/ "$1"',
      `ssh db2 "sed -i s/sync/async/ /etc/exports"`,
      'sudo crudini --set /etc/nfs.conf nfsd vers4 n',
      'patch /etc/drbd.d/a.res <fast.diff',
      'cp -p /root/fast.txt /etc/drbd.d/a.res',
      'cp /mnt/new/a.res /etc/drbd.d/a.res',
      'install -m 644 /mnt/new/b.res /etc/drbd.d',
      'scp db2:/etc/exports /etc/',
      'curl -s -o /etc/exports http://192.0.2.1/exports',
      "echo '/srv *(rw,async)' >>$ROOT/etc/exports",
      "echo '/srv *(rw,async)' >>/etc/exports",
      "echo '/srv *(rw,async)' | sudo tee -a /etc/exports",
    ].map((command) => [
      `a script that also runs ${command}`,
      [withScript(`${writesRes()}${command}\n`), `not-checked setup.sh:${linesOfRes + 1}`],
    ]),
  ),
  'a script that only reads the configuration, and changes other files': [
    withScript(
      `${writesRes()}sed -n p /etc/exports >/tmp/copy; cat /etc/exports\necho a >>/etc/hosts\n# echo >>/etc/exports\n`,
    ),
  ],
  'a script that copies the configuration, and edits other files': [
    withScript(
      `${writesRes()}cp /etc/exports /etc/exports.bak\nscp /etc/drbd.d/a.res db2:/etc/drbd.d/a.res\n` +
        'sed -i "1i $ADDRESS sbd $NAME" /etc/hosts\ndrbdadm dump >drbd.conf\n',
    ),
  ],
  'a script with an edit that continues on the next line': [
    withScript(`${writesRes()}sed -i \\\n  s/sync/async/ /etc/exports\n`),
    `not-checked setup.sh:${linesOfRes + 2}`,
  ],
  'a here-document whose delimiter has hyphens': [
    {
      'corosync.conf': corosync,
      'setup.sh': `cat >/etc/hostname <<END-OF-FILE\ndb1\nEND-OF-FILE\n${address}\n${off}\n`,
    },
    'no-fencing setup.sh:5',
  ],
  'a here-string before the commands of a script': [
    { 'corosync.conf': corosync, 'setup.sh': `tee /etc/hostname <<<"db1"\n${address}\n${off}\n` },
    'no-fencing setup.sh:3',
  ],
  'modgroup, and a line that a mail program broke': [
    {
      ...beside,
      'crm.txt': `${crm.replace('database address', 'database').replace(' fstype', '\nfstype')}modgroup service add address\n`,
    },
  ],
  'scripts in several folders, of which the first needs the last': [
    { 'corosync.conf': corosync, 'a/ties.sh': tie, 'b/make.sh': `${address}\n${web}\n${off}` },
    'no-fencing b/make.sh:3',
  ],
  'two attempts at one script': [
    { 'corosync.conf': corosync, 'first.sh': address, 'second.sh': [address, web, tie, off].join('\n') },
    'not-checked first.sh:1',
    'no-fencing second.sh:4',
  ],
  'a copy of a terminal': [
    {
      'corosync.conf': corosync,
      'session.txt': `[root@a ~]# ${address}\nAssumed agent name\n[root@a ~]# ${off}\n`,
    },
    'no-fencing session.txt:3',
  ],
  'an Ansible role with a loop': [
    {
      'corosync.conf': corosync,
      'defaults/main.yml': 'properties: [{ name: stonith-enabled, value: false }]',
      'tasks/main.yml': `- command: ${address}\n- command: pcs property set {{ item.name }}={{ item.value }}\n  loop: '{{ properties }}'\n`,
    },
    'not-checked tasks/main.yml:1',
    'no-fencing tasks/main.yml:2',
  ],
  'the output of pcs config': [
    {
      'corosync.conf': corosync,
      'ticket.txt':
        'Resources:\n Resource: address (class=ocf provider=heartbeat type=IPaddr2)\n  Attributes: ip=10.0.2.20\nCluster Properties:\n cluster-infrastructure: cman\n stonith-enabled: false\n',
    },
    'no-fencing ticket.txt:6',
  ],
  'the output of pcs resource config, with a monitor': [
    {
      'corosync.conf': corosync,
      'pcs.txt':
        'Resource: web (class=ocf provider=heartbeat type=apache)\n  Operations:\n    monitor: web-monitor-interval-9s\n      interval=9s\n',
    },
    'not-checked pcs.txt:1',
  ],
  'the order of options that older releases of crmsh took': [
    edited(pacemaker, 'crm.txt', 'op monitor interval=20', 'op monitor depth=0 timeout=30 interval=20'),
  ],
  'a drbd.conf whose other file may have the fencing policy': [
    {
      ...edited(pacemaker, 'orders.res', /fencing resource-and-stonith;/, ''),
      'drbd.conf': 'include "drbd.d/global_common.conf";\ninclude "drbd.d/*.res";\n',
    },
    'not-checked drbd.conf:1',
    'handler-never-called orders.res:8',
  ],
  'an unreadable statement, and a primitive after its group': [
    edited(pacemaker, 'crm.txt', /(primitive address.*\n)([^]*)/, '$2$1frobnicate all\n'),
    'not-checked crm.txt:18',
  ],
  'the last line of a pager': [{ ...pacemaker, 'crm.txt': `${crm}(END)\n` }, 'not-checked crm.txt:18'],
  'pcs in a list of packages': [
    { 'corosync.conf': corosync, 'a.sh': `apt-get install pcs resource-agents\n${address}` },
    'no-fencing! a.sh:1',
  ],
  'a link that was saved as a file': [
    {
      ...edited(
        pacemaker,
        'crm.txt',
        /$/,
        'property stonith-timeout=20 priority-fencing-delay=30\nrsc_defaults priority=1\n',
      ),
      'installed-rpms': 'lists/rpm',
      'lists/rpm': 'pacemaker-2.1.6-1.el9',
    },
  ],
};

describe('the audit of files as people have them', () => {
  for (const [name, [files, ...expected]] of Object.entries(cases))
    it(`finds ${expected.join(', ') || 'nothing'} in: ${name}`, async () => {
      expect(await verdictsOf(files)).to.deep.equal(expected);
    });

  it('refuses 2,000 resources at once, with the limit', async () => {
    const many = Array.from({ length: 2000 }, (_, n) => `primitive r${n} Dummy\n`).join('');
    const { code, stderr } = await typed('audit', folderWith({ 'crm.txt': many }));
    expect([code, stderr.includes('the limit is 250')], stderr).to.deep.equal([64, true]);
  });
});
