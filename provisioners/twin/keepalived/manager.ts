import { kindOf, type ResourceKind } from '../../../lab/own-cluster/resources.ts';
import { optionOf, valueOf, secondsOf } from '../../../lab/own-cluster/source.ts';
import type { Hopeless } from '../../../lab/stack/plans/plan.ts';
import type { Ending } from '../../../lab/results/phases.ts';
import type { Settings } from '../../../lab/stack.ts';
import type { OperatorCommand } from '../../../lab/stack/fault-targets.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { termsOf } from '../../model/budget.ts';
import type { Manager } from '../../model/cluster-model.ts';
import { commandOn } from '../../model/fault-targets.ts';
import { condition } from '../../parts/guest/conditions.ts';
import { run, wait } from '../../parts/guest/steps.ts';
import { startUnit } from '../machines/boot-script.ts';
import { mountPointsOf, type Layout } from '../layout/layout.ts';
import { clusterLog, type ManagerDesign, type TwinManager } from '../layout/manager-design.ts';
import { pauseLimitsOf, timersOfInstance } from './instance-timers.ts';
import { confStep, keepalivedSteps, masterOf, outranksPeerOnReturn } from './steps.ts';
import { parseKeepalivedLine, entersFault, lastStateCommand } from '../../../lab/software/keepalived/log.ts';
import { drbdSilenceMs } from '../../../lab/software/drbd/timers.ts';
import { advertSecondsOf, detectionTimer } from '../../../lab/software/keepalived/timers.ts';
import type { ClusterTimer } from '../../../lab/results/cluster/twin-facts.ts';

/**
 * Kernel and network events that show that a resource has started. keepalived does not log what its scripts
 * do.
 */
const startEvents: Partial<Record<ResourceKind, Ending[]>> = {
  address: [['address-added']],
  drbd: [['promoted']],
  filesystem: [['mounted']],
};

export const keepalivedManager: TwinManager = { software: ['keepalived'], designOf };

function designOf(layout: Layout): ManagerDesign {
  const preferred = masterOf(layout);
  return {
    title: 'keepalived',
    preferred,
    settings: [],
    validate: (settings) => (advertSecondsOf(settings) > 0 ? [] : ['advert_int must be a number of seconds']),
    steps: (_settings, _secrets, serves) => [
      ...keepalivedSteps(layout),
      run([preferred.node], 'Start keepalived', [startUnit('keepalived.service')]),
      wait([preferred.node], 'the service to run', `${serves} || { tail ${clusterLog}; false; }`, {
        hopeless: givenUp(layout, preferred.node),
      }),
      run(layout.nodes, 'Start it on the other server', [startUnit('keepalived.service')]),
    ],
    live: {
      accepts: (name) => name === 'advert_int',
      steps: (settings) => [
        ...layout.servers.map((server) => confStep(layout, server)),
        // The pause lets each server hear the other with the new interval.
        run(layout.nodes, 'Let keepalived read its configuration again', [
          'systemctl reload keepalived.service',
          `sleep ${2 * advertSecondsOf(settings)}`,
        ]),
      ],
    },
    started: (resource) => startEvents[kindOf(resource)] ?? [['connection-accepted'], ['service-holder']],
    model: (settings) => modelOf(layout, settings),
    timers: (settings) => timersOf(layout, settings),
  };
}

function timersOf(layout: Layout, settings: Settings): ClusterTimer[] {
  const secondsIn = (name: string): number => secondsOf(String(settings[name] ?? 0)) || 0;
  const preemption: ClusterTimer = {
    setting: 'preempt_delay',
    seconds: modelOf(layout, settings).failsBack ? secondsIn('preempt_delay') : 0,
    starts: { events: ['became-backup'], about: [masterOf(layout).node] },
    stoppedBy: ['became-master', 'fault-state'],
  };
  const checks = (layout.configuration.keepalived?.checks ?? []).map(({ name }): ClusterTimer => ({
    setting: `${name}.interval`,
    seconds: secondsIn(`${name}.interval`) * Number(settings[`${name}.fall`] ?? 1),
    starts: { fault: 'service' },
    stoppedBy: ['check-failed'],
  }));
  return [preemption, ...checks];
}

/**
 * Detects that keepalived's scripts, which run only once, have ended without starting the service. Units and
 * programs that they started may need more time, so this reports nothing while any of those is still busy.
 */
