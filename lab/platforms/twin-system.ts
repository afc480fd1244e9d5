import { debian12 } from './debian-12.ts';
import { debianImage } from './debian-image.ts';
import type { Platform } from './platform.ts';

const image = debianImage('bookworm');

/** Only the articles' clusters use these. */
const unused = ['user-mode-linux', 'busybox-static', 'opensmtpd', 'bsd-mailx'];

const added = [
  ...['crmsh', 'pcs', 'python3-packaging'],
  ...['postgresql', 'nginx', 'targetcli-fb', 'socat'],
  // For the clients, and for the monitors of web servers.
  ...['libdbd-mariadb-perl', 'libdbd-pg-perl', 'wget'],
];

/** The system of twins, and of the tools that read their files. It has its own image, so that the built-in stacks do not wait for it. */
export const twinSystem = {
  name: 'debian-12-twin',
  title: 'Debian 12 twin',
  init: 'systemd',
  haltNowCommand: debian12.haltNowCommand,
  image: {
    ...image,
    packages: [...image.packages.filter((name) => !unused.includes(name)), ...added],
    disabledUnits: [
      'pcsd',
      'pcsd-ruby',
      'postgresql',
      'nginx',
      'rtslib-fb-targetctl',
      'targetclid',
      'targetclid.socket',
    ],
  },
} as const satisfies Platform;
