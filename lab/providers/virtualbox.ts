import type { Provider } from '../provider.ts';
import { vagrantProvider, type BoxProviderOptions } from './vagrant.ts';
import { boxOfNodes } from './vagrant/source-box.ts';
import type { Hypervisor } from './vagrant/hypervisor.ts';
import { virtualboxHypervisor } from './virtualbox/hypervisor.ts';
import { installedTools } from './virtualbox/tools.ts';

export function virtualboxProvider({ home, boxFor, packages }: BoxProviderOptions): Provider {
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

export function installedHypervisor(): Hypervisor {
  return virtualboxHypervisor(installedTools(process.env));
}
