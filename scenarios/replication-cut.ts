import { portCut } from '../lab/faults/port-cut.ts';
import { skipIfNoReplicas } from './parts/skip-reasons.ts';
import { loseReplica, resyncReplica } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

export const replicationCut = usualScenario({
  name: 'replication-cut',
  title: 'Replication between the servers is cut, but their heartbeats still pass',
  question: 'Does the service stay where it is when only replication fails, and how long do clients wait?',
  unsuited: skipIfNoReplicas,

  async run(stage, server, standby) {
    const cut = portCut(stage.faultTargets().replication.tcpPort);
    await loseReplica(stage, cut, standby, { name: 'cut', title: `${standby} is cut off from replication` });
    await resyncReplica(stage, cut, standby, { name: 'resync', title: 'the replicas reconnect' });
    await stage.serviceOn(server);
  },
});
