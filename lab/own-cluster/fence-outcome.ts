import type { Configuration } from './cluster.ts';
import type { Resource } from './model/resource.ts';
import { fenceMethodOf, type FenceDevice } from './fence-agents.ts';
import {
  devicesMeantFor,
  devicesThatCanFence,
  isUnreliableFenceAgent,
  watchdogPropertyOf,
} from './fencing.ts';
import { hasPlaceholder } from './placeholders.ts';
import { clusterMembersOf } from './nodes.ts';
import { resourcesOf } from './resources.ts';
import { valueOf } from './source.ts';

/** What happens when Pacemaker tries to fence a node that has failed. */
export type FenceOutcome =
  | { kind: 'fenced' }
  /** The device looks the machine up by its node name. */
  | { kind: 'fenced-by-name'; device: Resource }
  /** The device reports success, and does nothing. */
  | { kind: 'pretended'; device: Resource }
  /** The device needs the help of the failed node, as ssh and kdump do. */
  | { kind: 'unreliable'; device: Resource }
  | { kind: 'impossible' };

const hypervisorAgents =
  /^(?:fence_(?:xvm|virt|virsh|vmware\w*|rhevm|ovirt|pve|vbox|xenapi|azure_arm|gce|aws|aliyun|openstack|compute|kubevirt|docker|zvm\w*|ldom|lpar|ibm_\w+|nutanix_ahv)|external\/(?:libvirt|vcenter|vmware|xen0\S*|ec2))$/;
/** The agents of power strips and blade enclosures, which control several machines. */
const multiPortAgents =
  /^fence_(?:apc\w*|wti|eaton_\w+|raritan\w*|ipdu|emerson|eps\w*|netio|powerman|bladecenter|ibmblade|hpblade|cisco_\w+|brocade|ifmib|intelmodular|sanbox2)$/;

export const isHypervisorAgent = ({ type }: FenceDevice): boolean => hypervisorAgents.test(type);

/** Returns true for a device that controls several machines, and so must be told which one is meant. */
export const needsMachineName = (device: FenceDevice): boolean =>
  isHypervisorAgent(device) || multiPortAgents.test(device.type);

function usesNodeName(device: Resource, node: string): boolean {
  const { params } = device;
  const mapped = (valueOf(params, 'pcmk_host_map') ?? '').toLowerCase().match(/[^\s,;:=]+(?=[:=])/g) ?? [];
  const isMapped = mapped.some((name) => name === node.toLowerCase() || hasPlaceholder(name));
  const namesMachine = valueOf(params, 'port', 'plug', 'domain', 'uuid', 'hostlist') !== undefined;
  return needsMachineName(device) && !isMapped && !namesMachine;
}

const onlyPretends = (device: Resource): boolean =>
  isUnreliableFenceAgent(device.type) && fenceMethodOf(device) === 'pretends';

/** @param nodes all nodes; by default those that the cluster manager lists */
export function fenceOutcomeOf(
  configuration: Configuration,
  node: string,
  nodes = clusterMembersOf(configuration).map(({ name }) => name),
): FenceOutcome {
  const isWatchdogLimited = resourcesOf(configuration, 'fence').some(({ type }) => type === 'fence_watchdog');
  if (watchdogPropertyOf(configuration) !== undefined && !isWatchdogLimited) return { kind: 'fenced' };
  const real = devicesThatCanFence(configuration, node, nodes);
  const [first] = real;
  if (first !== undefined)
    return real.every((each) => usesNodeName(each, node))
      ? { kind: 'fenced-by-name', device: first }
      : { kind: 'fenced' };
  const pretender = devicesMeantFor(configuration, node, nodes, onlyPretends).find(onlyPretends);
  if (pretender !== undefined) return { kind: 'pretended', device: pretender };
  const all = devicesMeantFor(configuration, node, nodes, () => true);
  const device = all.find(({ type }) => isUnreliableFenceAgent(type));
  return device === undefined ? { kind: 'impossible' } : { kind: 'unreliable', device };
}
