import { expect } from 'chai';
import type { Files } from '../../own-clusters/files.ts';
import { auditWithStoredAnswers } from './audit-files.ts';
import { corosync, grove, ipmi, address } from './grove.ts';

const on = 'pcs property set stonith-enabled=true';
const off = 'pcs property set stonith-enabled=false';
const service = [
  'pcs resource defaults update resource-stickiness=100',
  'pcs resource create fs Filesystem device=/dev/sdb1 directory=/srv/shop fstype=ext4 --group shop',
  'pcs resource create addr IPaddr2 ip=192.0.2.50 cidr_netmask=24 --group shop',
];
const device = 'pcs stonith create off fence_xvm pcmk_host_map="ash:vm-ash;yew:vm-yew"';
const sound = [`${device} pcmk_delay_base=ash:9s`, ...service];

/** The given lines start at line 2, and a sound cluster follows them. */
const before = (...lines: string[]): Files => ({
  ...corosync,
  'setup.sh': ['#!/bin/sh', ...lines, ...sound].join('\n'),
});
const script = (...lines: string[]): Files => ({
  ...corosync,
  'setup.sh': ['#!/bin/sh', ...lines].join('\n'),
});
const setUp = (nodes: string, ...more: string[]): Files => ({
  'setup.sh': [`pcs cluster setup ${nodes}`, device, ...service, ...more].join('\n'),
});
const statements = [
  'property stonith-enabled=false',
  'primitive addr IPaddr2 params ip=${ADDR} cidr_netmask=24',
];
const forCrmsh = (opener: string, closer = 'EOF') =>
  script('ADDR=192.0.2.50', 'apt-get -y install crmsh', opener, ...statements, 'commit', closer, 'echo done');

