import type { Configuration } from '../cluster.ts';
import { isInPlainClone, kindOf, resourcesOf } from '../resources.ts';
import { listed } from '../../util/text/counted.ts';
import { chainsOf } from './data/chain.ts';
import { keepsData } from './data/keeps-data.ts';
import type { AuditFinding } from './finding.ts';
import { quorumOf } from './replication.ts';

type Harm = Pick<AuditFinding, 'severity' | 'consequence'>;

const serious = (consequence: string): Harm => ({ severity: 'serious', consequence });
const warning = (consequence: string): Harm => ({ severity: 'warning', consequence });

const losesWrites = serious(
  'When the servers lose contact, both become active, and the writes to one of them are lost.',
);

/** Returns how severe a split brain would be for this cluster, and its consequence. */
export function splitBrainOf(configuration: Configuration): Harm {
  const { resources: replicated = [] } = configuration.drbd ?? {};
  const hasQuorum = replicated.every(({ options, hosts }) => {
    const quorum = quorumOf(options)?.value ?? '';
    return ['majority', 'all'].includes(quorum) || Number(quorum) > hosts.length / 2;
  });
  if (replicated.length > 0 && hasQuorum)
    return warning(
      "When the servers lose contact, both can hold the address. DRBD's quorum protects the data on DRBD, but no other data.",
    );
  const all = resourcesOf(configuration).filter((each) => kindOf(each) !== 'fence');
  if (replicated.length > 0 || all.length === 0 || all.some((each) => kindOf(each) === 'drbd'))
    return losesWrites;
  const sharesDisk = chainsOf(configuration).some(
    ({ end, user }) =>
      ['disk', 'hidden-disks'].includes(end.kind) && user !== undefined && !isInPlainClone(user),
  );
  if (sharesDisk)
    return serious(
      'When the servers lose contact, both can write to the shared disk, which destroys its data.',
    );
  if (all.some((each) => keepsData(each) === 'yes'))
    return serious(
      'When the servers lose contact, both become active, and their writes can conflict or be lost.',
    );
  const unknown = all.filter((each) => keepsData(each) === 'unknown').map(({ id }) => id);
  if (unknown.length > 0)
    return warning(
      `When the servers lose contact, both run ${listed(unknown)}. lab has found no storage, but if the service keeps data, its writes may conflict or be lost.`,
    );
  return warning(
    'When the servers lose contact, both can hold the address. As far as lab can tell, no resource of the cluster stores data.',
  );
}
