import type { Provider } from '../provider.ts';
import { vagrantProvider, type BoxProviderOptions } from './vagrant.ts';
import { boxOfNodes } from './vagrant/source-box.ts';
import type { Hypervisor } from './vagrant/hypervisor.ts';
import { limitingFailedRestores } from './virtualbox/restores.ts';
import { virtualboxHypervisor } from './virtualbox/hypervisor.ts';
import { pauseLimitIn } from './virtualbox/pause-limit.ts';
import { installedTools } from './virtualbox/tools.ts';

export function virtualboxProvider({ home, boxFor, packages }: BoxProviderOptions): Provider {
  const provider = vagrantProvider({
    home,
    hypervisor: installedHypervisor(pauseLimitIn(process.env)),
    emulated: () => Promise.resolve(false),
    box: (platform, progress, signal, emulated) =>
      boxOfNodes(
        { platform, provider: 'virtualbox', emulated, configured: boxFor(platform), packages },
        progress,
        signal,
      ),
  });
  return limitingFailedRestores(provider);
}

export function installedHypervisor(pauseLimitMs?: number): Hypervisor {
  return virtualboxHypervisor(installedTools(process.env), pauseLimitMs);
}