const cases: Record<string, [Files, ...string[]]> = {
  'a function that nothing calls': [before(off, `go_live() {\n  ${on}\n}`), 'no-fencing! setup.sh:2'],
  'a function that is called': [before(`go_live() { ${on}; }`, off, 'go_live')],
  'an uncalled function with the same line as a command that runs': [
    before(`f() { ${off}; }`, off),
    'no-fencing! setup.sh:3',
  ],
  'both branches of an if': [
    before('if [ "$1" = test ]; then', off, 'else', on, 'fi'),
    'not-checked setup.sh:3',
  ],
  'an if that the script decides': [
    before('MODE=test', `if [ $MODE = test ]; then ${off}; else ${on}; fi`),
    'no-fencing! setup.sh:3',
  ],
  'a command after &&': [
    before(off, `ping -c1 ipmi && ${on}`),
    'no-fencing! setup.sh:2',
    'not-checked setup.sh:3',
  ],
  'a command after exit': [script(...sound, off, 'exit 0', on), 'no-fencing! setup.sh:6'],
  'a here-document as a comment': [before(off, ": <<'END'", on, 'END'), 'no-fencing! setup.sh:2'],
  'a command that is only printed': [before(off, `echo "Now run: ${on}"`), 'no-fencing! setup.sh:2'],
  'a command that is printed for a shell': [before(`printf '${off}' | sh`), 'not-checked setup.sh:2'],
  'a command on another host': [before(`ssh yew ${off}`), 'not-checked setup.sh:2'],
  'a loop over known nodes': [
    script(
      'for n in ash yew; do',
      'pcs stonith create off-$n fence_xvm pcmk_host_list=$n',
      'done',
      ...service,
    ),
    'fence-race setup.sh:3',
  ],
  'a wrapper function': [before('run() { echo "$@"; "$@"; }', `run ${off}`), 'no-fencing! setup.sh:3'],
  'an if without its end': [script(...sound, 'if ready; then', 'sleep 1'), 'not-checked setup.sh:7'],
  'a second script with nothing but a condition': [
    { ...before(), 'test.sh': `[ -n "$TEST" ] && ${off}` },
    'not-checked test.sh:1',
  ],
  'a script that another one may run': [
    { ...before(off), 'zz-live.sh': on, 'all.sh': './setup.sh\nif ready; then sh zz-live.sh; fi' },
    'no-fencing! setup.sh:2',
    'not-checked all.sh:2',
    'not-checked zz-live.sh:1',
  ],
  'a function of another script': [
    { ...before('. ./lib.sh', 'unfence'), 'lib.sh': `unfence() {\n${off}\n}` },
    'not-checked setup.sh:3',
  ],
  'a script that is missing': [before('./more.sh'), 'not-checked setup.sh:2'],
  'a file that may be written': [
    before('if ready; then cat >/etc/exports <<EOF', '/srv/shop *(rw,async)', 'EOF', 'fi'),
    'not-checked setup.sh:2',
  ],
  'a file that a shell under sudo writes': [
    before("sudo sh -c 'cat >/etc/exports' <<EOF", '/srv/shop *(rw,async)', 'EOF'),
    'async-export! setup.sh:3',
    'unmanaged-export setup.sh:3',
  ],
  ...Object.fromEntries(
    [
      'cat <<EOF | crm configure',
      'cat <<EOF | tee /tmp/log | sudo crm -F configure',
      'crm configure load update - <<EOF',
      '/usr/sbin/crm configure <<-EOF >/dev/null 2>&1',
    ].map((opener) => [opener, [forCrmsh(opener), 'no-fencing setup.sh:5']]),
  ),
  'a here-document that sed changes on its way': [
    forCrmsh('cat <<EOF | sed s/false/true/ | crm configure'),
    'not-checked setup.sh:4',
    'not-checked setup.sh:1',
  ],
  'crm in a function and a loop': [
    script(
      'add() { crm configure primitive $1 IPaddr2 params ip=$2; }',
      'for n in 1 2; do add a$n 192.0.2.5$n; done',
      'crm configure group all a1 a2',
      'echo "property stonith-enabled=false" | crm configure',
      'live() { crm configure property stonith-enabled=true; }',
    ),
    'no-fencing setup.sh:5',
  ],
  'an unknown variable in quotes': [
    script(
      `crm configure ${address}`,
      'crm configure primitive off stonith:fence_apc params pcmk_host_list="$A $B" pcmk_delay_base=ash:9s',
    ),
    'placeholder setup.sh:3',
  ],
  'pcs cluster setup with two nodes': [setUp('grove --start ash yew'), 'fence-race setup.sh:2'],
  'pcs cluster setup and the corosync.conf that it replaces': [
    {
      ...setUp('grove --start ash yew'),
      'corosync.conf':
        'totem {\nversion: 2\n}\nquorum {\nprovider: corosync_votequorum\nexpected_votes: 5\n}\n',
    },
    'not-checked corosync.conf:1',
    'fence-race setup.sh:2',
  ],
  'pcs cluster setup of pcs 0.9': [setUp('--name grove ash,ash-b yew,yew-b'), 'fence-race setup.sh:2'],
  'pcs cluster setup with three nodes': [
    setUp('grove ash yew oak', 'pcs stonith create off-oak fence_xvm pcmk_host_list=oak'),
  ],
  'a quorum device without an algorithm, which pcs refuses': [
    setUp('grove ash yew', 'pcs quorum device add model net host=oak'),
    'not-checked setup.sh:6',
  ],
};

