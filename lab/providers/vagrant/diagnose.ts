import { tmpdir } from 'node:os';
import { findProgram, isAtLeast } from '../../host/programs.ts';
import { runProgram } from '../../util/run-program.ts';

/** Whether labs can run through Vagrant here. */
export interface VagrantDiagnosis {
  usable: boolean;
  /** Versions that were found, as `Vagrant 2.3.4`. */
  found: string[];
  /** Why it is usable, or why not. */
  why: string;
  /** What to do where it is not; empty where it is. */
  hint: string;
}

/** The first release that was tried. */
export const oldestVagrant = '2.3';

export function vagrantInstallHint(platform: NodeJS.Platform): string {
  const commands: Partial<Record<NodeJS.Platform, string>> = {
    darwin: 'brew install --cask vagrant virtualbox',
    win32: 'winget install Hashicorp.Vagrant Oracle.VirtualBox',
  };
  return `${commands[platform] ?? 'sudo apt-get install vagrant'}, or see https://www.vagrantup.com`;
}

/** Vagrant itself: there, and new enough. Takes Vagrant's own start, most of a second. */
export async function diagnoseVagrant(path: string): Promise<VagrantDiagnosis & { version?: string }> {
  const program = findProgram('vagrant', path);
  const not = (why: string, hint: string): VagrantDiagnosis => ({ usable: false, found: [], why, hint });
  if (program === undefined) return not('Vagrant is not installed', vagrantInstallHint(process.platform));
  const version = await versionIn(program, ['--version'], /^Vagrant (\S+)/m);
  if (version === undefined)
    return not(`${program} --version prints no version`, 'run vagrant --version to see the error');
  if (!isAtLeast(version, oldestVagrant))
    return not(`Vagrant ${version} is too old; lab needs ${oldestVagrant} or newer`, 'update Vagrant');
  return {
    usable: true,
    found: [`Vagrant ${version}`],
    why: `Vagrant ${version} answers`,
    hint: '',
    version,
  };
}

/** The plugin vagrant-libvirt, and a daemon of libvirt that answers. */
export async function diagnoseLibvirt(path: string, vagrant: VagrantDiagnosis): Promise<VagrantDiagnosis> {
  const found = [...vagrant.found];
  const not = (why: string, hint: string): VagrantDiagnosis => ({ usable: false, found, why, hint });
  const virsh = findProgram('virsh', path);
  if (virsh === undefined) return not('virsh is not installed', 'sudo apt-get install libvirt-clients');
  const uri = process.env['LIBVIRT_DEFAULT_URI'] ?? 'qemu:///system';
  const daemon = await versionIn(virsh, ['-c', uri, 'version'], /libvirt (\d\S*)/);
  if (daemon === undefined)
    return not(
      `libvirt does not answer at ${uri}`,
      'sudo systemctl start libvirtd; your user must be in the group libvirt',
    );
  found.push(`libvirt ${daemon}`);
  const plugin = await versionIn(
    findProgram('vagrant', path) ?? 'vagrant',
    ['plugin', 'list'],
    /^vagrant-libvirt \(([^,)\s]+)/m,
  );
  if (plugin === undefined)
    return not(
      'the Vagrant plugin vagrant-libvirt is not installed',
      'sudo apt-get install vagrant-libvirt, or run vagrant plugin install vagrant-libvirt',
    );
  found.push(`vagrant-libvirt ${plugin}`);
  return { usable: true, found, why: 'Vagrant, its plugin and libvirt answer', hint: '' };
}

async function versionIn(
  program: string,
  args: readonly string[],
  pattern: RegExp,
): Promise<string | undefined> {
  const end = await runProgram(program, args, {
    cwd: tmpdir(),
    timeoutMs: 30_000,
    graceMs: 500,
    env: { VAGRANT_CHECKPOINT_DISABLE: '1', VAGRANT_NO_COLOR: '1', LC_ALL: 'C' },
  }).catch(() => undefined);
  return end?.succeeded === true ? pattern.exec(end.stdout)?.[1] : undefined;
}
