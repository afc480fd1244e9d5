import type { Candidate } from '../../machines/host/candidates.ts';
import { release } from 'node:os';
import { kernelOfLastStart } from '../../machines/host/started.ts';

/**
 * The providers through Vagrant, the preferred one first. Without Vagrant that is known at once; with it, asking takes a few
 * seconds, most of them Vagrant's own start.
 * @param wanted a provider that was chosen, of which all that it lacks is found out
 */
export async function vagrantCandidates(env: NodeJS.ProcessEnv, wanted?: string): Promise<Candidate[]> {
  const { diagnoseLibvirt, diagnoseVagrant } = await import('../../providers/vagrant/diagnose.ts');
  const { diagnoseVirtualbox, noVirtualbox } = await import('../../providers/virtualbox/diagnose.ts');
  const { findVBoxManage } = await import('../../providers/virtualbox/tools.ts');
  const path = env['PATH'] ?? '';
  const vagrant = await diagnoseVagrant(path);
  if (!vagrant.usable)
    return [
      {
        name: 'virtualbox',
        ...vagrant,
        further: findVBoxManage(env, process.platform) ? [] : [noVirtualbox()],
      },
      { name: 'libvirt', ...(await diagnoseLibvirt(path, vagrant)) },
    ];
  const [virtualbox, libvirt] = await Promise.all([
    diagnoseVirtualbox(env, vagrant.version),
    diagnoseLibvirt(path, vagrant, wanted === 'libvirt'),
  ]);
  const version = virtualbox.version === undefined ? [] : [`VirtualBox ${virtualbox.version}`];
  const { findRivals, warningOf } = await import('../../providers/virtualbox/rivals.ts');
  const rivals = await findRivals();
  const startedUnder = await kernelOfLastStart('virtualbox', env);
  // Some releases of VirtualBox get along with the KVM of some kernels.
  if (!virtualbox.usable || startedUnder === release()) delete rivals.kvmModule;
  const warning = warningOf(rivals);
  return [
    {
      name: 'virtualbox',
      usable: virtualbox.usable,
      found: [...vagrant.found, ...version],
      why: virtualbox.usable ? `Vagrant and VirtualBox answer` : virtualbox.why,
      hint: virtualbox.hint,
      hasStarted: startedUnder !== undefined && warning === undefined,
      warning,
    },
    { name: 'libvirt', ...libvirt, hasStarted: (await kernelOfLastStart('libvirt', env)) !== undefined },
  ];
}
