// The recipe that keeps heartbeat from taking over with old data (DRBD 8.4 User's Guide, "Using Heartbeat with dopd").
import { linksOf } from '../audit/quorum.ts';
import type { Configuration } from '../cluster.ts';
import { managerOf } from '../resources.ts';
import { optionOf, valueOf } from '../source.ts';
import type { Command } from './change.ts';
import { drbdVersionOf } from '../formats/drbd/version.ts';
import type { Edit } from '../formats/edit.ts';

const programs = '/usr/lib/heartbeat';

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
    lacks('respawn') && { kind: 'ha.cf', name: 'respawn', value: `hacluster ${programs}/dopd` },
    lacks('apiauth') && { kind: 'ha.cf', name: 'apiauth', value: 'dopd gid=haclient uid=hacluster' },
    needsPolicy && { kind: 'drbd', name: 'fencing', value: 'resource-only' },
    handlers.includes(undefined) && {
      kind: 'drbd',
      name: 'fence-peer',
      value: handlers.find(Boolean) ?? `${programs}/drbd-peer-outdater -t 5`,
    },
  ];
  return edits.filter((each) => each !== false);
}

export const dopdNeeds: readonly Command[] = [
  {
    on: 'every server',
    command: [
      `mkdir -p ${programs}`,
      'for program in /usr/libexec/heartbeat/dopd /usr/lib64/heartbeat/dopd /usr/libexec/heartbeat/drbd-peer-outdater /usr/lib64/heartbeat/drbd-peer-outdater; do',
      `  [ ! -x $program ] || [ -e ${programs}/\${program##*/} ] || ln -s $program ${programs}/`,
      'done',
      `ls ${programs}/dopd ${programs}/drbd-peer-outdater`,
    ].join('\n'),
    restarts: null,
    why: `The patch expects dopd in ${programs}, and some systems install it elsewhere.`,
  },
  {
    on: 'every server',
    command: [
      'for tool in /usr/lib/drbd/drbdsetup-84 /lib/drbd/drbdsetup-84 $(command -v drbdsetup) $(command -v drbdmeta); do',
      '  [ ! -e $tool ] || { chgrp haclient $tool && chmod 4750 $tool; }',
      'done',
    ].join('\n'),
    restarts: null,
    why: 'dopd runs as hacluster, and must change the state of DRBD. Repeat this after an upgrade of drbd-utils.',
  },
];
