import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { valueOf } from '../../../lab/own-cluster/source.ts';
import { iscsiImplementations } from '../basics/real-agents.ts';

/** Returns the implementation with which the twin runs an iSCSITarget or an iSCSILogicalUnit. */
export function implementationOf(configuration: Configuration, resource: Resource): string {
  const given = valueOf(resource.params, 'implementation');
  if (given !== undefined) return iscsiImplementations.includes(given) ? given : 'lio-t';
  // Without the parameter, the agent takes the one that is installed. The other resources show which one that
  // is.
  const usesTgt = resourcesOf(configuration, 'target', 'lun').some(
    ({ type, params }) => type.startsWith('tgt') || valueOf(params, 'implementation') === 'tgt',
  );
  return usesTgt ? 'tgt' : 'lio-t';
}
