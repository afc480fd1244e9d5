import { debianImage } from './debian-image.ts';
import type { Platform } from './platform.ts';

/** Debian 12 "bookworm". */
export const debian12: Platform = {
  name: 'debian-12',
  title: 'Debian 12 (bookworm)',
  init: 'systemd',
  // With systemd a single -f still asks PID 1 for a clean shutdown, which sends SIGTERM and lets heartbeat hand its resources over; a
  // second -f calls reboot(2) at once (halt(8), "Force immediate halt"). sysvinit's `halt -f`, which the original HA articles use, needs
  // only one -f for that.
  haltNowCommand: 'halt -f -f',
  box: { name: 'debian/bookworm64' },
  virtualboxBox: { name: 'bento/debian-12' },
  cloudImage: true,
  image: debianImage('bookworm'),
};
