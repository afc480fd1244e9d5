// The settings that a user's files have, in all their formats.
import type { Settings } from '../../../stack.ts';
import { distinctBy } from '../../../util/distinct-by.ts';
import { memoised } from '../../../util/memoised.ts';
import type { Configuration } from '../../cluster.ts';
import { cibTunables } from '../../formats/cib/options.ts';
import { corosyncTunables } from '../../formats/corosync/options.ts';
import { drbdTunables } from '../../formats/drbd/options.ts';
import { heartbeatTunables } from '../../formats/heartbeat/options.ts';
import { keepalivedTunables } from '../../formats/keepalived/options.ts';
import { nfsTunables } from '../../formats/nfs/options.ts';
import { sbdTunables } from '../../formats/sbd/options.ts';
import type { Tunable } from '../../formats/tunable.ts';
import { managerOf } from '../../resources.ts';

export const managerTunablesOf = memoised((configuration: Configuration): Tunable[] => {
  const { cib, haCf, keepalived } = configuration;
  if (cib !== undefined)
    return [...corosyncTunables(configuration), ...cibTunables(cib), ...sbdTunables(configuration)];
  if (managerOf(configuration) === 'heartbeat') return heartbeatTunables(haCf);
  return keepalived?.instances.length ? keepalivedTunables(keepalived) : [];
});

/** Returns the tunables of one server by the names of their settings. Those that add an option come last. */
export const tunablesOf = memoised((configuration: Configuration): ReadonlyMap<string, Tunable> => {
  const all = [
    ...managerTunablesOf(configuration),
    ...nfsTunables(configuration),
    ...drbdTunables(configuration),
  ].sort((a, b) => Number(a.setting.isOptional ?? false) - Number(b.setting.isOptional ?? false));
  return new Map(distinctBy(all, ({ setting }) => setting.name).map((each) => [each.setting.name, each]));
});

/** Returns the value of each setting: that in the files, or else that in `otherwise`, or else its default. */
export function valuesOf(configuration: Configuration, otherwise: Settings = {}): Settings {
  const values = { ...otherwise };
  for (const [name, { setting, written }] of tunablesOf(configuration)) {
    const { current } = setting.defaults;
    if (written.length > 0 || (current !== '' && !(name in otherwise))) values[name] = current;
  }
  return values;
}

/** Returns true if the lines that set an option differ, as those of two DRBD resources may. */
export const hasSeveralValues = memoised(
  ({ written }: Tunable): boolean => new Set(written.map(({ value }) => value)).size > 1,
);

/** Returns the settings of `first` that do not have the same value in all files of these servers. */
export function disagreementsOf(first: Configuration, servers: readonly Configuration[]): string[] {
  return [...tunablesOf(first)].flatMap(([name, tunable]) => {
    const { current } = tunable.setting.defaults;
    const agrees = (each: Tunable | undefined): boolean =>
      each?.setting.defaults.current === current && !hasSeveralValues(each);
    const all = servers.map((server) => tunablesOf(server).get(name));
    return current === '' || all.every(agrees) ? [] : name;
  });
}
