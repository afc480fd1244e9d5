import type { Advice } from '../results/advice.ts';

/**
 * The measured effect of a piece of advice: five runs in virtual time without the change, and the same five
 * with it.
 */
export interface Trial {
  /** The name of the setting that the advice is about, and the arguments of `--set` that were tried. */
  setting: string;
  set: readonly string[];
  stack: string;
  /** A built-in scenario, or a file in bench/advice. */
  scenario: string;
  /** The longest stall of the last window, the longest wait for a lock, or the number of refused writes. */
  measure: 'stall' | 'lock wait' | 'EACCES errors';
  /** Means of the five runs. A test compares them with the records. */
  before: number;
  after: number;
}

const heartbeat = { stack: 'heartbeat-sarge', scenario: 'crash', measure: 'stall' } as const;
const pacemaker = { ...heartbeat, stack: 'pacemaker-centos7' } as const;

export const trials: readonly Trial[] = [
  { ...heartbeat, setting: 'deadtime', set: ['deadtime=5'], before: 13.3, after: 6.6 },
  { ...heartbeat, setting: 'deadtime', set: ['deadtime=4', 'keepalive=1'], before: 13.3, after: 6.6 },
  {
    ...heartbeat,
    scenario: 'crash-in-a-write',
    setting: 'timeo',
    set: ['nfs.mountOptions=hard,proto=tcp,timeo=100'],
    before: 60.1,
    after: 17.8,
  },
  {
    ...heartbeat,
    scenario: 'graceful-stop',
    setting: 'autoFailback',
    set: ['autoFailback=off'],
    before: 3.3,
    after: 0,
  },
  {
    ...heartbeat,
    measure: 'lock wait',
    setting: 'nfs.graceTime',
    set: ['nfs.graceTime=30', 'nfs.leaseTime=30'],
    before: 105.4,
    after: 44,
  },
  {
    ...heartbeat,
    measure: 'lock wait',
    setting: 'nfs.version',
    set: ['nfs.version=4.2'],
    before: 105.4,
    after: 13.4,
  },
  { ...pacemaker, setting: 'token', set: ['token=2000'], before: 15.3, after: 12.5 },
  {
    ...pacemaker,
    scenario: 'move',
    measure: 'EACCES errors',
    setting: 'order',
    set: ['order=export-before-address'],
    before: 73,
    after: 0,
  },
];

/** Returns the trial of this change, or else one of the same setting with other values. */
export function trialOf({ setting, set = [] }: Advice): Trial | undefined {
  const own = trials.filter((trial) => trial.setting === setting?.name);
  return own.find((trial) => trial.set.join() === set.join()) ?? own[0];
}
