import { expect } from 'chai';
import { execa } from 'execa';
import { existsSync } from 'node:fs';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parseMachineReadable } from '../../lab/providers/virtualbox/machine-info.ts';
import { heartbeatSarge } from '../../provisioners/heartbeat-sarge.ts';
import { standaloneFiles } from '../fixtures/vagrant-labs.ts';
import { writeTinyImage } from '../vagrant/tiny-image.ts';
import { allMachines, openVagrantRoom, type VagrantRoom } from './harness/lab.ts';

/**
 * Calls the real VBoxManage, except for startvm. Intel machines run in the interpreter. ARM machines cannot
 * run here, so it writes the console output of their first boot itself.
 */
const wrapper = (arch: string, real: string, console: string) => `#!/bin/sh
case ${arch}-$1-$2 in
  amd64-startvm-lab-base-*) ${real} modifyvm "$2" --vm-execution-engine=interpreter ;;
  arm64-startvm-lab-base-*) echo lab-done >${console}; exit ;;
  *-startvm-*) exit 1 ;;
esac
exec ${real} "$@"
`;

for (const arch of ['amd64', 'arm64'])
  describe(`a base box for VirtualBox on ${arch}, from an image with only a boot sector`, function () {
    this.timeout(600_000);
    let room: VagrantRoom;
    const at = (...path: string[]) => join(room.folder, ...path);
    const image = () => at('cloud', 'bookworm', 'latest', `debian-12-generic-${arch}.qcow2`);
    const vagrant = (...words: string[]) => {
      const env = {
        LAB_CLOUD_IMAGE: at('cloud'),
        VAGRANT_DEFAULT_PROVIDER: 'virtualbox',
        PROCESSOR_IDENTIFIER: arch === 'arm64' ? 'ARMv8 (64-bit)' : 'Intel64',
        PATH: `${at('bin')}:${process.env['PATH'] ?? ''}`,
      };
      return execa('vagrant', words, {
        ...{ cwd: at('my cluster'), env },
        ...{ all: true, reject: false, stdin: 'ignore', timeout: 300_000 },
      });
    };
    const leftovers = async () => [
      ...(await allMachines(room.tools)).filter(
        (name) => name.startsWith('lab-base-') && !name.includes('_'),
      ),
      ...((await room.tools.manage(['list', 'hdds'])).match(/.*(?:work-virtualbox|\.qcow2).*/g) ?? []),
      ...((await room.tools.manage(['list', 'dvds'])).match(/.*seed\.iso/g) ?? []),
      ...(await readdir(at('vagrant-home', 'lab'))).filter((name) => name !== 'lock'),
    ];

    before(async () => {
      room = await openVagrantRoom(`base-${arch}`);
      for (const { path, text } of standaloneFiles(heartbeatSarge, 'current', 'virtualbox', {
        realDisks: true,
      })) {
        await mkdir(dirname(at('my cluster', path)), { recursive: true });
        await writeFile(at('my cluster', path), text);
      }
      await mkdir(at('bin'));
      const real = (await execa('which', ['VBoxManage'])).stdout;
      const console = at('vagrant-home', 'lab', 'work-virtualbox', 'console.log');
      await writeFile(at('bin', 'VBoxManage'), wrapper(arch, real, console), { mode: 0o755 });
    });
    after(async () => {
      await vagrant('destroy', '--force');
      await room.close();
    });

    if (arch === 'amd64')
      it('is not added if the first boot fails, and leaves nothing in VirtualBox', async () => {
        await writeTinyImage(image(), 'lab-log: E: 4711\n');
        const { exitCode, all } = await vagrant('up', 'nfs01');
        expect([exitCode, all.includes('E: 4711')], all).to.deep.equal([1, true]);
        expect(existsSync(at('vagrant-home', 'boxes', 'lab-base-debian-12'))).to.equal(false);
        expect(await leftovers()).to.deep.equal([]);
      });

    it('is converted, exported and imported, and its machines get their disks', async () => {
      await writeTinyImage(image());
      // The machine is made, but not started.
      const { all } = await vagrant('up', 'nfs01');
      expect(await allMachines(room.tools), all).to.include('heartbeat-sarge-nfs01');
      const info = parseMachineReadable(
        await room.tools.manage(['showvminfo', 'heartbeat-sarge-nfs01', '--machinereadable']),
      );
      const disks = [...info].filter(([key, value]) => /^\w+-\d+-0$/.test(key) && value !== 'none');
      const [system, first, second] =
        arch === 'arm64'
          ? ['VirtioSCSI-0', 'VirtioSCSI-1', 'VirtioSCSI-2']
          : ['SATA-0', 'Disks-0', 'Disks-1'];
      expect(
        disks.map(([key]) => key),
        all,
      ).to.deep.equal([system, first, second].map((port) => `${port}-0`));
      expect(Object.fromEntries(info)).to.include({
        platformArchitecture: arch === 'arm64' ? 'ARM' : 'x86',
        firmware: arch === 'arm64' ? 'EFI' : 'BIOS',
        uart1: 'off',
      });
      const medium = await room.tools.manage(['showmediuminfo', info.get(`${system}-0`) ?? '']);
      expect(medium).to.match(/^Capacity: +10240 MBytes$/m);
      expect(await leftovers()).to.deep.equal([]);
    });
  });
