import { kvmDevice } from '../machines/host/capacity.ts';
import { kvmChoice } from '../machines/host/kvm.ts';
import { hasVirtualisation } from '../machines/host/processor.ts';
import type { Provider } from '../provider.ts';
import { libvirtHypervisor } from './libvirt/hypervisor.ts';
import { detectAccelerator } from './qemu/accelerator.ts';
import { ensureImage } from './qemu/image.ts';
import { vagrantProvider, type BoxProviderOptions } from './vagrant.ts';
import { boxOfNodes, sourceBox, thisBoxHost } from './vagrant/source-box.ts';
import { kernelOfCachedImage } from '../machines/host/findings.ts';
import { cacheDirectory } from './qemu/paths.ts';

/** libvirt through Vagrant and its plugin vagrant-libvirt. */
export function libvirtProvider({ home, boxFor, packages }: BoxProviderOptions): Provider {
  return vagrantProvider({
    home,
    hypervisor: libvirtHypervisor(),
    emulated: async (platform, progress, signal) => {
      const chosen = kvmChoice();
      if (chosen !== undefined) return chosen === 'off';
      // Testing KVM needs a kernel from a system image, and access to /dev/kvm. If this user has no access,
      // libvirt may still have it, so go by the CPU flags instead.
      const device = await kvmDevice();
      if (device === 'no permission') return !hasVirtualisation();
      const isFromSystemImage =
        sourceBox(platform, 'libvirt', thisBoxHost(), boxFor(platform)).use === 'packed';
      const kernel = isFromSystemImage
        ? (await ensureImage(platform, progress, signal, packages)).kernel
        : kernelOfCachedImage(cacheDirectory());
      if (kernel === undefined) return device === 'absent' || !hasVirtualisation();
      const accelerator = await progress.step('test whether KVM works', () =>
        detectAccelerator(kernel, { signal }),
      );
      progress.note(accelerator.why);
      return accelerator.name === 'tcg';
    },
    box: (platform, progress, signal, emulated) =>
      boxOfNodes(
        { platform, provider: 'libvirt', emulated, configured: boxFor(platform), packages },
        progress,
        signal,
      ),
  });
}
