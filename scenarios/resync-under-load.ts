import { portCut } from '../lab/faults/port-cut.ts';
import { skipIfNoMount, skipIfNoReplicas } from './parts/skip-reasons.ts';
import { loseReplica, resyncReplica } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

/** This much data is written while the standby is cut off, in addition to the clients' writes. */
const missedMib = 24;

export const resyncUnderLoad = usualScenario({
  name: 'resync-under-load',
  title: `The standby misses ${missedMib} MiB of writes and resyncs while clients write`,
  question: 'How much does a resync slow the clients down?',
  unsuited: (cluster) => skipIfNoReplicas(cluster) ?? skipIfNoMount(cluster),

  async run(stage, server, standby) {
    const { tcpPort, mountPoint } = stage.faultTargets().replication;
    const cut = portCut(tcpPort);
    const file = `${mountPoint}/.lab-missed`;

    await loseReplica(stage, cut, standby, { name: 'cut', title: `${standby} is cut off from replication` });
    await stage.runCommand({
      node: server,
      title: `write ${missedMib} MiB that ${standby} misses`,
      command: `dd if=/dev/urandom of=${file} bs=1M count=${missedMib} conv=fsync 2>&1`,
    });
    await stage.caughtUp();
    await resyncReplica(stage, cut, standby, { name: 'resync', title: `${standby} receives what it missed` });
    await stage.runCommand({ node: server, title: 'remove the file', command: `rm -f ${file}` });
    await stage.serviceOn(server);
  },
});
