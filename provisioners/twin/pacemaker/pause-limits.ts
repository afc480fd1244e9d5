import { resourcesOf, kindOf } from '../../../lab/own-cluster/resources.ts';
import { secondsOf, valueOf } from '../../../lab/own-cluster/source.ts';
import type { PauseLimit, Settings } from '../../../lab/stack.ts';
import type { Layout } from '../layout/layout.ts';
import { operationName } from '../../../lab/own-cluster/formats/cib/options.ts';

/** The time that a monitor may need for its own work. */
const monitorMs = 1000;

/** A monitor that is running when the pause begins times out, and Pacemaker then recovers its resource. */
export function monitorLimits({ configuration }: Layout, settings: Settings): PauseLimit[] {
  const resources = resourcesOf(configuration).filter((each) => kindOf(each) !== 'fence');
  return resources.flatMap(({ id, operations }) => {
    const monitors = operations
      .filter((each) => valueOf(each, 'name') === 'monitor')
      .map((each) => operationName(id, 'monitor', valueOf(each, 'role')));
    return [...new Set(monitors)].flatMap((monitor) => {
      const seconds = secondsOf(String(settings[`${monitor}.timeout`] ?? settings['op_defaults.timeout']));
      const obstacle = `The monitor of ${id} times out after ${seconds} s, and lab does not change the timeouts of operations.`;
      return `${monitor}.interval` in settings && seconds > 0
        ? { ms: 1000 * seconds - monitorMs, obstacle }
        : [];
    });
  });
}
