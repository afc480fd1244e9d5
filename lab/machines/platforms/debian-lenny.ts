import type { Platform } from './platform.ts';

/** Debian 5.0 "lenny" of 2009. There is no image; users need their own box. */
export const debianLenny: Platform = {
  name: 'debian-lenny',
  title: 'Debian 5.0 (lenny)',
  init: 'sysv',
  // sysvinit: -f does not call shutdown(8); after a sync the kernel stops at once.
  haltNowCommand: 'halt -f',
  // OpenSSH 5.1 needs algorithms that current clients disable by default.
  ssh: {
    kex: ['diffie-hellman-group-exchange-sha1', 'diffie-hellman-group14-sha1', 'diffie-hellman-group1-sha1'],
    serverHostKey: ['ssh-rsa', 'ssh-dss'],
    cipher: ['aes128-ctr', 'aes128-cbc', '3des-cbc'],
  },
};
