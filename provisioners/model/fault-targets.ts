import type { FaultTargets, OperatorCommand } from '../../lab/stack/fault-targets.ts';
import { iscsiPort } from '../parts/iscsi/iscsi-initiator.ts';
import type { ClusterModel } from './cluster-model.ts';
import { drbdSilenceMs } from '../../lab/software/drbd/timers.ts';

export function commandOn(node: string, title: string, command: string): OperatorCommand {
  return { node, title, command };
}

/**
 * Ends the split brain of a further DRBD resource. Its service may have settled on either server, so
 * whichever is secondary discards its changes.
 */
function discardOnSecondary(resource: string, nodes: readonly string[]): OperatorCommand[] {
  const is = (what: string, pattern: string): string => `drbdadm ${what} ${resource} | grep -qE '${pattern}'`;
  const discard = `if ${is('role', '^Secondary')} && ! ${is('cstate', '^Connected|Sync')}; then drbdadm disconnect ${resource} || :; drbdadm connect --discard-my-data ${resource}; fi`;
  const connect = `! ${is('cstate', 'StandAlone')} || drbdadm connect ${resource}`;
  return [
    ...nodes.map((node) =>
      commandOn(node, `${node} discards its changes to ${resource}, if it is secondary`, discard),
    ),
    ...nodes.map((node) => commandOn(node, `${node} connects ${resource} again`, connect)),
  ];
}

export function targetsOf({ manager, volumes, sharedDisk, services }: ClusterModel): FaultTargets {
  const [volume] = volumes;
  const { resource = '', drbdPort = iscsiPort, dataDisk = sharedDisk?.dataDisk ?? '' } = volume ?? {};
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
  const otherResources = [...new Set(volumes.map((each) => each.resource))].slice(1);
  const attachDisks =
    volumes.length < 2
      ? `drbdadm attach ${resource}`
      : `for minor in $(awk -F: '/ ds:Diskless/ { print $1 }' /proc/drbd); do drbdadm attach minor-$minor || exit; done`;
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
      stateCommand: 'cat /proc/drbd',
      silenceMs,
      waitsForFencing: volume?.waitsForFencing,
      reattach: (node) => commandOn(node, `${node} reattaches its disk`, attachDisks),
      // DRBD 8.4 User's Guide, "Manual split brain recovery". The survivor is reconnected only if it is
      // StandAlone.
      discard: (victim, survivor) => [
        ...otherResources.flatMap((each) => discardOnSecondary(each, [victim, survivor])),
        commandOn(
          victim,
          `${victim} discards its changes`,
          `drbdadm secondary ${resource} && { drbdadm disconnect ${resource} || :; } && drbdadm connect --discard-my-data ${resource}`,
        ),
        commandOn(
          survivor,
          `${survivor} connects again`,
          `! grep -q 'cs:StandAlone' /proc/drbd || drbdadm connect ${resource}`,
        ),
      ],
    },
    ...(attach && {
      clientReturns: (client: string) => ({
        ...commandOn(client, `${client} remounts its storage`, attach(client)),
        timeoutMs: 300_000,
      }),
    }),
  };
}
