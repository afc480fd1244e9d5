import { kindOf, resourcesOf, metaOf } from '../../../lab/own-cluster/resources.ts';
import { secondsOf, optionOf } from '../../../lab/own-cluster/source.ts';
import type { ClusterTimer } from '../../../lab/results/cluster/twin-facts.ts';
import type { Settings } from '../../../lab/stack.ts';
import type { Layout } from '../layout/layout.ts';

const secondsIn = (settings: Settings, name: string, fallback = 0): number =>
  secondsOf(String(settings[name] ?? fallback)) || 0;

/** The default of cluster-recheck-interval (pacemaker-controld(7)). */
const recheckSeconds = 900;

export function pacemakerTimers({ configuration, nodes }: Layout, settings: Settings): ClusterTimer[] {
  const resources = resourcesOf(configuration).filter((each) => kindOf(each) !== 'fence');
  /** Returns the settings that are in effect, each with the ids of the resources for which it is. */
  const inEffect = (candidatesOf: (owners: string[]) => string[]): [string, string[]][] => {
    const chosen = resources.flatMap(({ id, parents }) => {
      const setting = candidatesOf([id, ...parents.map((each) => each.id)]).find((name) => name in settings);
      return setting === undefined ? [] : { id, setting };
    });
    return [...Map.groupBy(chosen, ({ setting }) => setting)].map(([name, own]) => [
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

/** Returns the failure-timeout that applies to a resource, in seconds; 0 if there is none. */
export function failureTimeoutOf({ configuration }: Layout, id: string): number {
  const name = 'failure-timeout';
  const resource = resourcesOf(configuration).find((each) => each.id === id);
  const option = resource
    ? metaOf(configuration, resource, name)
    : optionOf(configuration.cib?.defaults, name);
  return secondsOf(option?.value ?? '0');
}
