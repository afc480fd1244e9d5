import { z } from 'zod';
import { oneOf, strictShape } from '../../util/input/strict-schema.ts';

/**
 * The servers' roles at the start of a try (one run of a hunt). Each server keeps its role name when the
 * service moves.
 */
export const roles = ['active', 'standby'] as const;
export type Role = (typeof roles)[number];

/** One step of a try: when to act, what to do, and on which server. */
export const Step = strictShape({
  /** The kind of event to wait for. Only events after the start of the previous step count. */
  after: z
    .string()
    .regex(/^[a-z-]+$/, 'expected the kind of an event, such as promoted')
    .optional(),
  /** Seconds to wait after the `after` event or, without one, after the end of the previous step. */
  wait: z.number().min(0).max(3600).optional(),
  /** A fault, or `slow-start`, `heal`, `move` or `reattach`. */
  do: z.string(),
  on: oneOf([...roles, 'both']),
  /** Options of the fault. A role (`active`, `standby`) used as a value is replaced by that server's name. */
  with: z.record(z.string(), z.union([z.string(), z.number()])).optional(),
});
export type Step = z.infer<typeof Step>;

/**
 * A step in a user's scenario file. Unlike a hunt's step, it can name any machine in `on`, and run a command.
 */
export const OwnStep = strictShape({
  ...Step.shape,
  on: z.string(),
  /** For `run`: the shell command to run on the machine. */
  command: z.string().trim().min(1).max(10_000).optional(),
  /** The run continues if the command fails. */
  mayFail: z.boolean().optional(),
});
export type OwnStep = z.infer<typeof OwnStep>;

const targets: Record<string, string> = {
  active: 'the first server',
  standby: 'the second server',
  both: 'both servers',
};

const actions: Record<string, (target: string, isSingular: boolean) => string> = {
  'power-off': (target, isSingular) => `${target} ${isSingular ? 'loses' : 'lose'} power`,
  partition: (target) => `${target} is cut off from its peer`,
  'port-cut': (target) => `replication is cut on ${target}`,
  'link-cut': (target) => `the cable of ${target} is pulled`,
  'disk-error': (target) => `the disk of ${target} fails`,
  'disk-stall': (target) => `the disk of ${target} hangs`,
  'slow-disk': (target) => `the disk of ${target} becomes slow`,
  'busy-mount': (target) => `a program keeps the file system of ${target} busy`,
  'busy-device': (target) => `a program keeps the device of ${target} open`,
  'large-frames': (target) => `${target} loses large frames`,
  'cpu-limit': (target) => `${target} gets too little CPU time`,
  run: (target) => `a command runs on ${target}`,
  freeze: (target) => `${target} freezes`,
  pause: (target) => `${target} pauses`,
  reset: (target) => `${target} is reset`,
  reboot: (target) => `an operator reboots ${target}`,
  'stop-service': (target) => `the cluster manager of ${target} is stopped`,
  'fence-device': (target) => `the fence device that ${target} uses fails`,
  halt: (target) => `${target} is halted`,
  'kill-daemon': (target) => `the cluster manager of ${target} crashes`,
  'slow-start': (target) => `${target} is reset, and the start of its cluster manager hangs`,
  'interface-down': (target) => `the interface of ${target} is taken down`,
  flap: (target) => `the cable of ${target} comes loose`,
  'memory-pressure': (target) => `${target} runs out of memory`,
  heal: (target) => `${target} is repaired and switched on`,
  move: (target) => `an operator moves the service away from ${target}`,
  reattach: (target) => `an operator attaches the disk of ${target} again`,
};

export function stepInWords({ after, wait = 0, do: action, on, with: options = {} }: OwnStep): string {
  const time = wait < 1 ? `${Math.round(1000 * wait)} ms` : `${wait} s`;
  const moment =
    after === undefined ? (wait === 0 ? '' : `${time} later, `) : `${time} after the event ${after}, `;
  const target = (Object.hasOwn(targets, on) ? targets[on] : undefined) ?? on;
  const pairs = Object.entries(options).map(([name, value]) => `${name}=${value}`);
  const isDefault = pairs.every((each) => action === 'partition' && /^peer=(?:active|standby)$/.test(each));
  const words =
    isDefault && Object.hasOwn(actions, action) ? actions[action]?.(target, on !== 'both') : undefined;
  return moment + (words ?? [action, ...pairs, 'on', target].join(' '));
}
