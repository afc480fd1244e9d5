import { execa } from 'execa';
import { existsSync } from 'node:fs';
import { cp, mkdir, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { ensureExampleBox } from './example-box.ts';
import { testFolder, workFolder } from './lab.ts';

/** The public box that the examples name. */
const boxName = 'debian/bookworm64';

/** Vagrant merges these settings for emulated machines into each project. */
const settings = `Vagrant.configure("2") do |config|
  config.vm.boot_timeout = 600
  config.vm.box_check_update = false
  config.ssh.insert_key = false
  config.vm.provider "libvirt" do |libvirt|
    libvirt.driver = "qemu"
    libvirt.cpu_mode = "custom"
    libvirt.cpu_model = "qemu64"
    libvirt.graphics_type = "none"
    libvirt.video_type = "none"
    libvirt.disk_driver cache: "unsafe"
  end
end
`;

export interface ExampleProject {
  folder: string;
  /** Variables that vagrant and lab need in this folder. */
  env: Record<string, string>;
}

/**
 * Copies a Vagrant project from examples/ into the work folder. It gets a separate VAGRANT_HOME, in which the
 * tests' box replaces the public one. No machine is started.
 */
export function exampleProject(name: string): Promise<ExampleProject> {
  return copyOf(join(import.meta.dirname, '..', '..', 'examples', name));
}

/** The same for a project in test/fixtures/projects/. */
export function fixtureProject(name: string): Promise<ExampleProject> {
  return copyOf(join(import.meta.dirname, '..', 'fixtures', 'projects', name));
}

async function copyOf(source: string): Promise<ExampleProject> {
  const home = join(testFolder(), 'example-vagrant-home');
  const env = {
    VAGRANT_HOME: home,
    VAGRANT_DEFAULT_PROVIDER: 'libvirt',
    // Ansible refuses to run unless the locale is UTF-8.
    LC_ALL: 'C.UTF-8',
    ANSIBLE_TIMEOUT: '60',
  };
  if (!existsSync(join(home, 'Vagrantfile'))) {
    await mkdir(home, { recursive: true });
    await execa('vagrant', ['box', 'add', '--force', '--name', boxName, await ensureExampleBox()], {
      cwd: home,
      env,
      stdin: 'ignore',
      timeout: 5 * 60_000,
    });
    await writeFile(join(home, 'Vagrantfile'), settings);
  }
  const folder = join(workFolder(), basename(source));
  await cp(source, folder, { recursive: true });
  return { folder, env };
}