export function givenUp(layout: Layout, node: string): Hopeless {
  const command = [
    `[ -n "$(ip -o address show to ${layout.networks.service})" ]`,
    '! ps -e -o unit=,comm= | grep -v " keepalived$" | grep -q "^keepalived.service"',
    '[ -z "$(systemctl list-jobs --no-legend; systemctl list-units --no-legend --state=activating)" ]',
    `{ ${['systemctl is-failed -q "*.service"', ...mountPointsOf(layout).map((folder) => `! grep -q ' ${folder} ' /proc/mounts`)].join(' || ')}; }`,
  ].join(' && ');
  return async ({ sameForMs, ask }) =>
    sameForMs >= 20_000 && (await ask(command)) !== undefined
      ? {
          reason: `${node} is the master, but keepalived's scripts finished without starting the service`,
        }
      : undefined;
}

function modelOf(layout: Layout, settings: Settings): Manager {
  const { node: server, configuration } = masterOf(layout);
  const instances = configuration.keepalived?.instances ?? [];
  const tested = instances.find(({ resources }) => resources.some(({ id }) => id === layout.address.id));
  const instance = tested ?? instances[0];
  const { options, name = '' } = instance ?? {};
  const timers = instance === undefined ? settings : timersOfInstance(configuration, instance);
  const interval = advertSecondsOf(timers);
  const advertisements = detectionTimer(timers);
  const deadSeconds = advertisements.mostSeconds;
  const replication = {
    name: 'replication',
    seconds: drbdSilenceMs / 1000,
    from: 'DRBD refuses the promotion until it has declared its peer dead',
    phases: ['promote'],
  };
  const preemptSeconds = Number(settings['preempt_delay'] ?? valueOf(options, 'preempt_delay') ?? 0);
  const startMs = 1000 * (deadSeconds + preemptSeconds);
  const preempts = optionOf(options, 'nopreempt') === undefined || valueOf(options, 'state') === 'MASTER';
  const failsBack = preempts && outranksPeerOnReturn(layout);
  const start = 'systemctl start keepalived';
  const stop = 'systemctl stop keepalived';
  const stopBriefly = `${stop}; sleep ${2 * deadSeconds}; ${start}`;
  const peerOf = (node: string): string => layout.nodes.find((each) => each !== node) ?? node;
  const revive = (node: string): OperatorCommand =>
    commandOn(node, `${node} is a part of the cluster again`, start);
  return {
    name: 'keepalived',
    packages: ['keepalived'],
    logs: [clusterLog],
    parse: parseKeepalivedLine,
    files: [clusterLog, '/etc/keepalived/keepalived.conf'],
    status: (server) => ({
      commands: { cluster: 'systemctl is-active keepalived' },
      read: (output) => [
        condition(
          `${server} runs keepalived`,
          output('cluster'),
          output('cluster') !== 'active' && `keepalived does not run on ${server}`,
        ),
      ],
    }),
    obstacles: (server) => ({
      commands: { vrrp: lastStateCommand(name, clusterLog) },
      read: (output) =>
        entersFault(output('vrrp'))
          ? [condition(`${server} could take over`, 'FAULT', `keepalived on ${server} is in the FAULT state`)]
          : [],
    }),
    networks: { heartbeat: layout.networks.heartbeat.map(({ name }) => name) },
    targets: {
      clusterService: 'keepalived',
      revive,
      daemons: [{ process: 'keepalived', service: 'keepalived' }],
      fences: false,
      bootAlone: { waitMs: 1000 * deadSeconds, from: `advert_int=${interval}` },
      // VRRP has no command for a move, so keepalived is stopped until the peer has taken over.
      moves: {
        standby: (node) => commandOn(node, `${node} leaves the service to ${peerOf(node)}`, stop),
        takeover: (to, node) => ({
          ...commandOn(node, `${node} leaves the service to ${to}`, stopBriefly),
          before: revive(to),
        }),
        forget: revive,
      },
    },
    detectionMs: 1000 * deadSeconds,
    heartbeatIntervalMs: 1000 * interval,
    pauseLimits: pauseLimitsOf(layout),
    failsBack,
    joinSeconds: deadSeconds + preemptSeconds,
    waits: {
      quietMs: 1000 * deadSeconds + drbdSilenceMs,
      faultyMs: 60_000,
      ...(failsBack && preemptSeconds > 0 && { failback: { server, afterReturnMs: startMs } }),
      startMs,
      retryMs: { resource: [], fencing: [] },
      governedBy: {},
    },
    phases: ({ cause, to }) => [
      phase(cause === 'planned' ? 'release' : 'detect', { on: to, ends: [['became-master']], settings }),
    ],
    delays: ({ cause, emulated }, starts) => [
      // A planned takeover does not wait for missed advertisements, but its stall budget allows the same
      // time.
      ...(cause === 'planned' ? termsOf([{ ...advertisements, phase: 'release' }]) : [advertisements]),
      ...(layout.storage.resources.length === 0 ? [] : [replication]),
      {
        name: 'takeover',
        seconds: emulated ? 20 : 10,
        from: 'allowance for your scripts',
        phases: [...starts],
      },
    ],
  };
}
