import { debianLenny } from '../lab/platforms/debian-lenny.ts';
import { numberSetting } from '../lab/stack/settings.ts';
import type { Stack } from '../lab/stack.ts';
import { currentPlan } from './heartbeat-lenny-vm/current.ts';
import { errataOf } from './parts/errata.ts';
import { health } from './heartbeat-lenny-vm/health.ts';
import { guest, layout, topology, web } from './heartbeat-lenny-vm/layout.ts';
import { periodPlan } from './heartbeat-lenny-vm/period.ts';
import { readBack } from './heartbeat-lenny-vm/read-back.ts';
import { active } from './heartbeat-lenny-vm/server-state.ts';
import { settings, validate } from './heartbeat-lenny-vm/settings.ts';
import { budget, patience, phases, timing } from './heartbeat-lenny-vm/takeover.ts';
import { drbdAnatomy, heartbeatAnatomy, heartbeatDaemon, heartbeatPaths } from './parts/heartbeat/anatomy.ts';
import { serverMonitors } from './parts/cluster/monitors.ts';
import { parseHeartbeatLine } from './parts/heartbeat/heartbeat-log.ts';
import { haresourcesTimers } from './parts/heartbeat/haresources-timing.ts';
import { parseConsoleLine } from './parts/vm/vm-console.ts';
import { redundant } from './parts/cluster/servers.ts';
import { versionsOf } from './parts/guest/versions.ts';
import { consoleLog, consoleTag } from './parts/vm/vm-host.ts';
import { systemOf } from './parts/guest/system.ts';
import { safeguarded } from './parts/heartbeat/safeguards.ts';

/** Virtual machines on DRBD, moved by heartbeat over a cable: "Redundante Servervirtualisierung" of 2009. */
export const heartbeatLennyVm: Stack = {
  name: 'heartbeat-lenny-vm',
  title: 'Redundant virtual machines with DRBD and heartbeat (haresources)',
  article: {
    title: 'Redundante Servervirtualisierung (Redundant server virtualisation)',
    author: 'not named; a project at the company Sylphen',
    date: 'undated; its listing is of 19 June 2009',
    language: 'de',
  },
  editions: ['current', 'period'],
  settings,
  recommended: safeguarded,
  validate,
  topology,
  platform: (edition, values) => (edition === 'period' ? debianLenny : systemOf(values)),
  plan: (edition, values) => (edition === 'period' ? periodPlan(values) : currentPlan(values)),
  get errata() {
    return errataOf('heartbeat-lenny-vm');
  },
  secretNames: [],
  anatomy: (edition, values) =>
    edition === 'period'
      ? undefined
      : {
          ...heartbeatAnatomy(values),
          networks: { service: 'cluster', replication: 'crossover', ...heartbeatPaths(values, 'crossover') },
          daemons: [heartbeatDaemon],
          replication: drbdAnatomy(layout),
        },
  // The article names no virtual machine: that of the period edition stands for any.
  service: (edition) => ({
    address: edition === 'period' ? '192.168.0.20' : layout.service,
    network: edition === 'period' ? 'lan' : 'cluster',
    tcpPort: layout.port,
    path: '/',
  }),
  preferredActive: (edition) => (edition === 'period' ? 'hauptserver' : layout.preferred),
  health,
  active,
  redundant,
  monitors: (lab) =>
    serverMonitors(
      lab,
      [layout.haLog, consoleLog],
      (line) => parseConsoleLine(line, consoleTag) ?? parseHeartbeatLine(line),
    ),
  workload: (values) => ({
    kind: 'http-put',
    addresses: web.addresses,
    port: web.port,
    directory: guest.uploads,
    intervalMs: numberSetting(values, 'probe.intervalMs'),
    timeoutMs: 1000 * numberSetting(values, 'http.timeoutSeconds'),
    readEvery: 20,
  }),
  ...haresourcesTimers,
  phases,
  budget,
  timing,
  patience,
  readBack: (lab, writers, _values, signal) => readBack(lab, writers, signal),
  versionsCommand: versionsOf([
    'heartbeat',
    'drbd-utils',
    'user-mode-linux',
    'busybox-static',
    'e2fsprogs',
    'chrony',
    'rsyslog',
  ]),
  logFiles: [
    '/var/log/syslog',
    layout.haLog,
    layout.kernelLog,
    consoleLog,
    '/etc/ha.d/ha.cf',
    '/etc/ha.d/haresources',
    `/etc/drbd.d/${layout.resource}.res`,
  ],
};
