import type { Provider } from '../provider.ts';
import { vagrantProvider, type BoxProviderOptions } from './vagrant.ts';
import type { Hypervisor } from './vagrant/hypervisor.ts';
import { virtualboxHypervisor } from './virtualbox/hypervisor.ts';
import { installedTools } from './virtualbox/tools.ts';

export function virtualboxProvider(options: BoxProviderOptions): Provider {
  return vagrantProvider({
    ...options,
    hypervisor: installedHypervisor(),
    emulated: () => Promise.resolve(false),
  });
}

export function installedHypervisor(): Hypervisor {
  return virtualboxHypervisor(installedTools(process.env));
}
