import type { FaultTargets, OperatorCommand } from '../../lab/stack/fault-targets.ts';
import { iscsiPort } from '../parts/iscsi/iscsi-initiator.ts';
import type { ClusterModel } from './cluster-model.ts';
import { drbdSilenceMs } from '../../lab/software/drbd/timers.ts';
import { statusCommand } from './drbd/replica-status.ts';
import { repairsOf } from './drbd/repairs.ts';

export function commandOn(node: string, title: string, command: string): OperatorCommand {
  return { node, title, command };
}

export function targetsOf({ manager, volumes, sharedDisk, services }: ClusterModel): FaultTargets {
  const [volume] = volumes;
  const { drbdPort = iscsiPort, dataDisk = sharedDisk?.dataDisk ?? '' } = volume ?? {};
  const silenceMs = volume === undefined ? 0 : (volume.silenceMs ?? drbdSilenceMs);
  const [{ network, mountPoint, clients }] = services;
  const { attach } = clients;
  const otherDisks = services
    .slice(1)
    .flatMap((each) =>
      volumes
        .filter(({ minor }) => minor === each.minors[0])
        .map((own) => [each.mountPoint, own.dataDisk] as const),
    );
  return {
    ...manager.targets,
    ...(sharedDisk && { sharedDisk: sharedDisk.node }),
    daemons: [...manager.targets.daemons, ...services.flatMap(({ daemons }) => daemons)],
    networks: { service: network, replication: volume?.network ?? network, ...manager.networks },
    replication: {
      tcpPort: drbdPort,
      mountPoint,
      backingDisk: dataDisk,
      ...(otherDisks.length > 0 && { otherDisks: Object.fromEntries(otherDisks) }),
      stateCommand: statusCommand,
      silenceMs,
      waitsForFencing: volume?.waitsForFencing,
      ...repairsOf(volumes),
    },
    ...(attach && {
      clientReturns: (client: string) => ({
        ...commandOn(client, `${client} remounts its storage`, attach(client)),
        timeoutMs: 300_000,
      }),
    }),
  };
}
