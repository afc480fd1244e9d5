import { release as kernelRelease } from 'node:os';
import type { Candidate } from '../../machines/host/candidates.ts';
import { kernelOfLastStart } from '../../machines/host/started.ts';
import { findRivals, warningOf } from '../../providers/virtualbox/rivals.ts';

/**
 * Checks the providers that use Vagrant, and returns the preferred one first. If Vagrant is installed, this
 * takes a few seconds, mostly for Vagrant to start.
 * @param wanted the provider that the user chose; all of its missing requirements are listed
 */
export async function vagrantCandidates(
  env: NodeJS.ProcessEnv,
  wanted?: string,
  rivals = findRivals,
): Promise<Candidate[]> {
  const { diagnoseLibvirt, diagnoseVagrant } = await import('../../providers/vagrant/diagnose.ts');
  const { diagnoseVirtualbox, noVirtualbox } = await import('../../providers/virtualbox/diagnose.ts');
  const { findVBoxManage } = await import('../../providers/virtualbox/tools.ts');
  const path = env['PATH'] ?? '';
  const vagrant = await diagnoseVagrant(path);
  const further = findVBoxManage(env, process.platform) ? [] : [noVirtualbox()];
  if (!vagrant.usable)
    return [
      { name: 'virtualbox', ...vagrant, further },
      { name: 'libvirt', ...(await diagnoseLibvirt(path, vagrant)) },
    ];
  const [virtualbox, libvirt] = await Promise.all([
    diagnoseVirtualbox(env, vagrant.version),
    diagnoseLibvirt(path, vagrant, wanted === 'libvirt'),
  ]);
  const version = virtualbox.version === undefined ? [] : [`VirtualBox ${virtualbox.version}`];
  const otherHypervisors = await rivals();
  const lastWorkingKernel = await kernelOfLastStart('virtualbox', env);
  // Do not warn about the KVM module if VirtualBox is unusable anyway, or has already worked under this
  // kernel: some versions of VirtualBox can coexist with KVM.
  if (!virtualbox.usable || lastWorkingKernel === kernelRelease()) delete otherHypervisors.kvmModule;
  const warning = warningOf(otherHypervisors);
  // In WSL, do not offer VirtualBox unless it has worked here. A user who asks for it may still try.
  const isRuledOut = otherHypervisors.isWsl === true && wanted !== 'virtualbox' && !lastWorkingKernel;
  return [
    {
      name: 'virtualbox',
      usable: virtualbox.usable && !isRuledOut,
      found: [...vagrant.found, ...version],
      why: virtualbox.usable ? 'Vagrant and VirtualBox respond' : virtualbox.why,
      hint: virtualbox.hint,
      hasStarted: lastWorkingKernel !== undefined && warning === undefined,
      ...(virtualbox.usable && isRuledOut ? warning : { warning }),
    },
    { name: 'libvirt', ...libvirt, hasStarted: (await kernelOfLastStart('libvirt', env)) !== undefined },
  ];
}
