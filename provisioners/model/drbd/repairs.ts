import type { FaultTargets, OperatorCommand } from '../../../lab/stack/fault-targets.ts';
import type { Volume } from '../cluster-model.ts';

/** Returns the commands with which an operator repairs the replicas. */
export function repairsOf(
  volumes: readonly Volume[],
): Pick<FaultTargets['replication'], 'reattach' | 'discard'> {
  const [resource = '', ...otherResources] = new Set(volumes.map((each) => each.resource));
  const attachDisks =
    volumes.length < 2
      ? `drbdadm attach ${resource}`
      : `for minor in $(awk -F: '/ ds:Diskless/ { print $1 }' /proc/drbd); do drbdadm attach minor-$minor || exit; done`;
  return {
    reattach: (node) => ({ node, title: `${node} reattaches its disk`, command: attachDisks }),
    // DRBD 8.4 User's Guide, "Manual split brain recovery". The survivor is reconnected only if it is StandAlone.
    discard: (victim, survivor) => [
      ...otherResources.flatMap((each) => discardOnSecondary(each, [victim, survivor])),
      {
        node: victim,
        title: `${victim} discards its changes`,
        command: `drbdadm secondary ${resource} && { drbdadm disconnect ${resource} || :; } && drbdadm connect --discard-my-data ${resource}`,
      },
      {
        node: survivor,
        title: `${survivor} connects again`,
        command: `! grep -q 'cs:StandAlone' /proc/drbd || drbdadm connect ${resource}`,
      },
    ],
  };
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
    ...nodes.map((node) => ({
      node,
      title: `${node} discards its changes to ${resource}, if it is secondary`,
      command: discard,
    })),
    ...nodes.map((node) => ({ node, title: `${node} connects ${resource} again`, command: connect })),
  ];
}
