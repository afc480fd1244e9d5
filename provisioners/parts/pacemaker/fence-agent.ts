import { fenceDevice } from '../../../lab/fabric/fencing.ts';
import { guestProgram } from '../../../lab/util/guest-program.ts';

/**
 * A fence agent (ClusterLabs, FenceAgentAPI.md): options on standard input, or as arguments when a person runs it. Status 0 is
 * done or on, 2 is off, 1 is an error. Its requests go through a port to the host; lab/fabric/fence-request.ts describes the
 * protocol. In Perl, which every system of the articles has.
 */
export function fenceAgent(): string {
  return guestProgram(new URL('fence-agent.pl', import.meta.url), { fenceDevice });
}
