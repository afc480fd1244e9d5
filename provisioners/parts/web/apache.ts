import { guestProgram } from '../../../lab/util/guest-program.ts';

/**
 * /etc/ha.d/resource.d/apache2, which heartbeat finds before the init script of that name. The init script of Debian 12 prints
 * lines of the journal with its status, among them "Stopped" of an earlier stop, and heartbeat searches them for its answer.
 * `start` returns when the port is open (state 0A of /proc/net/tcp is LISTEN).
 */
export function apacheResourceScript(): string {
  return guestProgram(new URL('apache-resource.sh', import.meta.url));
}
