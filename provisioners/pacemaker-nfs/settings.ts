import { z } from 'zod';
import type { Setting, Settings } from '../../lab/stack.ts';
import { textSetting } from '../../lab/stack/settings.ts';
import { writeIntervalSetting, drbdSettings } from '../parts/cluster/cluster-settings.ts';
import { fencingPolicies } from '../parts/cluster/drbd.ts';
import { oneOf } from '../../lab/stack/setting-values.ts';
import { systemSetting } from '../parts/guest/system.ts';
import { mountOptionProblems } from '../parts/nfs/nfs-options.ts';
import { nfsTimerProblems, nfsTimeSettings, mountOptionsSetting } from '../parts/nfs/nfs-settings.ts';
import { bootDelaySeconds, corosyncUnitSettings } from '../parts/pacemaker/corosync-unit.ts';
import { drbdFencing, fences, fencingDelaySetting } from '../parts/pacemaker/fencing.ts';
import { tokenSetting } from '../parts/pacemaker/nfs-cluster.ts';

export const settings: readonly Setting[] = [
  tokenSetting(3000),
  {
    name: 'fencing',
    description:
      'What happens to a lost server. host: the host switches it off and on before the other server takes over. none: ' +
      'nothing; both servers are then active after a failure of the network.',
    defaults: { current: 'host' },
    schema: oneOf('host', 'none'),
  },
  fencingDelaySetting(3),
  ...corosyncUnitSettings(true),
  {
    name: 'drbd.fencing',
    description:
      'What DRBD does when it loses its peer. resource-and-stonith: it blocks writes until the peer is fenced, or a ' +
      'constraint forbids its promotion; this needs fencing=host. resource-only: it keeps writing meanwhile. dont-care: ' +
      'nothing, so that the standby can later serve old data.',
    defaults: { current: 'resource-and-stonith' },
    schema: oneOf(...fencingPolicies),
  },
  {
    name: 'drbd.ko-count',
    description:
      'DRBD drops a standby that has not completed a write for this many times 6 s. The default of DRBD is 7.',
    defaults: { current: 3 },
    schema: z.coerce.number().int().min(1).max(200),
  },
  // This stack has no article, so `articleDiskMib` is never used.
  ...drbdSettings({ articleDiskMib: 64, resyncMib: 10 }),
  mountOptionsSetting(
    'Options with which the clients mount the export (nfs(5)), without the version.',
    'hard',
  ),
  ...nfsTimeSettings(),
  { ...writeIntervalSetting, defaults: { current: 250 } },
  systemSetting,
];

/** The boot delay is only needed with fencing. */
export const bootDelayOf = (values: Settings): number => (fences(values) ? bootDelaySeconds(values) : 0);

export function validate(values: Settings): string[] {
  return [
    ...(drbdFencing(values) === 'resource-and-stonith' && !fences(values)
      ? [
          'fencing=none does not work with drbd.fencing=resource-and-stonith: writes would wait for ever after a failure; ' +
            'add drbd.fencing=resource-only or dont-care',
        ]
      : []),
    ...mountOptionProblems(textSetting(values, 'nfs.mountOptions'), '4.2'),
    ...nfsTimerProblems(values),
  ];
}
