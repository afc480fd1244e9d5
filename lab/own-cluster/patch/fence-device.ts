// The recipe that turns fencing on. A twin then uses the lab's power switch, so it is tried, but never in a patch.
import type { Configuration } from '../cluster.ts';
import type { Edit } from '../formats/edit.ts';
import { managerOf } from '../resources.ts';
import { optionOf } from '../source.ts';

/** Returns undefined for a cluster manager that cannot fence. */
export function fenceDeviceEdits(configuration: Configuration): Edit[] | undefined {
  const { cib } = configuration;
  if (managerOf(configuration) === 'heartbeat')
    return [{ kind: 'ha.cf', name: 'stonith_host', value: '* external/ipmi' }];
  if (cib === undefined) return undefined;
  const name = optionOf(cib.properties, 'fencing-enabled')?.name ?? 'stonith-enabled';
  // The delay lets the active server win if both try to fence.
  return [
    { kind: 'property', name, value: 'true' },
    { kind: 'property', name: 'priority-fencing-delay', value: '9s' },
    { kind: 'rsc_defaults', name: 'priority', value: '1' },
  ];
}
