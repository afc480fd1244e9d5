import { expect } from 'chai';
import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { editionsOf } from '../../../lab/stack/editions.ts';
import { stacks } from '../../../lab/cli/registry/stacks.ts';
import { inFolder, runLab } from './run-lab.ts';

async function printed(folder: string, argv: readonly string[]): Promise<string> {
  const { stdout, stderr, code } = await runLab(folder, ['vagrantfile', 'heartbeat-sarge', ...argv]);
  expect(stderr).to.equal('');
  expect(code).to.equal(0);
  return stdout;
}

describe('lab vagrantfile', () => {
  it('prints a Vagrantfile for VirtualBox, which makes its box itself', () =>
    inFolder(async (folder) => {
      const text = await printed(folder, []);
      expect(text).to.contain('config.vm.box = "lab-base-debian-12"');
      expect(text).to.contain('class BaseBox').and.contain('SCRIPTS["first-boot.sh"]');
      expect(text).to.not.contain('require_relative');
      expect(text).to.contain('vb.name = "heartbeat-sarge-nfs02"');
      expect(text.match(/provision.{0,9}/g)).to.deep.equal(['provision "mirror"']);
    }));

  it('prints one for libvirt, with the name and the box that were asked for', () =>
    inFolder(async (folder) => {
      const text = await printed(folder, [
        ...['--provider', 'libvirt', '--name', 'second'],
        ...['--box', 'me/mine', '--box-version', '~> 1.0', '--box-url', 'file:///srv/mine.box'],
      ]);
      expect(text).to.contain('config.vm.box = "me/mine"');
      expect(text).to.contain('config.vm.box_version = "~> 1.0"');
      expect(text).to.contain('config.vm.box_url = "file:///srv/mine.box"');
      expect(text).to.contain('libvirt.default_prefix = "second-"');
      expect(text).to.not.contain('BaseBox');
    }));

  it('never names a box that only a registry could find, unless the user asks for a version', () =>
    inFolder(async (folder) => {
      for (const provider of ['virtualbox', 'libvirt']) {
        const of = async (...words: string[]) =>
          await runLab(folder, ['vagrantfile', ...words, '--provider', provider]);
        for (const stack of stacks)
          for (const { edition } of editionsOf(stack)) {
            const { code, stdout, stderr } = await of(stack.name, '--edition', edition);
            if (code === 0)
              expect(stdout).to.match(/BaseBox\.provide|box_url = "https:\/\/cloud\.centos\.org/);
            else if (code !== 69) expect(stderr).to.contain('there is no public Vagrant box');
          }
        expect((await of('heartbeat-sarge', '--set', 'system=debian-13')).stdout).to.contain(
          'system: "debian-13", suite: "trixie"',
        );
        for (const flag of ['--box-version=1', '--box-url=/my.box'])
          expect((await of('heartbeat-sarge', flag)).stdout)
            .to.match(/box = "(bento|debian)\//)
            .and.not.contain('BaseBox');
      }
    }));

  it('names the mirrors of lab.yaml, but neither their logins nor the proxy', () =>
    inFolder(async (folder) => {
      const image = {
        mirror: 'http://me:s3cret@m/debian',
        proxy: 'http://s3cret:8',
        cloudImage: 'my image.qcow2',
      };
      await writeFile(join(folder, 'lab.yaml'), JSON.stringify({ image }));
      expect(await printed(folder, ['--standalone']))
        .to.contain('ENV["LAB_MIRROR"] ||= "http://m/debian"')
        .and.contain(`ENV["LAB_CLOUD_IMAGE"] ||= "${folder}/my image.qcow2"`)
        .and.not.contain('s3cret');
    }));

  it('takes the box of the platform from lab.yaml, without its checksum for another version', () =>
    inFolder(async (folder) => {
      const checksum = 'ab'.repeat(32);
      await writeFile(
        join(folder, 'lab.yaml'),
        `provider: libvirt\nboxes:\n  debian-12:\n    name: our/bookworm\n    version: 1.2.3\n    checksum: {type: sha256, value: ${checksum}}\n`,
      );
      const text = await printed(folder, []);
      expect(text).to.contain('config.vm.provider "libvirt"');
      expect(text).to.contain('config.vm.box = "our/bookworm"');
      expect(text).to.contain(`config.vm.box_download_checksum = "${checksum}"`);
      const other = await printed(folder, ['--box-version', '2.0']);
      expect(other).to.contain('config.vm.box = "our/bookworm"');
      expect(other).to.contain('config.vm.box_version = "2.0"');
      expect(other).to.not.contain('checksum');
    }));

  it('prints the files as JSON', () =>
    inFolder(async (folder) => {
      const result = JSON.parse(await printed(folder, ['--json'])) as { provider: string; files: unknown[] };
      expect(result.provider).to.equal('virtualbox');
      expect(result.files).to.have.length(1);
    }));

  it('writes one script for each role beside a standalone Vagrantfile', () =>
    inFolder(async (folder) => {
      const out = join(folder, 'with space');
      const stdout = await printed(folder, ['--standalone', '--out', out]);
      const scripts = await readdir(join(out, 'scripts'));
      expect(scripts).to.have.members(['common.sh', 'server.sh', 'client.sh', 'first-boot.sh']);
      expect(stdout.trim().split('\n')).to.include.members([
        join(out, 'Vagrantfile'),
        ...scripts.map((name) => join(out, 'scripts', name)),
      ]);
    }));

  it('puts the scripts into the Vagrantfile when it is printed, and flags into its defaults', () =>
    inFolder(async (folder) => {
      const text = await printed(folder, ['--standalone', '--memory', '1024', '--host-access']);
      expect(text).to.contain(`SCRIPTS["server.sh"] = <<~'SCRIPT'`);
      expect(text)
        .to.match(/memory: 1024,/)
        .and.match(/network: "192.168.56"/);
    }));

  for (const [words, message] of [
    ['heartbeat-sarge --cpus 2', '--cpus only applies to a standalone cluster'],
    ['heartbeat-sarge --standalone --memory 1G', '--memory cannot be'],
    ['heartbeat-sarge --standalone --network 192.168.256', '--network cannot be'],
    ['heartbeat-sarge --standalone --servers a,sv03', 'two machines would be called sv03'],
    ['heartbeat-sarge --standalone --edition period --box a/b --clients 3', 'has fixed machines'],
    ['heartbeat-sarge --standalone --edition period --box a/b --disk', 'no loop devices'],
    ['heartbeat-etch-iscsi --standalone --clients 3', '1 to 2'],
    ['pacemaker-nfs --standalone --network 192.168.34.0/24', 'but not 192.168.34'],
  ] as const)
    it(`refuses ${words}`, () =>
      inFolder(async (folder) => {
        const { code, stderr } = await runLab(folder, ['vagrantfile', ...words.split(' ')]);
        expect(stderr).to.contain(message);
        expect(code).to.equal(64);
      }));

  it('leaves a different file alone, unless it is forced', () =>
    inFolder(async (folder) => {
      const file = join(folder, 'out', 'Vagrantfile');
      const out = join(folder, 'out');
      await printed(folder, ['--out', out]);
      await printed(folder, ['--out', 'out']);
      await writeFile(file, '# mine\n');
      const refused = await runLab(folder, ['vagrantfile', 'heartbeat-sarge', '--out', out]);
      expect(refused.code).to.equal(64);
      expect(refused.stderr).to.contain('already exists with different content');
      expect(await readFile(file, 'utf8')).to.equal('# mine\n');
      await printed(folder, ['--out', out, '--force']);
      expect(await readFile(file, 'utf8')).to.contain('Vagrant.configure("2")');
    }));

  it('takes a box for the period edition', () =>
    inFolder(async (folder) => {
      const text = await printed(folder, ['--edition', 'period', '--box', 'me/sarge']);
      expect(text).to.contain('config.vm.box = "me/sarge"');
      expect(text).to.contain('diffie-hellman-group1-sha1');
      expect(text).to.contain('vb.default_nic_type = "82540EM"');
    }));
});
