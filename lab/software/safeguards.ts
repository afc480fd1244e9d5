import type { Safeguards } from '../results/advice.ts';
import type { ClusterFacts } from '../results/cluster/cluster-facts.ts';
import { heartbeatSafeguards } from './heartbeat/advice.ts';
import { keepalivedSafeguards } from './keepalived/advice.ts';
import { pacemakerSafeguards } from './pacemaker/advice.ts';

export const safeguardsOf: Record<ClusterFacts['manager'], Safeguards | undefined> = {
  heartbeat: heartbeatSafeguards,
  pacemaker: pacemakerSafeguards,
  keepalived: keepalivedSafeguards,
  other: undefined,
};
