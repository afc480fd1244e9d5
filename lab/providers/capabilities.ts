import { capabilities, type Capability, type ProviderName } from '../provider.ts';

const withVagrant = capabilities.filter((each) => each !== 'fabric');

/** Capabilities of each provider. docs/providers.md describes them. */
export const providerCapabilities: Readonly<Record<ProviderName, ReadonlySet<Capability>>> = {
  qemu: new Set(capabilities),
  virtualbox: new Set(withVagrant),
  libvirt: new Set(withVagrant),
};
