import { resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { secondsOf } from '../../../lab/own-cluster/source.ts';
import type { PauseLimit, Settings } from '../../../lab/stack.ts';
import type { Layout } from '../layout.ts';

/** The time that a monitor may need for its own work. */
const monitorMs = 1000;

/** A monitor that is running when the pause begins times out, and Pacemaker then recovers its resource. */
export function monitorLimits({ configuration }: Layout, settings: Settings): PauseLimit[] {
  const fenceDevices = resourcesOf(configuration, 'fence').map(({ id }) => id);
  return Object.keys(settings).flatMap((name) => {
    const [, operation, id = ''] = /^((.+)\.monitor[\w-]*)\.interval$/.exec(name) ?? [];
    if (operation === undefined || fenceDevices.includes(id)) return [];
    const seconds = secondsOf(String(settings[`${operation}.timeout`] ?? settings['op_defaults.timeout']));
    const obstacle = `The monitor of ${id} times out after ${seconds} s, and lab does not change the timeouts of operations.`;
    return seconds > 0 ? [{ ms: 1000 * seconds - monitorMs, obstacle }] : [];
  });
}
