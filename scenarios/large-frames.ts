import { largeFrames } from '../lab/faults/large-frames.ts';
import { named } from '../lab/util/input/did-you-mean.ts';
import { skipIfNoReplicatedWrites } from './parts/skip-reasons.ts';
import { blockWritesToStandby } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

export const largeFramesScenario = usualScenario({
  name: 'large-frames',
  title:
    'For 90 s, the standby loses the large frames of the replication, as behind a switch with too small an MTU',
  question: 'How long do clients wait if pings and heartbeats pass, but data does not?',
  unsuited: skipIfNoReplicatedWrites,

  async run(stage, server) {
    const { cidr } = named('network', stage.faultTargets().networks.replication, stage.topology.networks);
    await blockWritesToStandby(stage, server, largeFrames(cidr, 1000), 90_000, 'loses large frames');
  },
});
