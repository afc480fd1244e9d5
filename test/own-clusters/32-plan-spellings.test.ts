import { expect } from 'chai';
import { below, edited, filesOf, folderWith, type Files } from './files.ts';
import { findingsOf, typed, verdictsOf } from './typed.ts';

async function planOf(files: Files) {
  const { stdout, stderr } = await typed('plan', folderWith(files));
  return stdout + stderr;
}

describe('a cluster with keepalived', () => {
  const { 'lab.yaml': _, ...plain } = filesOf('keepalived');
  const conf = (from: string | RegExp, to: string) => edited(plain, 'keepalived.conf', from, to);
  const start = (from: string | RegExp, to: string) => edited(plain, 'start.sh', from, to);
  const newFindings = async (files: Files) =>
    (await verdictsOf(files)).filter((each) => !/^(?:no-fencing|stale-takeover)/.test(each));
  const isUnwatched = async (files: Files) =>
    (await findingsOf(folderWith(files))).some(({ id }) => id === 'unwatched');

  for (const command of ['/bin/bash $&', '/usr/bin/env sh -e $&', "/bin/sh -c '$&; true'"])
    it(`may call its scripts as ${command}`, async () => {
      const { stdout } = await typed('plan', folderWith(conf(/\/etc\S+\.sh/g, `"${command}"`)), '--json');
      for (const name of ['start', 'stop']) expect(stdout).to.contain(`"path": "/etc/keepalived/${name}.sh"`);
    });

  for (const call of ['/etc/keepalived/more.sh', '. "$(dirname "$0")/more.sh"'])
    it(`is followed into a helper script: ${call}`, async () => {
      const files = start('set -e', call);
      expect(await newFindings(files)).to.deep.equal(['not-checked start.sh:2']);
      expect(await planOf(files)).to.match(/more\.sh is not among the\s+files/);
      files['more.sh'] = 'drbdadm primary --force web || ./more.sh || ./start.sh\n';
      expect(await newFindings(files)).to.deep.equal(['forced-promotion! more.sh:1']);
      const { stdout } = await typed('plan', folderWith(files), '--json');
      expect(stdout).to.contain('"path": "/etc/keepalived/more.sh"');
    });

  for (const line of ['$ADV=5', '@web1 priority 110'])
    it(`is told that ${line} is not evaluated`, async () => {
      expect(await newFindings(conf(/^.*/, line))).to.deep.equal(['not-checked keepalived.conf:1']);
    });

  it('keeps the options in fstab', async () => {
    const fstab = '/dev/drbd0 /srv/web/ xfs noatime,logbufs=8,nofail 0 0\n';
    expect(await planOf({ ...start('-t ext4 /dev/drbd0 ', ''), fstab })).to.contain(
      '/dev/drbd0 /srv/web xfs noatime,logbufs=8,nofail,noauto 0 0',
    );
    expect(await planOf({ ...start('-t ext4 ', ''), fstab })).to.contain('/srv/web xfs noauto 0 0');
  });

  it('may promote all resources, and start a unit with enable --now', async () => {
    expect((await typed('plan', folderWith(start('primary web', 'primary all')))).code).to.equal(0);
    expect(await isUnwatched(start('start nginx', 'enable --now nginx'))).to.equal(true);
    expect(await isUnwatched(start('start nginx', 'enable nginx'))).to.equal(false);
  });

  it('gets the interfaces that it tracks', async () => {
    expect(await planOf(conf('nopreempt', 'track_interface {\neth5\n}'))).to.match(/eth5,\s+web1/);
  });

  it('is not watched by a track_script that is not defined', async () => {
    const tracking = conf('nopreempt', 'track_script {\nup\n}');
    const defined = edited(
      tracking,
      'keepalived.conf',
      /^/,
      'vrrp_script up {\nscript "/bin/pidof nginx"\n}\n',
    );
    expect([await isUnwatched(tracking), await isUnwatched(defined)]).to.deep.equal([true, false]);
  });
});

describe('a cluster with Pacemaker', () => {
  const plain = filesOf('shared-disk');

  it('is told about changes that its script never pushes', async () => {
    const offline = edited(plain, 'setup.sh', /pcs(?= stonith create)/g, 'pcs -f fence.xml');
    expect(await verdictsOf(offline)).to.deep.equal(['not-checked setup.sh:4']);
    expect(
      await verdictsOf(edited(offline, 'setup.sh', /$/, 'pcs cluster cib-push fence.xml\n')),
    ).to.deep.equal([]);
  });

  it('keeps the votes of its nodes in a generated corosync.conf', async () => {
    const old = edited(plain, 'corosync.conf', 'knet', 'udpu');
    const plan = await planOf(edited(old, 'corosync.conf', 'nodeid: 1', '$&\nquorum_votes: 2'));
    expect(plan)
      .to.contain('cluster_name: lab')
      .and.match(/nodeid: 1\W+quorum_votes: 2/);
  });

  it('needs no DRBD file on a node that only votes', async () => {
    const server = filesOf('three-nodes');
    const { 'files.res': _, ...voter } = server;
    const plan = await planOf({
      ...below('files1', server),
      ...below('files2', server),
      ...below('witness', voter),
    });
    expect(plan).to.contain('corosync_votequorum').and.not.contain('lack files.res');
  });
});

describe("the export for a twin's clients", () => {
  const plain = filesOf('heartbeat-nfs');
  const name = Object.keys(plain).find((each) => each.endsWith('exports')) ?? '';

  for (const [line, chosen] of [
    ['/srv/home/a -rw *(ro)', '/srv/home/b'],
    ['/srv/home/a *(rw,sec=krb5p)', '/srv/home/b'],
    ['/srv/home/a *(rw,sec=krb5p:sys)', '/srv/home/a'],
    ['/srv/home/a\\055z *(rw)', '/srv/home/a-z'],
  ] as const)
    it(`is ${chosen} after ${line}`, async () => {
      expect(await planOf({ ...plain, [name]: `${line}\n/srv/home/b *(rw)\n` })).to.contain(
        `The clients write to ${chosen};`,
      );
    });
});
