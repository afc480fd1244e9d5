import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { InfrastructureError } from '../../lab/util/errors.ts';
import { virtualboxHypervisor } from '../../lab/providers/virtualbox/hypervisor.ts';
import { parseMachineReadable } from '../../lab/providers/virtualbox/machine-info.ts';
import { requireInfo } from '../../lab/providers/virtualbox/machines.ts';
import { installedTools } from '../../lab/providers/virtualbox/tools.ts';
import { failureOf } from '../fakes/failure.ts';
import { counted, countsOf, makeMachine, placeOf, saveState, type TestMachine } from './harness/machine.ts';

/** Ticks of the BIOS clock a second. */
const ticksPerSecond = 18.2;

describe('snapshots of four VirtualBox machines, through the real VBoxManage', () => {
  const tools = installedTools(process.env);
  const hypervisor = virtualboxHypervisor(tools);
  const machines: TestMachine[] = [];
  const lastCounts = (): number[] => machines.map((machine) => countsOf(machine).at(-1) ?? -1);
  const firstCounts = (): number[] => machines.map((machine) => countsOf(machine)[0] ?? -1);
  const states = async (): Promise<string[]> =>
    await Promise.all(machines.map(({ id }) => hypervisor.state(id)));
  const allCounted = async (least: number): Promise<void> => {
    await Promise.all(machines.map((machine) => counted(machine, least)));
  };

  before(async () => {
    for (const name of ['sv01', 'sv02', 'nfs01', 'nfs02'])
      machines.push(await makeMachine(placeOf(process.env, tools), name));
  });
  after(async () => {
    for (const { id } of machines) {
      await hypervisor.powerOff(id);
      await tools.manage(['unregistervm', id, '--delete']);
    }
  });
  beforeEach(async () => {
    await Promise.all(machines.map(({ id }) => hypervisor.powerOn(id)));
    await allCounted(20);
  });

  it('bring all of them back to one instant, from whatever state, and let them go on together', async () => {
    const earlier = lastCounts();
    await hypervisor.takeSnapshot(machines, 'healthy');
    expect(await states()).to.deep.equal(['running', 'running', 'running', 'running']);
    expect(await hypervisor.hasSnapshot(machines, 'healthy')).to.equal(true);
    const kept = lastCounts();
    await allCounted(Math.max(...kept) + 40);

    const [first, second, third] = machines;
    await hypervisor.powerOff(first?.id ?? '');
    await hypervisor.pause(second?.id ?? '');
    await saveState(tools, third?.id ?? '');
    await hypervisor.restoreSnapshot(machines, 'healthy');
    expect(await states()).to.deep.equal(['running', 'running', 'running', 'running']);
    await Promise.all(machines.map(async (machine, n) => await counted(machine, (kept[n] ?? 0) + 10)));
    firstCounts().forEach((count, n) => {
      expect(count, machines[n]?.node.name ?? '').to.be.within(earlier[n] ?? 0, kept[n] ?? 0);
    });
  });

  it("are deleted from a running machine, and the user's own stay as they were", async () => {
    const [machine] = machines;
    if (machine === undefined) throw new Error('no machine');
    const snapshotsAndFiles = async (): Promise<unknown[]> => {
      const info = parseMachineReadable(await tools.manage(['showvminfo', machine.id, '--machinereadable']));
      const files = await readdir(join(dirname(info.get('CfgFile') ?? ''), 'Snapshots'));
      return [await tools.manage(['snapshot', machine.id, 'list', '--machinereadable']), files.length];
    };
    await tools.manage(['snapshot', machine.id, 'take', 'mine']);
    const before = await snapshotsAndFiles();
    await hypervisor.takeSnapshot([machine], 'brief');
    expect(await hypervisor.hasAnySnapshot(machines, 'brief')).to.equal(true);
    await hypervisor.deleteSnapshot(machines, 'brief');
    expect(await hypervisor.hasAnySnapshot(machines, 'brief')).to.equal(false);
    expect(await snapshotsAndFiles()).to.deep.equal(before);
    expect(await hypervisor.state(machine.id)).to.equal('running');
  });

  it('are taken of machines in any state, which stays as it is [long]', async () => {
    const [first, second, third] = machines;
    await hypervisor.powerOff(first?.id ?? '');
    await hypervisor.pause(second?.id ?? '');
    await saveState(tools, third?.id ?? '');
    await hypervisor.saveAsTheyAre(machines, 'as-found');
    expect(await states()).to.deep.equal(['off', 'paused', 'saved', 'running']);
    expect(await hypervisor.hasSnapshot(machines, 'as-found')).to.equal(true);
  });

  it('give up their name if a later snapshot depends on them, which still works [long]', async () => {
    const [machine] = machines;
    if (machine === undefined) throw new Error('no machine');
    await hypervisor.takeSnapshot([machine], 'start');
    await hypervisor.saveAsTheyAre([machine], 'rescued');
    await hypervisor.restoreSnapshot([machine], 'start');
    await hypervisor.deleteSnapshot([machine], 'start');
    expect(await hypervisor.hasAnySnapshot([machine], 'start')).to.equal(false);
    // These are the commands of `vagrant snapshot restore`.
    await hypervisor.powerOff(machine.id);
    await tools.manage(['snapshot', machine.id, 'restore', 'rescued']);
    expect(await hypervisor.state(machine.id)).to.equal('saved');
  });

  it('would omit some disks, which the hardware lists beside the NICs', async () => {
    const place = placeOf(process.env, tools);
    const { id, node } = await makeMachine(place, 'unfit');
    try {
      expect((await hypervisor.hardware(id)).unsaved).to.deep.equal([]);
      const disk = join(place.folder, 'unfit-data.vdi');
      const attach = ['storageattach', id, '--storagectl', 'IDE', '--port', '1', '--type', 'hdd'];
      await tools.manage(['createmedium', '--filename', disk, '--size', '1']);
      await tools.manage([...attach, '--device', '0', '--medium', disk, '--mtype', 'writethrough']);
      await tools.manage([
        ...[...attach, '--device', '1', '--medium', 'iscsi'],
        ...['--server', '127.0.0.1', '--target', 'iqn.2027-01.test:data'],
      ]);
      await tools.manage([
        ...['modifyvm', id, '--nic2', 'none', '--nic3', 'intnet', '--intnet3', 'ha'],
        ...['--macaddress3', '080027ABCDEF', '--nic4', 'hostonly', '--hostonlyadapter4', 'vboxnet0'],
        ...['--nic5', 'natnetwork', '--nat-network5', 'out', '--nic6', 'bridged', '--bridgeadapter6', 'lo'],
      ]);
      const { nics, unsaved } = await hypervisor.hardware(id);
      expect(nics.map(({ name, network, isBridged }) => [name, network, isBridged])).to.deep.equal([
        ['eth0', undefined, false],
        ['eth2', 'ha', false],
        ['eth3', 'vboxnet0', false],
        ['eth4', 'out', false],
        ['eth5', 'lo', true],
      ]);
      expect(nics[1]?.mac).to.equal('08:00:27:ab:cd:ef');
      expect(unsaved).to.have.members([
        `its disk ${disk} has the type writethrough`,
        'its disk 127.0.0.1|iqn.2027-01.test:data is an iSCSI target',
      ]);
      const machine = { id, node: { ...node, nics: nics.map(({ name }) => ({ name, network: 'lan' })) } };
      await hypervisor.link(machine, 'eth0', 'down');
      expect(await hypervisor.linkState(machine, 'eth0')).to.equal('down');
      expect(await hypervisor.linkState(machine, 'eth2')).to.equal('up');
    } finally {
      await tools.manage(['unregistervm', id]);
    }
  });

  it('let all go within a second of each other [long]', async () => {
    await hypervisor.takeSnapshot(machines, 'together');
    const before = lastCounts();
    await hypervisor.restoreSnapshot(machines, 'together');
    await Promise.all(machines.map(async (machine, n) => await counted(machine, (before[n] ?? 0) + 20)));
    const progress = lastCounts().map((count, n) => count - (firstCounts()[n] ?? 0));
    expect(Math.max(...progress) - Math.min(...progress), progress.join(' ')).to.be.below(ticksPerSecond);
  });

  it('replace an older one of their name [long]', async () => {
    await hypervisor.takeSnapshot(machines, 'again');
    const early = Math.max(...lastCounts());
    await allCounted(early + 40);
    await hypervisor.takeSnapshot(machines, 'again');
    for (const { id } of machines) {
      const names = (await requireInfo(tools, id)).snapshots.map(({ name }) => name);
      expect(names.filter((name) => name === 'again')).to.have.lengthOf(1);
    }
    await hypervisor.restoreSnapshot(machines, 'again');
    await Promise.all(machines.map((machine) => counted(machine, early)));
    for (const count of firstCounts()) expect(count).to.be.above(early);
  });

  it('can be gone back to as often as one likes, and replace one that others were made from [long]', async () => {
    await hypervisor.takeSnapshot(machines, 'base');
    await hypervisor.takeSnapshot(machines, 'one');
    await hypervisor.restoreSnapshot(machines, 'base');
    await hypervisor.takeSnapshot(machines, 'two');
    await hypervisor.restoreSnapshot(machines, 'base');
    await hypervisor.takeSnapshot(machines, 'base');
    for (const { id } of machines) {
      const names = (await requireInfo(tools, id)).snapshots.map(({ name }) => name);
      expect(names.filter((name) => name === 'base')).to.have.lengthOf(1);
    }
    for (const name of ['one', 'two', 'base', 'base']) await hypervisor.restoreSnapshot(machines, name);
    expect(await states()).to.deep.equal(['running', 'running', 'running', 'running']);
  });

  it('bring back the cables as they were [long]', async () => {
    const [machine] = machines;
    if (machine === undefined) throw new Error('no machine');
    await hypervisor.takeSnapshot(machines, 'plugged');
    await hypervisor.link(machine, 'eth1', 'down');
    await hypervisor.restoreSnapshot(machines, 'plugged');
    expect(await hypervisor.linkState(machine, 'eth1')).to.equal('up');
  });

  it('are not there when one machine lacks its own, or has one from another moment', async () => {
    const [alone, ...others] = machines;
    if (alone === undefined) throw new Error('no machine');
    await hypervisor.takeSnapshot([alone], 'torn');
    expect(await hypervisor.hasSnapshot(machines, 'torn')).to.equal(false);
    await hypervisor.takeSnapshot(others, 'torn');
    expect(await hypervisor.hasSnapshot(machines, 'torn')).to.equal(false);
    const failure = await failureOf(hypervisor.restoreSnapshot(machines, 'torn'));
    expect(failure).to.be.instanceOf(InfrastructureError);
    expect(failure.message).to.contain('torn');
    expect(await states()).to.deep.equal(['running', 'running', 'running', 'running']);
  });

  it('made by hand under the same name are not mistaken for them', async () => {
    for (const { id } of machines) await tools.manage(['snapshot', id, 'take', 'by-hand']);
    expect(await hypervisor.hasSnapshot(machines, 'by-hand')).to.equal(false);
  });

  it('are not taken while a node is off, and nothing is left standing still', async () => {
    const [machine] = machines;
    await hypervisor.powerOff(machine?.id ?? '');
    const failure = await failureOf(hypervisor.takeSnapshot(machines, 'off'));
    expect(failure.message).to.contain('sv01');
    expect((await states()).slice(1)).to.deep.equal(['running', 'running', 'running']);
    expect(await hypervisor.hasSnapshot(machines.slice(1), 'off')).to.equal(false);
  });
});
