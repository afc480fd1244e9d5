import { expect } from 'chai';
import { HostError, InfrastructureError, TimeoutError } from '../../../../lab/util/errors.ts';
import { libvirtHypervisor } from '../../../../lab/providers/libvirt/hypervisor.ts';
import type { Hypervisor, MachineId } from '../../../../lab/providers/vagrant/hypervisor.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { FakeVirsh } from './fake-virsh.ts';

describe('the hypervisor libvirt', () => {
  let virsh: FakeVirsh;
  let libvirt: Hypervisor;
  let nfs01: MachineId;
  beforeEach(() => {
    virsh = new FakeVirsh();
    libvirt = libvirtHypervisor(virsh.run);
    [nfs01] = virsh.machines as [MachineId];
  });

  const states = () => [...virsh.domains.values()].map(({ state }) => state);

  describe('the state of a libvirt machine', () => {
    for (const [word, state] of [
      ['running', 'running'],
      ['idle', 'running'],
      ['in shutdown', 'running'],
      ['paused', 'paused'],
      ['pmsuspended', 'paused'],
      ['shut off', 'off'],
      ['crashed', 'off'],
    ] as const)
      it(`is ${state} when virsh prints ${word}`, async () => {
        virsh.domain('nfs01').state = word;
        expect(await libvirt.state('nfs01')).to.equal(state);
      });

    it('is missing when the domain does not exist', async () => {
      expect(await libvirt.state('gone')).to.equal('missing');
    });

    for (const word of ['no state', '', 'toString'])
      it(`is an error when virsh prints ${JSON.stringify(word)}`, async () => {
        virsh.domain('nfs01').state = word;
        const error = await failureOf(libvirt.state('nfs01'));
        expect(error).to.be.instanceOf(InfrastructureError);
        expect(error.message).to.include(JSON.stringify(word));
      });

    it('is an error when the daemon does not answer', async () => {
      virsh.refusals.set('', new HostError('libvirt does not answer'));
      expect(await failureOf(libvirt.state('nfs01'))).to.be.instanceOf(HostError);
    });
  });

  describe('power and pause with libvirt', () => {
    it('cuts the power once, and ignores machines that are off or missing', async () => {
      virsh.domain('nfs02').state = 'paused';
      for (const id of ['nfs01', 'nfs01', 'nfs02', 'gone']) await libvirt.powerOff(id);
      expect(virsh.done).to.deep.equal(['destroy nfs01', 'destroy nfs02']);
      expect(states()).to.deep.equal(['shut off', 'shut off']);
    });

    it('accepts a machine that goes off just before its power is cut', async () => {
      virsh.before = (command) => {
        if (command === 'destroy nfs01') virsh.domain('nfs01').state = 'shut off';
      };
      await libvirt.powerOff('nfs01');
      expect(virsh.done).to.deep.equal(['destroy nfs01']);
    });

    it('reports why libvirt refuses', async () => {
      virsh.refusals.set('destroy', 'device is busy');
      const error = await failureOf(libvirt.powerOff('nfs01'));
      expect(error).to.be.instanceOf(InfrastructureError);
      expect(error.message).to.equal('virsh destroy nfs01: device is busy');
    });

    for (const [state, commands] of [
      ['running', []],
      ['paused', ['resume nfs01']],
      ['shut off', ['start nfs01']],
    ] as const)
      it(`powers on a machine that is ${state}`, async () => {
        virsh.domain('nfs01').state = state;
        await libvirt.powerOn('nfs01');
        expect(virsh.done).to.deep.equal(commands);
        expect(virsh.domain('nfs01').state).to.equal('running');
      });

    it('cannot power on a missing machine', async () => {
      const error = await failureOf(libvirt.powerOn('gone'));
      expect(error).to.be.instanceOf(InfrastructureError).and.not.instanceOf(TimeoutError);
      expect(error.message).to.include("failed to get domain 'gone'");
    });

    it('pauses and resumes once', async () => {
      for (let i = 0; i < 2; i++) await libvirt.pause('nfs01');
      expect(states()).to.deep.equal(['paused', 'running']);
      for (let i = 0; i < 2; i++) await libvirt.resume('nfs01');
      expect(virsh.done).to.deep.equal(['suspend nfs01', 'resume nfs01']);
    });

    it('cannot pause or resume a machine that is off', async () => {
      virsh.domain('nfs01').state = 'shut off';
      for (const call of ['pause', 'resume'] as const)
        expect((await failureOf(libvirt[call]('nfs01'))).message).to.include('domain is not running');
    });
  });

  describe('a network cable with libvirt', () => {
    it('is unplugged now and for the next start', async () => {
      await libvirt.link(nfs01, 'eth1', 'down');
      expect(virsh.done).to.deep.equal([
        'domif-setlink nfs01 52:54:00:00:00:01 down --config',
        'domif-setlink nfs01 52:54:00:00:00:01 down',
      ]);
      expect([await libvirt.linkState(nfs01, 'eth1'), await libvirt.linkState(nfs01, 'eth2')]).to.deep.equal([
        'down',
        'up',
      ]);
    });

    it('stays unplugged after a power cycle', async () => {
      await libvirt.link(nfs01, 'eth1', 'down');
      await libvirt.powerOff('nfs01');
      expect(await libvirt.linkState(nfs01, 'eth1')).to.equal('down');
      await libvirt.powerOn('nfs01');
      expect(await libvirt.linkState(nfs01, 'eth1')).to.equal('down');
      await libvirt.link(nfs01, 'eth1', 'up');
      await libvirt.powerOff('nfs01');
      await libvirt.powerOn('nfs01');
      expect(await libvirt.linkState(nfs01, 'eth1')).to.equal('up');
    });

    it('is unplugged only for the next start while the machine is off', async () => {
      await libvirt.powerOff('nfs01');
      await libvirt.link(nfs01, 'eth1', 'down');
      expect(virsh.done.slice(1)).to.deep.equal(['domif-setlink nfs01 52:54:00:00:00:01 down --config']);
    });

    it('is checked: libvirt may report success without a change', async () => {
      virsh.before = (command) => {
        if (command.startsWith('dumpxml')) virsh.domain('nfs01').live = ['up', 'up'];
      };
      const error = await failureOf(libvirt.link(nfs01, 'eth1', 'down'));
      expect(error).to.be.instanceOf(InfrastructureError);
      expect(error.message).to.equal('eth1 of nfs01 is up but should be down');
    });

    for (const nic of ['eth0', 'eth3', 'bond0', '--config'])
      it(`is refused for ${nic}, which the node does not have`, async () => {
        const error = await failureOf(libvirt.link(nfs01, nic, 'down'));
        expect(error.message).to.include(`nfs01 has no ${nic}`);
        expect(virsh.done).to.deep.equal([]);
      });

    it('is refused for a NIC that the domain does not have', async () => {
      virsh.domain('nfs01').live = ['up'];
      const error = await failureOf(libvirt.linkState(nfs01, 'eth2'));
      expect(error.message).to.equal('nfs01 has no eth2: its domain lab_nfs01 has 2 interfaces');
    });
  });

  describe('a snapshot with libvirt', () => {
    const verbs = () => virsh.done.map((command) => command.split(' ')[0]);

    it('is taken while all machines are paused', async () => {
      await libvirt.takeSnapshot(virsh.machines, 'healthy');
      expect(verbs()).to.deep.equal(
        ['snapshot-delete', 'suspend', 'snapshot-create-as', 'resume'].flatMap((verb) => [verb, verb]),
      );
      expect(states()).to.deep.equal(['running', 'running']);
    });

    it('replaces the older one of the same name, and no other', async () => {
      for (const name of ['other', 'healthy']) await libvirt.takeSnapshot(virsh.machines, name);
      await libvirt.link(nfs01, 'eth1', 'down');
      await libvirt.takeSnapshot(virsh.machines, 'healthy');
      await libvirt.link(nfs01, 'eth1', 'up');
      expect([...virsh.domain('nfs01').snapshots.keys()]).to.have.members(['healthy', 'other']);
      await libvirt.restoreSnapshot(virsh.machines, 'healthy');
      expect(await libvirt.linkState(nfs01, 'eth1')).to.equal('down');
    });

    it('is not taken when the older one cannot be deleted', async () => {
      virsh.refusals.set('snapshot-delete', 'device is busy');
      expect((await failureOf(libvirt.takeSnapshot(virsh.machines, 'healthy'))).message).to.include('busy');
      expect(verbs()).to.not.include('suspend');
    });

    for (const verb of ['suspend', 'snapshot-create-as'])
      it(`reports why ${verb} failed, after all machines run again`, async () => {
        virsh.refusals.set(`${verb} nfs01`, 'No space left on device');
        const error = await failureOf(libvirt.takeSnapshot(virsh.machines, 'healthy'));
        expect(error.message).to.include('No space left on device');
        expect(states()).to.deep.equal(['running', 'running']);
      });

    it('reports the first error when machines then do not resume either', async () => {
      virsh.refusals.set('snapshot-create-as nfs01', 'the machine died');
      virsh.refusals.set('resume nfs01', 'no memory');
      const error = await failureOf(libvirt.takeSnapshot(virsh.machines, 'healthy'));
      expect(error.message).to.include('the machine died');
      expect(states()).to.deep.equal(['paused', 'running']);
    });

    it('fails when a machine does not resume', async () => {
      virsh.refusals.set('resume nfs02', 'no memory');
      const error = await failureOf(libvirt.takeSnapshot(virsh.machines, 'healthy'));
      expect(error.message).to.include('no memory');
    });

    it('exists when every machine has one of exactly this name', async () => {
      const [, nfs02] = virsh.machines as [MachineId, MachineId];
      await libvirt.takeSnapshot([nfs01], 'healthy');
      await libvirt.takeSnapshot([nfs02], 'healthy-2');
      expect(await libvirt.hasSnapshot([nfs01], 'healthy')).to.equal(true);
      expect(await libvirt.hasSnapshot(virsh.machines, 'healthy')).to.equal(false);
      await libvirt.takeSnapshot([nfs02], 'healthy');
      expect(await libvirt.hasSnapshot(virsh.machines, 'healthy')).to.equal(true);
      expect(await libvirt.hasSnapshot([{ ...nfs01, id: 'gone' }], 'healthy')).to.equal(false);
    });

    for (const state of ['running', 'paused', 'shut off'])
      it(`is restored to machines that are ${state}; they resume when all are restored`, async () => {
        await libvirt.takeSnapshot(virsh.machines, 'healthy');
        virsh.domain('nfs01').state = state;
        virsh.done = [];
        await libvirt.restoreSnapshot(virsh.machines, 'healthy');
        expect(virsh.done).to.deep.equal([
          ...['nfs01', 'nfs02'].map((id) => `snapshot-revert ${id} --snapshotname healthy --paused --force`),
          ...['nfs01', 'nfs02'].map((id) => `managedsave-remove ${id}`),
          ...['nfs01', 'nfs02'].map((id) => `resume ${id}`),
        ]);
        expect(states()).to.deep.equal(['running', 'running']);
      });

    it('is found and deleted if only one machine has it, and others stay', async () => {
      const machines = [...virsh.machines, { ...nfs01, id: 'gone' }];
      for (const name of ['lab-2', 'lab']) await libvirt.takeSnapshot([nfs01], name);
      expect(await libvirt.hasAnySnapshot(machines, 'lab')).to.equal(true);
      await libvirt.deleteSnapshot(machines, 'lab');
      expect(await libvirt.hasAnySnapshot(machines, 'lab')).to.equal(false);
      expect([...virsh.domain('nfs01').snapshots.keys()]).to.deep.equal(['lab-2']);
    });

    it('does not count as absent or deleted when virsh fails', async () => {
      virsh.refusals.set('snapshot-', 'timed out');
      for (const call of ['hasAnySnapshot', 'deleteSnapshot'] as const)
        expect((await failureOf(libvirt[call](virsh.machines, 'lab'))).message).to.include('timed out');
    });

    for (const state of ['running', 'paused', 'shut off'])
      it(`is taken of a machine that is ${state}, without a change of its state`, async () => {
        virsh.domain('nfs01').state = state;
        await libvirt.saveAsTheyAre([nfs01], 'found');
        expect(verbs()).to.deep.equal(['snapshot-delete', 'snapshot-create-as']);
      });

    it('loads the memory of a suspended machine, and saves it again even after an error', async () => {
      Object.assign(virsh.domain('nfs01'), { state: 'shut off', isSaved: true });
      virsh.refusals.set('snapshot-create-as', 'No space left on device');
      expect((await failureOf(libvirt.saveAsTheyAre([nfs01], 'found'))).message).to.include('No space');
      expect(verbs()).to.deep.equal(['snapshot-delete', 'start', 'snapshot-create-as', 'managedsave']);
    });

    it('is not restored when one machine does not have it', async () => {
      await libvirt.takeSnapshot([nfs01], 'healthy');
      virsh.done = [];
      expect(await failureOf(libvirt.restoreSnapshot(virsh.machines, 'healthy'))).to.be.instanceOf(
        InfrastructureError,
      );
      expect(verbs()).to.not.include('resume');
    });
  });

  describe('the facts about libvirt', () => {
    it('are its versions and how the domain runs', async () => {
      expect(await libvirt.facts()).to.deep.equal({ libvirt: '9.0.0', qemu: '7.2.22' });
      expect(await libvirt.accelerator('nfs01')).to.equal('tcg');
    });

    it('leave out versions that virsh does not print', async () => {
      const silent = libvirtHypervisor(() => Promise.resolve('nothing'));
      expect(await silent.facts()).to.deep.equal({});
    });
  });
});
