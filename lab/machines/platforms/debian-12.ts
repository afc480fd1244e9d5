import { debianImage } from './debian-image.ts';
import type { Platform } from './platform.ts';

export const debian12: Platform = {
  name: 'debian-12',
  title: 'Debian 12 (bookworm)',
  init: 'systemd',
  // Some versions of systemd's halt(8) describe a single -f as a clean shutdown, in which heartbeat would
  // hand its resources over. With two, every version only syncs and halts, as sysvinit's `halt -f` in the
  // original HA articles does.
  haltNowCommand: 'halt -f -f',
  box: { name: 'debian/bookworm64' },
  virtualboxBox: { name: 'bento/debian-12' },
  cloudImage: true,
  image: debianImage('bookworm'),
};
