import { existsSync } from 'node:fs';
import { release } from 'node:os';
import type { Warning } from '../../machines/host/candidates.ts';
import { readIfExists } from '../../util/files/files.ts';
import { runProgram } from '../../util/programs/run-program.ts';

/** Other hypervisors that keep VirtualBox from working, although it is installed correctly. */
export interface Rivals {
  /**
   * The KVM module, if it claimed the CPU's virtualisation extensions when it was loaded. That is the default
   * since Linux 6.12.
   */
  kvmModule?: string | undefined;
  hasHyperV?: boolean;
  isWsl?: boolean;
}

/** @param modules the kernel's folder of modules; only tests override it */
export async function findRivals(modules = '/sys/module'): Promise<Rivals> {
  if (process.platform === 'win32') {
    const args = ['-NoProfile', '-Command', '(Get-CimInstance Win32_ComputerSystem).HypervisorPresent'];
    const result = await runProgram('powershell', args, { timeoutMs: 20_000 }).catch(() => undefined);
    return { hasHyperV: result?.stdout.trim() === 'True' };
  }
  const atLoad = await readIfExists(`${modules}/kvm/parameters/enable_virt_at_load`).catch(() => undefined);
  const loaded = ['kvm_intel', 'kvm_amd'].find((name) => existsSync(`${modules}/${name}`));
  return { kvmModule: atLoad?.trim() === 'Y' ? loaded : undefined, isWsl: /microsoft/i.test(release()) };
}

/**
 * Sources: issues 81, 188 (KVM) and 350, 837 (Hyper-V) of VirtualBox/virtualbox; issue 11716 of
 * hashicorp/vagrant (WSL).
 */
export function warningOf({ kvmModule, hasHyperV, isWsl }: Rivals): Warning | undefined {
  if (isWsl === true)
    return {
      why: 'in WSL, Vagrant cannot reach the machines of a VirtualBox that runs in Windows',
      hint: 'use --provider qemu here, or run lab in Windows itself',
    };
  if (kvmModule !== undefined)
    return {
      why: `${kvmModule} is using the CPU's virtualisation extensions, so VirtualBox may not start machines`,
      hint: `sudo modprobe -r ${kvmModule}; to make that permanent, boot with kvm.enable_virt_at_load=0`,
    };
  if (hasHyperV === true)
    return {
      why: 'Hyper-V is on, so VirtualBox machines can stall for minutes',
      hint: "run lab in WSL 2, or run 'bcdedit /set hypervisorlaunchtype off' as administrator and reboot, which disables WSL 2",
    };
  return undefined;
}
