import { UsageError } from '../../util/errors.ts';
import { named } from '../../util/input/did-you-mean.ts';
import type { Provider, ProviderName } from '../../provider.ts';
import type { BoxProviderOptions } from '../../providers/vagrant.ts';
import type { WantedMachines } from '../../providers/qemu/kept-machines.ts';

interface ProviderEntry {
  name: ProviderName;
  title: string;
  open: (options: ProviderOptions) => Promise<Provider>;
}

/**
 * The options of all providers combined. Each ignores what it does not need, e.g. QEMU ignores the Vagrant
 * boxes.
 */
export type ProviderOptions = BoxProviderOptions & WantedMachines;

/** Each provider is loaded when it is first used, so that other commands start faster. */
export const providers: readonly ProviderEntry[] = [
  {
    name: 'qemu',
    title: 'QEMU; needs neither root nor Vagrant',
    open: async (options) => (await import('../../providers/qemu.ts')).qemuProvider(options),
  },
  {
    name: 'virtualbox',
    title: 'VirtualBox with Vagrant',
    open: async (options) => (await import('../../providers/virtualbox.ts')).virtualboxProvider(options),
  },
  {
    name: 'libvirt',
    title: 'libvirt with Vagrant',
    open: async (options) => (await import('../../providers/libvirt.ts')).libvirtProvider(options),
  },
];

/**
 * @throws UsageError if the provider is unknown, or if virtual time is requested and the provider does not
 *   support it
 */
export async function openProvider(name: string, options: ProviderOptions): Promise<Provider> {
  const provider = named('provider', name, providers);
  if (options.time === 'virtual' && provider.name !== 'qemu')
    throw new UsageError(`provider ${provider.name} has no virtual time`, 'use --provider qemu');
  return await provider.open(options);
}
