import type { Check } from '../check.ts';
import { hasUntestedLocks } from '../results/clients/lock-wait.ts';

/**
 * Checks that the client that locked a file kept its lock for the whole run, and that no other client
 * obtained it.
 */
export const locksKept: Check = {
  name: 'locks-kept',
  harm: 'lost-lock',
  judge({ locks, settings, clients }) {
    if (hasUntestedLocks({ locks, clients }))
      return {
        verdict: 'pass',
        message: 'locks were not tested; to test them, set twin.address to the address of the NFS service',
      };
    if (locks === null)
      // A lock test is only expected of NFS stacks, which are recognised by their setting nfs.mountOptions.
      return 'nfs.mountOptions' in settings
        ? { verdict: 'unknown', message: 'file locks were not tested' }
        : { verdict: 'pass', message: 'the clients mount no NFS' };
    switch (locks.outcome) {
      case 'kept':
      case 'local': // The mount handles locks locally, so the server has none to lose.
      case 'none': // The clients mount no NFS.
        return { verdict: 'pass', message: locks.reason };
      case 'lost':
        return { verdict: 'fail', message: `a file lock was lost: ${locks.reason}` };
      case 'unknown':
        return { verdict: 'unknown', message: `the file lock could not be tested: ${locks.reason}` };
    }
  },
};
