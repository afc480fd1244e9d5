import { z } from 'zod';

/**
 * Servers ask the host to power each other off and on: over a serial port under qemu, and over an SSH
 * terminal with Vagrant.
 */

/** The virtio-serial port on which a guest sends its fencing requests. */
export const fencePort = 'lab.fence';
/** The device that udev creates for that port. */
export const fenceDevice = `/dev/virtio-ports/${fencePort}`;

export const fenceAgentPath = '/usr/sbin/fence_lab';

/** How the fence agent imitates a real device. */
export interface FenceBehaviour {
  /** How long the device takes to cut the power, or to fail. */
  actSeconds?: number;
  /** The additional delay before the agent reports the result. */
  answerSeconds?: number;
  fails?: boolean;
  /** A reboot is two commands, so a server stays off if its peer dies between them. */
  offThenOn?: boolean;
  /** The device logs in to the server that it fences, and fails if that server does not answer. */
  logsIn?: boolean;
  /** The device reports success without switching anything; with `logsIn`, only if the login fails. */
  pretends?: boolean;
  /** The network card over which the device is reached. It fails while that card has no link. */
  link?: string | undefined;
}

/**
 * Returns a line for /etc/lab-fence or /run/lab-fence-*. `device` is the id of a fence device, or * for all
 * devices.
 */
export function fenceBehaviourLine(device: string, behaviour: FenceBehaviour): string {
  const { link, ...figures } = behaviour;
  const words = [
    ...Object.entries(figures).flatMap(([name, value]) =>
      Number(value) > 0 ? `${name}=${Number(value)}` : [],
    ),
    ...(link === undefined ? [] : [`link=${link}`]),
  ];
  return `${[device, ...words].join(' ')}\n`;
}

/** Actions that change the power; `status` and `list` are only queries. */
export const fenceActions = ['off', 'on', 'reboot'] as const;
export type FenceAction = (typeof fenceActions)[number];

/**
 * With qemu, fencing pauses and resets a machine, but its QEMU process keeps running. Such a machine counts
 * as `off`.
 */
const powerState = z.enum(['on', 'off']);
export type PowerState = z.output<typeof powerState>;

/** One server powered another off or on, and the host has confirmed it. `atMs` is on the lab's clock. */
export const fencingSchema = z.strictObject({
  atMs: z.number(),
  by: z.string().min(1),
  node: z.string().min(1),
  action: z.enum(fenceActions),
  state: powerState,
});
export type Fencing = z.output<typeof fencingSchema>;
