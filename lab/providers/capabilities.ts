import type { Capability, ProviderName } from '../provider.ts';

const withVagrant: readonly Capability[] = ['power', 'pause', 'link', 'snapshot', 'network-rules'];

/** Capabilities of each provider. docs/providers.md describes them. */
export const providerCapabilities: Readonly<Record<ProviderName, ReadonlySet<Capability>>> = {
  qemu: new Set([...withVagrant, 'fabric', 'fence']),
  virtualbox: new Set(withVagrant),
  libvirt: new Set(withVagrant),
};
