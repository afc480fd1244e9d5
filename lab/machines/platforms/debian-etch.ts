import { debianLenny } from './debian-lenny.ts';
import { debianSarge } from './debian-sarge.ts';
import type { Platform } from './platform.ts';

/**
 * Debian 4.0 "etch" of 2007. There is no image; users need their own box. It has sarge's devices (no virtio),
 * and lenny's SSH algorithms.
 */
export const debianEtch: Platform = {
  ...debianSarge,
  ...debianLenny,
  name: 'debian-etch',
  title: 'Debian 4.0 (etch)',
};
