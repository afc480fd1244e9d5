import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { installedVirsh, libvirtHypervisor } from '../../lab/providers/libvirt/hypervisor.ts';
import type { MachineId } from '../../lab/providers/vagrant/hypervisor.ts';
import { failureOf } from '../fakes/failure.ts';

const virsh = (...words: string[]): Promise<string> => installedVirsh(words);
const nic = (type: string, source = ''): string =>
  `<interface type='${type}'>${source}<model type='virtio'/><rom enabled='no'/></interface>`;

describe("a user's machines, through the real virsh", () => {
  const libvirt = libvirtHypervisor();
  const cleanUp = new AsyncDisposableStack();
  let folder: string;
  let machine: MachineId;

  async function disk(name: string, device: string, format: string, more = ''): Promise<string> {
    const file = join(folder, `${name}-${device}`);
    await execa('qemu-img', ['create', '-f', format, file, '1M']);
    return `<disk type='file'><driver type='${format}' cache='unsafe'/><source file='${file}'/>
      <target dev='${device}' bus='virtio'/>${more}</disk>`;
  }

  /** Starts a machine that has no operating system. */
  async function start(name: string, devices: string[]): Promise<MachineId> {
    const file = join(folder, `${name}.xml`);
    await writeFile(
      file,
      `<domain type='qemu'><name>${name}</name><memory unit='MiB'>16</memory>
      <os><type arch='x86_64'>hvm</type></os><devices>${devices.join('')}</devices></domain>`,
    );
    await virsh('define', file);
    cleanUp.defer(async () => {
      await libvirt.powerOff(name);
      await virsh('undefine', name, '--snapshots-metadata', '--managed-save');
    });
    await libvirt.powerOn(name);
    const nics = [{ name: 'eth0', network: 'lan' }];
    return { id: name, node: { name, role: 'server', memoryMib: 16, cpus: 1, nics } };
  }

  async function createNetwork(name: string, settings: string): Promise<void> {
    const file = join(folder, `${name}.xml`);
    await writeFile(file, `<network><name>${name}</name>${settings}</network>`);
    await virsh('net-create', file);
    cleanUp.defer(async () => {
      await virsh('net-destroy', name);
    });
  }

  async function snapshots(): Promise<{ tree: string; current: string; inDisk: string[] }> {
    const { stdout } = await execa('qemu-img', ['snapshot', '-U', '-l', join(folder, 'own-db1-vda')]);
    return {
      tree: await virsh('snapshot-list', machine.id, '--tree'),
      current: await virsh('snapshot-current', machine.id, '--name'),
      inDisk: stdout.match(/^\d+ +\S+/gm) ?? [],
    };
  }

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'lab-own-machines-'));
    cleanUp.defer(() => rm(folder, { recursive: true }));
    await createNetwork('own-private', "<bridge name='own0' stp='off'/>");
    await createNetwork('own-public', "<forward mode='bridge'/><bridge name='own0'/>");
    machine = await start('own-db1', [
      await disk('own-db1', 'vda', 'qcow2'),
      await disk('own-db1', 'vdb', 'raw', '<readonly/>'),
      nic('network', "<source network='own-private'/>"),
      nic('user'),
    ]);
    for (const name of ['first', 'second']) await virsh('snapshot-create-as', machine.id, name);
    await virsh('snapshot-current', machine.id, 'first');
  });
  after(() => cleanUp.disposeAsync());

  it('show their networks, and nothing unsaved if the only raw disk is read-only', async () => {
    const { nics, unsaved } = await libvirt.hardware(machine.id);
    expect(nics.map(({ name, network, isBridged }) => [name, network, isBridged])).to.deep.equal([
      ['eth0', 'own-private', false],
      ['eth1', undefined, false],
    ]);
    expect(unsaved).to.deep.equal([]);
  });

  it('show a bridged network, and a disk that prevents a snapshot', async () => {
    const unfit = await start('own-db2', [
      await disk('own-db2', 'vda', 'qcow2'),
      await disk('own-db2', 'vdb', 'raw'),
      nic('network', "<source network='own-public'/>"),
    ]);
    const { nics, unsaved } = await libvirt.hardware(unfit.id);
    expect(nics[0]).to.include({ network: 'own-public', isBridged: true });
    expect(unsaved).to.deep.equal(['its disk vdb is in the format raw']);
    expect((await failureOf(libvirt.takeSnapshot([unfit], 'lab'))).message).to.include('vdb');
    await libvirt.powerOff(unfit.id);
  });

  for (const [state, command] of [
    ['saved', 'managedsave'],
    ['running [long]', 'domstate'],
    ['paused [long]', 'suspend'],
    ['off [long]', 'destroy'],
  ] as const)
    it(`keep their own snapshots, and get their cables back when they are ${state}`, async () => {
      const isPulledAtNextStart = async (): Promise<boolean> =>
        (await virsh('dumpxml', machine.id, '--inactive')).includes("<link state='down'/>");
      const before = await snapshots();
      await libvirt.takeSnapshot([machine], 'lab');
      expect(await libvirt.hasAnySnapshot([machine], 'lab')).to.equal(true);
      await libvirt.link(machine, 'eth0', 'down');
      expect(await isPulledAtNextStart()).to.equal(true);
      await virsh(command, machine.id);

      await libvirt.restoreSnapshot([machine], 'lab');
      expect(await libvirt.linkState(machine, 'eth0')).to.equal('up');
      expect(await isPulledAtNextStart()).to.equal(false);
      expect(await virsh('dominfo', machine.id)).to.match(/^Managed save: +no$/m);

      for (let i = 0; i < 2; i++) await libvirt.deleteSnapshot([machine], 'lab');
      expect(await libvirt.hasAnySnapshot([machine], 'lab')).to.equal(false);
      expect(await snapshots()).to.deep.equal(before);
      expect(await libvirt.state(machine.id)).to.equal('running');
    });

  for (const [state, command, restored] of [
    ['running', 'domstate', 'running'],
    ['paused', 'suspend', 'paused'],
    ['off', 'destroy', 'off'],
    ['saved', 'managedsave', 'paused'],
  ] as const)
    it(`are saved while they are ${state}, and stay so${state === 'running' ? '' : ' [long]'}`, async () => {
      const status = async (): Promise<unknown> =>
        (await virsh('dominfo', machine.id)).match(/^(?:State|Managed save):.*/gm);
      await libvirt.powerOn(machine.id);
      await virsh(command, machine.id);
      const before = await status();
      await libvirt.saveAsTheyAre([machine], state);
      expect(await status()).to.deep.equal(before);
      // This is what `vagrant snapshot restore` asks of libvirt.
      await virsh('snapshot-revert', machine.id, state, '--force');
      expect(await libvirt.state(machine.id)).to.equal(restored);
    });
});
