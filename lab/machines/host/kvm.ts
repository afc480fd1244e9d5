import type { Warning } from './candidates.ts';
import type { KvmDevice } from './capacity.ts';

/** Returns what LAB_KVM asks for; undefined if lab may choose. */
export function kvmChoice(env: NodeJS.ProcessEnv = process.env): 'on' | 'off' | undefined {
  const { LAB_KVM: chosen } = env;
  return chosen === 'on' || chosen === 'off' ? chosen : undefined;
}

/**
 * A new group membership needs a new login, which a CI job cannot do. So the advice for CI opens /dev/kvm to
 * all users.
 */
const permissionHint =
  'sudo usermod -aG kvm "$USER", then log in again. In a CI job: ' +
  `echo 'KERNEL=="kvm", MODE="0666"' | sudo tee /etc/udev/rules.d/99-kvm.rules && ` +
  'sudo udevadm control --reload && sudo udevadm trigger --name-match=kvm';

export const kvmInUseHint = "stop VirtualBox's machines, because they conflict with KVM";

/** Returns why /dev/kvm cannot be used, and how to fix that. */
export function kvmProblem(device: Exclude<KvmDevice, 'usable'>, isRoot = process.getuid?.() === 0): Warning {
  if (device === 'absent')
    return {
      why: '/dev/kvm does not exist',
      hint: 'enable hardware virtualisation in the firmware, or nested virtualisation if this host is a virtual machine',
    };
  return {
    why: 'this user may not open /dev/kvm',
    hint: isRoot ? 'start the container with --device /dev/kvm' : permissionHint,
  };
}
