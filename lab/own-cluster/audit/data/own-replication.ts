// What the parameters of a service show about how it replicates its data.
import type { Configuration } from '../../cluster.ts';
import type { Resource } from '../../model/resource.ts';
import { isPromotable } from '../../resources.ts';
import { optionOf, type Option } from '../../source.ts';
import { finding, type AuditFinding } from '../finding.ts';
import { selfReplicating } from './keeps-data.ts';

interface ReplicationMode {
  /** True if the primary acknowledges a write before any replica has it. */
  isAsync: boolean;
  /** The parameter that shows it; absent if the program has no other mode. */
  option?: Option;
}

/** Returns undefined if the files do not show the mode. Sources: ocf_heartbeat_pgsql(7); Redis, "Replication". */
export function replicationModeOf(resource: Resource): ReplicationMode | undefined {
  if (!isPromotable(resource)) return undefined;
  if (resource.type === 'redis') return { isAsync: true };
  const option = resource.type === 'pgsql' ? optionOf(resource.params, 'rep_mode') : undefined;
  if (option?.value !== 'async' && option?.value !== 'sync') return undefined;
  return { isAsync: option.value === 'async', option };
}

/** Returns a row of the summary for each service that replicates its own data, or may do so. */
export function ownReplicationTexts(configuration: Configuration): string[] {
  return selfReplicating(configuration).map((resource) => {
    const { id, type } = resource;
    const name = id.includes(type) ? id : `${id} (${type})`;
    if (!isPromotable(resource)) return `${name} may replicate itself; the files do not show how`;
    const mode = replicationModeOf(resource);
    if (mode === undefined) return `${name} replicates itself; the files do not show how`;
    const parameter = mode.option === undefined ? '' : ` (rep_mode=${mode.option.value})`;
    return `${name} replicates itself, ${mode.isAsync ? 'asynchronously' : 'synchronously'}${parameter}`;
  });
}

export function asyncDatabases(configuration: Configuration): AuditFinding[] {
  return selfReplicating(configuration).flatMap((resource) => {
    const { isAsync = false, option } = replicationModeOf(resource) ?? {};
    if (!isAsync) return [];
    const consequence = 'When the primary fails, the last acknowledged commits can be lost.';
    if (option !== undefined)
      return finding('async-replication', 'serious', option.at, {
        message: `${resource.id} has rep_mode=async, so PostgreSQL confirms a commit before a standby has it.`,
        consequence,
        remedy: 'Set rep_mode=sync, or accept the risk in lab.yaml.',
        isNotReproducedByTwin: true,
      });
    return finding('async-replication', 'serious', resource.at, {
      message: `${resource.id} is Redis, which confirms a write before a replica has it.`,
      consequence: 'When the primary fails, the last acknowledged writes can be lost.',
      remedy: 'If it is only a cache, or its clients use WAIT, accept this in lab.yaml.',
      isNotReproducedByTwin: true,
    });
  });
}
