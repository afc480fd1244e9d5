import type { Resource } from './model/resource.ts';
import { isOn, valueOf } from './source.ts';

/**
 * How long a fence device takes to cut the power. The audit assumes it, and twins have it as a default. A BMC
 * needs a login, a query and the command itself.
 */
export const usualDeviceSeconds = 3;

/**
 * Returns the fencing delay that lab advises. It is well above the time of the device, because the servers do
 * not begin to fence at the same moment.
 */
export function safeHeadStartSeconds(deviceSeconds = usualDeviceSeconds): number {
  return 2 * deviceSeconds + 3;
}

/** A fence device of Pacemaker, or a plugin of heartbeat, whose arguments lab does not read. */
export type FenceDevice = Pick<Resource, 'type' | 'params'>;

/**
 * How a fence agent stops a server:
 * - `power`: it switches the server off, through a BMC, a power strip or a hypervisor;
 * - `storage`: it takes the disk or a switch port away, and the server keeps running;
 * - `login`: the server must reboot itself;
 * - `crash-dump`: it only waits for the message of a crash kernel;
 * - `operator`: somebody must confirm it;
 * - `pretends`: it reports success, and does nothing;
 * - `fails`: it is a test agent that always fails.
 */
export type FenceMethod = 'power' | 'storage' | 'login' | 'crash-dump' | 'operator' | 'pretends' | 'fails';

const methodsByType: readonly [RegExp, FenceMethod][] = [
  [/^(?:suicide|(?:external\/|fence_)?ssh)$/, 'login'],
  [/^(?:fence_kdump|external\/kdumpcheck)$/, 'crash-dump'],
  [/^(?:meatware|fence_manual)$/, 'operator'],
  [/^(?:null|fence_heuristics_ping)$/, 'pretends'],
  [/^fence_(?:scsi|mpath|nvme|brocade|cisco_mds|ifmib|sanbox2)$/, 'storage'],
];

export function fenceMethodOf({ type, params }: FenceDevice): FenceMethod {
  if (type === 'fence_dummy')
    return ['pass', 'file'].includes(valueOf(params, 'mode', 'type') ?? 'pass') ? 'pretends' : 'fails';
  return methodsByType.find(([types]) => types.test(type))?.[1] ?? 'power';
}

/** Returns true if external/ssh takes a server that does not answer for fenced. */
export function trustsSilence({ type, params }: FenceDevice): boolean {
  return type === 'external/ssh' && isOn(valueOf(params, 'livedangerously'));
}

/**
 * Returns true if the agent reboots a server with two commands, off and on. That is the default of the
 * package fence-agents. fence_virtd and the plugins of cluster-glue get a single command.
 */
export function rebootsInTwoSteps({ type, params }: FenceDevice): boolean {
  return /^fence_(?!xvm$|virt$)/.test(type) && valueOf(params, 'method')?.toLowerCase() !== 'cycle';
}
