import { HostError } from '../../util/errors.ts';

/** Whether a Vagrant-based provider can run labs on this host. */
export interface Candidate {
  name: 'virtualbox' | 'libvirt';
  usable: boolean;
  /** Versions found on this host, e.g. `Vagrant 2.3.4`. */
  found: readonly string[];
  /** Why it can be used, or why not. */
  why: string;
  /** How to make it usable; empty if it is. */
  hint: string;
  /** Other obstacles, in addition to `why`. */
  further?: readonly Warning[];
  /** True if this provider has successfully started a machine on this host. */
  hasStarted?: boolean;
  warning?: Warning | undefined;
}

/** A problem on this host (`why`), and how to fix it (`hint`). */
export interface Warning {
  why: string;
  hint: string;
}

/** Returns one error that lists all obstacles, so that the user can fix them at once. */
export function combinedHostError(obstacles: readonly Warning[], prefix = ''): HostError {
  const hints = new Set(obstacles.map(({ hint }) => hint));
  return new HostError(prefix + obstacles.map(({ why }) => why).join('\n'), [...hints].join('\nhint: '));
}

export const [kvmHint, moduleHint] =
  process.platform === 'linux'
    ? [
        "KVM is using the CPU's virtualisation extensions: run sudo modprobe -r kvm_intel kvm_amd, or use --provider qemu",
        'run sudo modprobe vboxdrv; if the module does not exist, run sudo /sbin/vboxconfig',
      ]
    : ['stop the other hypervisor on this host', 'install VirtualBox again, and restart the host'];

export interface ProviderChoice {
  name: string;
  /** Where the choice comes from, e.g. `from lab.yaml`. */
  why: string;
}

/**
 * Returns the default provider. On Linux for x86-64 that is QEMU, unless another provider has already started
 * a machine here.
 */
export function bestProvider(
  candidates: readonly Candidate[],
  platform: NodeJS.Platform = process.platform,
  arch: string = process.arch,
): ProviderChoice {
  if (platform !== 'linux') return { name: 'virtualbox', why: 'default; the other providers need Linux' };
  if (arch !== 'x64')
    return {
      name: candidates.find(({ usable }) => usable)?.name ?? 'libvirt',
      why: 'default; qemu needs x86-64',
    };
  const tested = candidates.find(({ usable, hasStarted }) => usable && hasStarted === true);
  if (tested !== undefined) return { name: tested.name, why: `default; found ${tested.found.join(', ')}` };
  const untried = candidates.find(({ usable }) => usable);
  const reasons =
    untried === undefined
      ? [...new Set(candidates.map(({ why }) => why))].join('; ')
      : (untried.warning?.why ??
        `${untried.name} has not started a machine here yet: try --provider ${untried.name}`);
  return { name: 'qemu', why: `default; ${reasons}` };
}
