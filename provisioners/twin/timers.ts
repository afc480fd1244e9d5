import { kindOf, managerOf, resourcesOf } from '../../lab/own-cluster/resources.ts';
import { secondsOf } from '../../lab/own-cluster/source.ts';
import type { ClusterTimer } from '../../lab/results/cluster/twin-facts.ts';
import type { Settings } from '../../lab/stack.ts';
import { groupBy } from '../../lab/util/group-by.ts';
import type { Design } from './design.ts';

/** Returns the timers after which the cluster acts by itself, so that a report can tell if a run ended first. */
export function timersOf(design: Design, settings: Settings): ClusterTimer[] {
  const byManager = { pacemaker: pacemakerTimers, heartbeat: heartbeatTimers, keepalived: keepalivedTimers };
  const timers = byManager[managerOf(design.configuration) ?? 'pacemaker'](design, settings);
  return timers.filter(({ seconds }) => seconds > 0);
}

const secondsIn = (settings: Settings, name: string, fallback = 0): number =>
  secondsOf(String(settings[name] ?? fallback)) || 0;

/** The default of cluster-recheck-interval (pacemaker-controld(7)). */
const recheckSeconds = 900;

function pacemakerTimers({ configuration, nodes }: Design, settings: Settings): ClusterTimer[] {
  const resources = resourcesOf(configuration).filter((each) => kindOf(each) !== 'fence');
  /** Returns the settings that are in effect, each with the ids of the resources for which it is. */
  const inEffect = (candidatesOf: (owners: string[]) => string[]): [string, string[]][] => {
    const chosen = resources.flatMap(({ id, parents }) => {
      const setting = candidatesOf([id, ...parents.map((each) => each.id)]).find((name) => name in settings);
      return setting === undefined ? [] : { id, setting };
    });
    return [...groupBy(chosen, ({ setting }) => setting)].map(([name, own]) => [
      name,
      own.map(({ id }) => id),
    ]);
  };
  const timer = (setting: string, rest: Omit<ClusterTimer, 'setting' | 'seconds'>): ClusterTimer => ({
    setting,
    seconds: secondsIn(settings, setting),
    ...rest,
  });
  const failureTimeouts = inEffect((owners) =>
    [...owners, 'rsc_defaults'].map((owner) => `${owner}.failure-timeout`),
  ).map(([setting, about]) =>
    timer(setting, {
      starts: { events: ['resource-failed', 'monitor-result'], about },
      stoppedBy: ['failure-expired'],
      stoppedByCommand: '--cleanup',
    }),
  );
  const actions = [
    ['start', 'resource-starting'],
    ['stop', 'resource-stopping'],
  ] as const;
  const actionTimeouts = actions.flatMap(([action, event]) =>
    inEffect(([id = '']) => [`${id}.${action}.timeout`, 'op_defaults.timeout']).map(([setting, about]) =>
      timer(setting, {
        starts: { events: [event], about },
        stoppedBy: ['resource-started', 'resource-stopped', 'resource-failed'],
      }),
    ),
  );
  const [slowestMonitor] = inEffect(([id = '']) => [`${id}.monitor.interval`])
    .map(([setting]) => timer(setting, { starts: { fault: 'service' }, stoppedBy: ['monitor-result'] }))
    .sort((a, b) => b.seconds - a.seconds);
  const recheck = 'property.cluster-recheck-interval';
  return [
    ...failureTimeouts,
    ...actionTimeouts,
    ...(slowestMonitor === undefined ? [] : [slowestMonitor]),
    {
      setting: recheck,
      seconds: secondsIn(settings, recheck, recheckSeconds),
      starts: { events: ['fence-failed'], about: [...nodes] },
      stoppedBy: ['fence-confirmed', 'peer-active'],
    },
  ];
}

function heartbeatTimers(_design: Design, settings: Settings): ClusterTimer[] {
  return [
    {
      setting: 'initdead',
      seconds: secondsIn(settings, 'initdead'),
      starts: { events: ['manager-started'] },
      stoppedBy: ['peer-active', 'peer-dead'],
    },
  ];
}

function keepalivedTimers({ manager, configuration }: Design, settings: Settings): ClusterTimer[] {
  const preemption: ClusterTimer = {
    setting: 'preempt_delay',
    seconds: manager.model(settings).failsBack ? secondsIn(settings, 'preempt_delay') : 0,
    starts: { events: ['became-backup'], about: [manager.preferred.node] },
    stoppedBy: ['became-master', 'fault-state'],
  };
  const checks = (configuration.keepalived?.checks ?? []).map(({ name }): ClusterTimer => ({
    setting: `${name}.interval`,
    seconds: secondsIn(settings, `${name}.interval`) * Number(settings[`${name}.fall`] ?? 1),
    starts: { fault: 'service' },
    stoppedBy: ['check-failed'],
  }));
  return [preemption, ...checks];
}
