// The recipe that keeps heartbeat from taking over with old data (DRBD 8.4 User's Guide, "Using Heartbeat with dopd").
import { linksOf } from '../audit/quorum.ts';
import type { Configuration } from '../cluster.ts';
import { managerOf } from '../resources.ts';
import { optionOf, valueOf } from '../source.ts';
import { drbdVersionOf } from '../formats/drbd/version.ts';
import type { Edit } from '../formats/edit.ts';

export const dopdPrograms = '/usr/lib/heartbeat';

/** Returns undefined if dopd could not reach the peer without the link of DRBD, or would replace a handler. */
export function dopdEdits(configuration: Configuration): Edit[] | undefined {
  const { haCf, drbd } = configuration;
  if (managerOf(configuration) !== 'heartbeat' || haCf === undefined || drbd === undefined) return undefined;
  if ((linksOf(configuration) ?? 0) < 2 || drbdVersionOf(configuration) === '9') return undefined;
  const inResources = (name: string): (string | undefined)[] =>
    drbd.resources.map(({ options }) => valueOf(options, name));
  const handlers = inResources('fence-peer');
  if (drbd.missing.length > 0 || handlers.some((each) => each?.includes('drbd-peer-outdater') === false))
    return undefined;
  const needsPolicy = inResources('fencing').some((each) => (each ?? 'dont-care') === 'dont-care');
  if (needsPolicy && inResources('fencing').includes('resource-and-stonith')) return undefined;
  const lacks = (name: string): boolean =>
    optionOf(
      haCf.filter(({ value }) => value.includes('dopd')),
      name,
    ) === undefined;
  const edits: (Edit | false)[] = [
    lacks('respawn') && { kind: 'ha.cf', name: 'respawn', value: `hacluster ${dopdPrograms}/dopd` },
    lacks('apiauth') && { kind: 'ha.cf', name: 'apiauth', value: 'dopd gid=haclient uid=hacluster' },
    needsPolicy && { kind: 'drbd', name: 'fencing', value: 'resource-only' },
    handlers.includes(undefined) && {
      kind: 'drbd',
      name: 'fence-peer',
      value: handlers.find(Boolean) ?? `${dopdPrograms}/drbd-peer-outdater -t 5`,
    },
  ];
  return edits.filter((each) => each !== false);
}
