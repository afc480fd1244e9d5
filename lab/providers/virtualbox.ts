import type { Box } from '../platforms/box.ts';
import type { PackageSource } from '../platforms/package-source.ts';
import type { Platform } from '../platforms/platform.ts';
import type { Provider } from '../provider.ts';
import { vagrantProvider } from './vagrant.ts';
import { boxOfNodes } from './vagrant/source-box.ts';
import type { Hypervisor } from './vagrant/hypervisor.ts';
import { virtualboxHypervisor } from './virtualbox/hypervisor.ts';
import { installedTools } from './virtualbox/tools.ts';

/** VirtualBox through Vagrant. */
export function virtualboxProvider({
  home,
  boxFor,
  packages,
}: {
  home: string;
  boxFor: (platform: Platform) => Box | undefined;
  packages?: PackageSource;
}): Provider {
  return vagrantProvider({
    home,
    hypervisor: installedHypervisor(),
    emulated: () => Promise.resolve(false),
    box: (platform, progress, signal, emulated) =>
      boxOfNodes(
        { platform, provider: 'virtualbox', emulated, configured: boxFor(platform), packages },
        progress,
        signal,
      ),
  });
}

/** The VirtualBox of this host. */
export function installedHypervisor(): Hypervisor {
  return virtualboxHypervisor(installedTools(process.env));
}