describe('the audit of setup scripts', function () {
  const { findingsOf, verdictsOf } = auditWithStoredAnswers(this, 'scripts');
  const notesOf = async (files: Files, wanted: string) =>
    (await findingsOf(files)).filter(({ id }) => id === wanted);

  for (const [name, [files, ...expected]] of Object.entries(cases))
    it(`finds ${expected.join(', ') || 'nothing'} in: ${name}`, async () => {
      expect(await verdictsOf(files)).to.deep.equal(expected);
    });

  it('counts the links of pcs cluster setup', async () => {
    const twoLinks = 'grove ash addr=192.0.2.11 addr=198.51.100.11 yew addr=192.0.2.12 addr=198.51.100.12';
    expect(await notesOf(setUp('grove --start ash yew'), 'one-link')).to.have.length(1);
    expect(await notesOf(setUp(twoLinks), 'one-link')).to.deep.equal([]);
  });

  it('does not say that fencing is on if a command that it leaves out may switch it off', async () => {
    const unsure = script(...service, `ready && ${off}`);
    expect(await notesOf(unsure, 'no-fencing')).to.deep.equal([]);
    expect((await notesOf(unsure, 'not-checked')).map(({ message }) => message)).to.include(
      'lab could read only a part of the configuration, and cannot tell whether the servers are fenced.',
    );
    const [sure] = await notesOf(script(...service), 'no-fencing');
    expect(sure?.message).to.contain('Fencing is on');
  });

  it('says once that it leaves out several commands', async () => {
    const messagesOf = async (...lines: string[]) =>
      (await notesOf(before(...lines), 'not-checked')).map(({ message }) => message);
    expect(await messagesOf('if [ $(hostname) = ash ]; then', off, on, 'fi')).to.deep.equal([
      'The commands in lines 3, 4 change the cluster, but may or may not run, so lab leaves them out.',
    ]);
    expect(await messagesOf(`ssh yew ${off}`, `ssh yew ${on}`)).to.deep.equal([
      'The commands in lines 2, 3 can change the cluster, but lab ignores them.',
    ]);
    expect(await messagesOf(`for n in 1 2; do ready && ${off}; done`)).to.deep.equal([
      'This command changes the cluster, but may or may not run, so lab leaves it out.',
    ]);
  });

  it('names the function that it leaves out', async () => {
    const [note] = await notesOf(before(off, `go_live() {\n  ${on}\n}`), 'not-read');
    expect(note).to.include({
      line: 4,
      message: 'This script never calls the function go_live, so lab leaves out its commands.',
    });
  });

  it('does not call the settings of a logger a log, or a script notes', async () => {
    const others = { 'rsyslog.conf': '*.* @loghost\n', 'disk.sh': '#!/bin/sh\ndrbdadm up shop\n' };
    const notes = await notesOf({ ...grove(...ipmi, address), ...others }, 'not-read');
    expect(notes.map(({ message }) => message)).to.deep.equal([
      'lab did not use disk.sh: a script with commands, which were not checked.',
      'lab did not use rsyslog.conf: not recognised as cluster configuration.',
    ]);
  });

  it('lists every file that it does not use, with the reason', async () => {
    const many = Object.fromEntries(Array.from({ length: 9 }, (_, n) => [`plan${n}.txt`, 'two racks']));
    const notes = await notesOf(
      {
        ...grove(...ipmi, address),
        ...many,
        'old/corosync.conf': corosync['corosync.conf'],
        'corosync.log': 'lost',
        'crm.txt.bak': address,
        'etc/fstab': '/dev/sda1 / ext4 defaults\n',
        'etc/init.d/shop': '#!/bin/sh\n',
        'etc/nfs.conf': '[nfsd]\nthreads=8\n',
      },
      'not-read',
    );
    expect(notes.map(({ message }) => message)).to.deep.equal([
      'This file is not used, because it is a copy of corosync.conf.',
      'lab did not use corosync.log: a log.',
      'lab did not use crm.txt.bak: by its name, a note, a backup or the like.',
      `lab did not use ${Object.keys(many).slice(0, 8).join(', ')} and 1 more: not recognised as cluster configuration.`,
      'lab did not use etc/fstab: the cluster mounts nothing.',
      'lab did not use etc/init.d/shop: no resource, handler or script calls it.',
      'lab did not use etc/nfs.conf: the cluster has no NFS server.',
    ]);
    expect(notes[3]?.files).to.deep.equal(Object.keys(many));
  });
});
