import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { usualDeviceSeconds } from '../../../lab/own-cluster/fence-agents.ts';
import { sbdOf, watchdogPropertyOf } from '../../../lab/own-cluster/fencing.ts';
import { secondsOf, valueOf } from '../../../lab/own-cluster/source.ts';
import { consensusMs } from '../../../lab/software/corosync/timers.ts';
import type { Setting } from '../../../lab/stack.ts';
import { oneOf, wholeSeconds } from '../../../lab/stack/setting-values.ts';

export function powerSwitchSettings(devices: readonly Pick<Resource, 'id'>[]): Setting[] {
  return [
    {
      name: 'fence.actSeconds',
      description: 'How long a fence device takes to cut the power.',
      ...wholeSeconds({ current: usualDeviceSeconds }, { min: 0, max: 3600 }),
    },
    {
      name: 'fence.answerSeconds',
      description: 'How long a fence device takes to answer after it has cut the power.',
      ...wholeSeconds({ current: 0 }, { min: 0, max: 3600 }),
    },
    {
      name: 'fence.failing',
      description: 'A fence device that always fails.',
      defaults: { current: 'none' },
      schema: oneOf('none', 'all', ...devices.map(({ id }) => id)),
    },
  ];
}

/** Time for a takeover on emulated machines, once the lost server is fenced. */
const takeoverSeconds = 40;
/** Half of the time for which lab waits for a boot. */
const longestBootSeconds = 300;

/** @param fencedAfterSeconds how long the cluster's own timers take until a dead server counts as fenced */
export function bootSetting(fencedAfterSeconds: number): Setting {
  const afterTakeover = Math.ceil(fencedAfterSeconds || 0) + takeoverSeconds;
  const seconds = Math.min(Math.max(60, afterTakeover), longestBootSeconds);
  return {
    name: 'fence.bootSeconds',
    description: 'How much longer than a virtual machine a server takes to boot, if the cluster fences.',
    ...wholeSeconds({ current: seconds }, { min: 0, max: longestBootSeconds }),
  };
}

/** Returns the time that Corosync needs to notice a dead server, plus the wait for SBD. */
export function secondsUntilFenced(configuration: Configuration): number {
  const tokenMs = Number(valueOf(configuration.corosync?.options, 'totem.token') ?? 0);
  const sbdWaits = [sbdOf(configuration)?.msgwait, watchdogPropertyOf(configuration)].map(
    (option) => secondsOf(option?.value ?? '0') || 0,
  );
  return (tokenMs + consensusMs(tokenMs)) / 1000 + Math.max(...sbdWaits);
}
