// What the cluster managers can do. Code that concerns all of them asks for these facts, not for a name.
import type { Configuration } from './cluster.ts';
import { managerOf } from './resources.ts';

export interface ManagerFacts {
  /** Its name in a sentence. */
  title: string;
  /** Corosync gives it quorum, and SBD depends on both. */
  usesCorosync: boolean;
  canFence: boolean;
  /** False if it sets the addresses itself, and leaves all else to the user's scripts. */
  hasAgents: boolean;
  monitorsResources: boolean;
  /** The fence-peer handler of DRBD that works with it, if there is one. */
  fencePeerHandler: string | undefined;
}

export const managers = {
  pacemaker: {
    title: 'Pacemaker',
    usesCorosync: true,
    canFence: true,
    hasAgents: true,
    monitorsResources: true,
    fencePeerHandler: 'crm-fence-peer.sh, or crm-fence-peer.9.sh for DRBD 9',
  },
  heartbeat: {
    title: 'heartbeat',
    usesCorosync: false,
    canFence: true,
    hasAgents: true,
    monitorsResources: false,
    fencePeerHandler: 'drbd-peer-outdater, with dopd in ha.cf',
  },
  keepalived: {
    title: 'keepalived',
    usesCorosync: false,
    canFence: false,
    hasAgents: false,
    monitorsResources: false,
    fencePeerHandler: undefined,
  },
} satisfies Record<string, ManagerFacts>;

/** Returns undefined if the files do not show the cluster manager. */
export function managerFactsOf(configuration: Configuration): ManagerFacts | undefined {
  const manager = managerOf(configuration);
  return manager && managers[manager];
}
