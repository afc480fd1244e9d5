import { debian12 } from './debian-12.ts';
import { debianImage } from './debian-image.ts';
import type { Platform } from './platform.ts';

export const debian13: Platform = {
  ...debian12,
  name: 'debian-13',
  title: 'Debian 13 (trixie)',
  box: { name: 'debian/trixie64' },
  virtualboxBox: { name: 'bento/debian-13' },
  image: debianImage('trixie'),
};
