import { addressOn, clientsOf, type Topology } from '../../../lab/machines/topology.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import { contradiction } from '../cluster/cluster-settings.ts';
import type { DrbdOptions } from '../cluster/drbd-steps.ts';
import { onOffSetting } from '../../../lab/stack/setting-values.ts';
import { run } from '../guest/steps.ts';
import { hasSerialLine } from './heartbeat-media.ts';

/**
 * dopd and ipfail, which the articles do not use. Both need a second connection that survives a failure of
 * the network.
 */

const programs = '/usr/libexec/heartbeat';

export const safeguardSettings: readonly Setting[] = [
  onOffSetting(
    'heartbeat.dopd',
    'Whether the primary marks the standby as outdated when replication breaks, so that it cannot take over with old data. Needs heartbeat.media=eth+serial. ' +
      'The period edition ignores it.',
  ),
  onOffSetting(
    'heartbeat.ipfail',
    'Whether the service moves away from a server that cannot ping the first client. Needs heartbeat.media=eth+serial. The period ' +
      'edition ignores it.',
  ),
];

/**
 * What recommended=on sets, to guard against split brain, stale data, an unreachable server and a second
 * outage at failback.
 */
export const safeSettings: Settings = {
  'heartbeat.media': 'eth+serial',
  'heartbeat.dopd': true,
  'heartbeat.ipfail': true,
  autoFailback: false,
};

function hasDopd(settings: Settings): boolean {
  return settings['heartbeat.dopd'] === true;
}

/** Returns an error message for dopd or ipfail if it is on without a serial line. */
export function safeguardProblems(settings: Settings): string[] {
  if (hasSerialLine(settings)) return [];
  return ['heartbeat.dopd', 'heartbeat.ipfail']
    .filter((name) => settings[name] === true)
    .map(
      (name) =>
        contradiction(settings, name, 'heartbeat.media') +
        'it needs a serial line, so that the servers can still communicate when the network fails',
    );
}

/**
 * Returns the ha.cf lines that enable ipfail and dopd. ipfail pings the first client on the network
 * `cluster`.
 */
export function safeguardLines(settings: Settings, machines: Topology): string[] {
  const pinged = addressOn(machines, clientsOf(machines)[0]?.name ?? '', 'cluster');
  return [
    ...(settings['heartbeat.ipfail'] === true
      ? [`ping ${pinged}`, `respawn hacluster ${programs}/ipfail`]
      : []),
    ...(hasDopd(settings)
      ? [`respawn hacluster ${programs}/dopd`, 'apiauth dopd gid=haclient uid=hacluster']
      : []),
  ];
}

/** Returns the options with which DRBD asks dopd on the other server to mark its replica as outdated. */
export function dopdFencing(settings: Settings): Pick<DrbdOptions, 'fencing' | 'fencingHandlers'> {
  if (!hasDopd(settings)) return {};
  return {
    fencing: 'resource-only',
    fencingHandlers: { 'fence-peer': `${programs}/drbd-peer-outdater -t 5` },
  };
}

/** Makes the DRBD tools setuid root, because dopd runs as hacluster and has to change the state of DRBD. */
export function dopdSteps(servers: readonly string[], settings: Settings): PlanStep[] {
  if (!hasDopd(settings)) return [];
  const commands = ['/usr/lib/drbd/drbdsetup-84', '/usr/sbin/drbdsetup', '/usr/sbin/drbdmeta'].map(
    (tool) =>
      `dpkg-statoverride --list ${tool} >/dev/null || dpkg-statoverride --update --add root haclient 4750 ${tool}`,
  );
  return [run(servers, 'Let heartbeat mark a replica as outdated', commands)];
}

/**
 * Returns DRBD options for stacks that replicate over the crossover cable and start DRBD from its init
 * script.
 */
export function drbdOverCable(settings: Settings): DrbdOptions {
  return { network: 'crossover', init: {}, ...dopdFencing(settings) };
}
