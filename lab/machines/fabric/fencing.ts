import { z } from 'zod';

/** Servers ask the host to power each other off and on: over a serial port under qemu, and over a terminal of SSH with Vagrant. */

/** Name of the channel's end in the guest (virtio-serial). */
export const fencePort = 'lab.fence';
/** The device that udev creates for that port. */
export const fenceDevice = `/dev/virtio-ports/${fencePort}`;

/** The fence agent in the guest. */
export const fenceAgentPath = '/usr/sbin/fence_lab';

/** How the fence agent imitates a real device. */
export interface FenceBehaviour {
  /** The delay before the agent cuts the power, or fails. */
  actSeconds?: number;
  /** The further delay before the agent reports the result. */
  answerSeconds?: number;
  fails?: boolean;
}

/** Returns a line for /etc/lab-fence or /run/lab-fence-*. @param device its id, or * for all */
export function fenceBehaviourLine(device: string, behaviour: FenceBehaviour): string {
  const words = Object.entries(behaviour).flatMap(([name, value]) =>
    Number(value) > 0 ? `${name}=${Number(value)}` : [],
  );
  return `${[device, ...words].join(' ')}\n`;
}

/** Actions that change the power; `status` and `list` only ask. */
export const fenceActions = ['off', 'on', 'reboot'] as const;
export type FenceAction = (typeof fenceActions)[number];

/** A machine that is stopped at its reset vector counts as off. */
const powerState = z.enum(['on', 'off']);
export type PowerState = z.output<typeof powerState>;

/** One server powered another one off or on, and the host has proof. Times are the host's monotonic clock in milliseconds. */
export const fencingSchema = z.strictObject({
  atMs: z.number(),
  by: z.string().min(1),
  node: z.string().min(1),
  action: z.enum(fenceActions),
  state: powerState,
});
export type Fencing = z.output<typeof fencingSchema>;
