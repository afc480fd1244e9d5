import { debianSarge } from './debian-sarge.ts';
import type { Platform } from './platform.ts';

/** Debian 4.0 "etch" of 2007. There is no image; users need their own box. Like sarge, it has no virtio drivers (Linux 2.6.18). */
export const debianEtch: Platform = {
  ...debianSarge,
  name: 'debian-etch',
  title: 'Debian 4.0 (etch)',
  // OpenSSH 4.3: nothing newer than SHA-1 key exchange, ssh-rsa host keys and CBC or counter ciphers.
  ssh: {
    kex: ['diffie-hellman-group-exchange-sha1', 'diffie-hellman-group14-sha1', 'diffie-hellman-group1-sha1'],
    serverHostKey: ['ssh-rsa', 'ssh-dss'],
    cipher: ['aes128-ctr', 'aes128-cbc', '3des-cbc'],
  },
};
