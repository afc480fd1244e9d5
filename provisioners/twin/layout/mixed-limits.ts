import { isSbdDevice } from '../../../lab/own-cluster/fencing.ts';
import { resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { NoTwinError, type Input } from '../basics/input.ts';
import { sbdAgents } from '../basics/real-agents.ts';

export const oneSystemHint =
  'to run one system on all servers, set twin.system to debian-12 or debian-13 in lab.yaml';

/** Throws if the cluster has a resource that twins cannot run on both releases of Debian at once. */
export function ensureSystemsCanMix({ configuration }: Input): void {
  const [database] = resourcesOf(configuration, 'mariadb', 'postgresql');
  if (database !== undefined)
    throw new NoTwinError(
      database.at,
      `the servers run different releases of Debian, whose major versions of the database cannot share the data of ${database.id}`,
      oneSystemHint,
    );
  const sbdDevice = resourcesOf(configuration).find(isSbdDevice);
  if (sbdDevice !== undefined)
    throw new NoTwinError(
      sbdDevice.at,
      `the servers run different releases of Debian, and twins run ${sbdDevice.id} as ${sbdAgents[12]} on one and as ${sbdAgents[13]} on the other`,
      oneSystemHint,
    );
}
