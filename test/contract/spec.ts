import { qemuProvider } from '../../lab/providers/qemu.ts';
import type { LabSpec } from '../../lab/run/cluster/spec.ts';
import { resolveSettings } from '../../lab/stack/settings.ts';
import { heartbeatSarge } from '../../provisioners/heartbeat-sarge.ts';
import { quickCluster } from '../frozen-clusters.ts';

/** The lab of the contract tests: a stack whose failover needs few processes. */
export function specIn(home: string): LabSpec {
  return {
    home,
    name: quickCluster.name,
    stack: heartbeatSarge,
    settings: resolveSettings(heartbeatSarge, quickCluster.settings),
    provider: qemuProvider({ home }),
  };
}
