import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { ensurePrograms } from '../../../lab/own-vagrant/machines/known-machines.ts';
import { putBack, recoverFromKill, snapshotName } from '../../../lab/own-vagrant/machines/snapshots.ts';
import { parseSurvey, surveyMachines } from '../../../lab/own-vagrant/machines/survey.ts';
import { commonHypervisor } from '../../../lab/own-vagrant/machines/vagrant.ts';
import { ensureWayOutCloses } from '../../../lab/own-vagrant/machines/way-out.ts';
import type { Hardware } from '../../../lab/providers/vagrant/hypervisor.ts';
import { silent } from '../../../lab/util/progress.ts';
import { failureOf } from '../../fakes/failure.ts';
import { fakeHypervisor } from '../providers/vagrant/fake-hypervisor.ts';
import { machineOf } from './known-machine.ts';

const project = { file: join(mkdtempSync(join(tmpdir(), 'project-')), 'Vagrantfile'), targets: [] };
const ids = ['a', 'b'].map((name) => ({
  id: name,
  node: { name, role: 'server' as const, memoryMib: 0, cpus: 1, nics: [] },
}));
const card = (name: string, mac: string, network?: string) => ({ name, mac, network, isBridged: false });

describe("the machines of a user's Vagrant project", () => {
  it('have NICs of any name, in any order, and ports for others', () => {
    const output = `nic enp0s8 08:00:27:00:00:02
nic enp0s3 08:00:27:00:00:01
3: enp0s8    inet 192.168.56.11/24 brd 192.168.56.255 scope global enp0s8
socket 00000000:1538
socket 0100007F:0CEA
socket 00000000000000000000000001000000:0019
socket 00000000000000000000000000000000:1538
`;
    const cards = [card('eth0', '08:00:27:00:00:01'), card('eth1', '08:00:27:00:00:02', 'vboxnet0')];
    expect(parseSurvey(output, cards)).to.deep.include({
      nics: [{ name: 'eth1', guestName: 'enp0s8', mac: '08:00:27:00:00:02', network: 'vboxnet0' }],
      addresses: [{ address: '192.168.56.11/24', nic: 'enp0s8' }],
      ports: [5432],
      hasWriteCache: false,
    });
  });

  const unusable: [Hardware, string][] = [
    [{ nics: [{ ...card('eth1', 'm'), isBridged: true }], unsaved: [] }, 'a has a NIC on a real network'],
    [
      { nics: [], unsaved: ['its disk vdb is raw'] },
      'could not undo what a run does to a: its disk vdb is raw',
    ],
  ];
  for (const [hardware, message] of unusable)
    it(`are refused: ${message}`, async () => {
      const { hypervisor } = fakeHypervisor({ hardware: () => Promise.resolve(hardware) });
      const error = await failureOf(surveyMachines(project, hypervisor, ids, new AbortController().signal));
      expect(error.message).to.include(message);
    });

  it('must all run on VirtualBox, or all on libvirt', () => {
    expect(commonHypervisor(['libvirt', 'libvirt'], project)).to.equal('libvirt');
    for (const providers of [['docker'], ['libvirt', 'virtualbox']])
      expect(() => commonHypervisor(providers, project)).to.throw('lab can only undo its faults');
  });

  it('are refused if their way out cannot be closed, unless the user allows that', () => {
    const machines = [machineOf('a'), machineOf('b', { programs: ['ip'] })];
    const ensure = (allow?: 'all') => () => {
      ensureWayOutCloses({ ...project, allow }, machines);
    };
    expect(ensure())
      .to.throw('cannot keep b from reaching real devices')
      .with.property('hint')
      .includes('allow: all');
    expect(ensure('all')).not.to.throw();
  });

  it('must have the programs of a fault', () => {
    const ensure = (programs: string[]) => () => {
      ensurePrograms([machineOf('a', { programs: ['ip'] })], programs, 'split-brain');
    };
    expect(ensure([])).not.to.throw();
    expect(ensure(['perl', 'nft', 'perl'])).to.throw('a lacks perl and nft, which split-brain needs');
  });
});

describe("lab's snapshot of a Vagrant project", () => {
  it('leaves the machines alone if no command was killed', async () => {
    const { hypervisor, done, snapshots } = fakeHypervisor();
    snapshots.add('mine');
    expect(await recoverFromKill(project, { hypervisor, ids }, silent)).to.equal(undefined);
    expect(done).to.eql([]);
  });

  it('is restored after a kill, but only once the present state is saved', async () => {
    const { hypervisor, done, snapshots } = fakeHypervisor();
    snapshots.add('mine').add(snapshotName);
    const sentence = await recoverFromKill(project, { hypervisor, ids }, silent);
    const [, saved = ''] = snapshots;
    expect(done).to.eql([
      `save ${saved} of a+b`,
      `restore ${snapshotName} of a+b`,
      `delete ${snapshotName} of a+b`,
    ]);
    expect(sentence).to.include(`vagrant snapshot restore ${saved}`);
  });

  it('is not restored if the present state cannot be saved', async () => {
    const { hypervisor, done, snapshots } = fakeHypervisor({
      saveAsTheyAre: () => Promise.reject(new Error('full')),
    });
    snapshots.add(snapshotName);
    expect((await failureOf(recoverFromKill(project, { hypervisor, ids }, silent))).message).to.equal('full');
    expect(done).to.eql([]);
  });

  it('is only deleted if it was not taken of all machines', async () => {
    const { hypervisor, done, states } = fakeHypervisor({ hasSnapshot: () => Promise.resolve(false) });
    states.set('b', 'paused');
    await putBack(project, { hypervisor, ids });
    expect(done).to.eql(['resume b', `delete ${snapshotName} of a+b`]);
  });

  it('stays if it cannot be restored', async () => {
    const { hypervisor, snapshots } = fakeHypervisor({
      restoreSnapshot: () => Promise.reject(new Error('busy')),
    });
    snapshots.add(snapshotName);
    expect((await failureOf(putBack(project, { hypervisor, ids }))).message).to.include('not be put back');
    expect([...snapshots]).to.eql([snapshotName]);
  });
});
