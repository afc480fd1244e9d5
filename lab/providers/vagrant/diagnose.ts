import { tmpdir } from 'node:os';
import type { Candidate, Warning } from '../../machines/host/candidates.ts';
import { findProgram, isAtLeast } from '../../machines/host/programs.ts';
import { runProgram } from '../../util/programs/run-program.ts';

/** Whether labs can run through Vagrant here. */
export type VagrantDiagnosis = Pick<Candidate, 'usable' | 'found' | 'why' | 'hint' | 'further'>;

const oldestTested = '2.3';

export function vagrantInstallHint(platform: NodeJS.Platform): string {
  const commands: Partial<Record<NodeJS.Platform, string>> = {
    darwin: 'brew install --cask vagrant',
    win32: 'winget install Hashicorp.Vagrant, then open a new terminal',
  };
  return `${commands[platform] ?? 'sudo apt-get install vagrant'} (or see https://www.vagrantup.com)`;
}

/** Checks that Vagrant is installed and new enough. Starting Vagrant takes most of a second. */
export async function diagnoseVagrant(path: string): Promise<VagrantDiagnosis & { version?: string }> {
  const program = findProgram('vagrant', path);
  const unusable = (why: string, hint: string): VagrantDiagnosis => ({ usable: false, found: [], why, hint });
  if (program === undefined)
    return unusable('Vagrant is not installed', vagrantInstallHint(process.platform));
  const version = (await outputOf(program, ['--version']))?.match(/^Vagrant (\S+)/m)?.[1];
  if (version === undefined)
    return unusable(`${program} --version prints no version`, 'run vagrant --version to see the error');
  if (!isAtLeast(version, oldestTested))
    return unusable(`Vagrant ${version} is too old; lab needs ${oldestTested} or newer`, 'update Vagrant');
  return {
    usable: true,
    found: [`Vagrant ${version}`],
    why: `Vagrant ${version} answers`,
    hint: '',
    version,
  };
}

const noVirsh: Warning = {
  why: 'virsh is not installed',
  hint: 'sudo apt-get install libvirt-clients libvirt-daemon-system qemu-system-x86',
};
const noPlugin: Warning = {
  why: 'the Vagrant plugin vagrant-libvirt is not installed',
  hint: 'sudo apt-get install vagrant-libvirt, or run vagrant plugin install vagrant-libvirt',
};

/**
 * Checks the plugin vagrant-libvirt and the libvirt daemon. Starts no program unless Vagrant is usable.
 * @param thorough if false, the plugin is not checked once another obstacle is known
 */
export async function diagnoseLibvirt(
  path: string,
  vagrant: VagrantDiagnosis,
  thorough = true,
): Promise<VagrantDiagnosis> {
  const virsh = findProgram('virsh', path);
  const program = findProgram('vagrant', path);
  const obstacles = virsh === undefined ? [noVirsh] : [];
  if (program === undefined) return { ...vagrant, further: [...obstacles, noPlugin] };
  if (!vagrant.usable) return { ...vagrant, further: obstacles };
  const found = [...vagrant.found];
  const uri = process.env['LIBVIRT_DEFAULT_URI'] ?? 'qemu:///system';
  const daemon = virsh && (await outputOf(virsh, ['-c', uri, 'version']))?.match(/libvirt (\d\S*)/)?.[1];
  if (daemon !== undefined) found.push(`libvirt ${daemon}`);
  else if (virsh !== undefined)
    obstacles.push({
      why: `libvirt does not answer at ${uri}`,
      hint: 'sudo systemctl start libvirtd; your user must be in the group libvirt',
    });
  // Unless `thorough` is set, skip `vagrant plugin list`, which takes seconds, if libvirt is unusable anyway.
  if (!thorough && obstacles[0] !== undefined) return { usable: false, found, ...obstacles[0] };
  const plugins = await outputOf(program, ['plugin', 'list']);
  const plugin = plugins?.match(/^vagrant-libvirt \(([^,)\s]+)/m)?.[1];
  if (plugins === undefined)
    obstacles.push({ why: 'vagrant plugin list failed', hint: 'run it to see the error' });
  else if (plugin === undefined) obstacles.push(noPlugin);
  else found.push(`vagrant-libvirt ${plugin}`);
  const [first = { why: 'Vagrant, its plugin and libvirt answer', hint: '' }, ...further] = obstacles;
  return { usable: obstacles.length === 0, found, ...first, further };
}

/** Returns what a program prints; undefined if it fails or times out. */
async function outputOf(program: string, args: readonly string[]): Promise<string | undefined> {
  const result = await runProgram(program, args, {
    cwd: tmpdir(),
    timeoutMs: 30_000,
    graceMs: 500,
    env: { VAGRANT_CHECKPOINT_DISABLE: '1', VAGRANT_NO_COLOR: '1', LC_ALL: 'C' },
  }).catch(() => undefined);
  return result?.succeeded === true ? result.stdout : undefined;
}
