import type { Health, Settings } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { flagSetting, numberSetting } from '../../../lab/stack/settings.ts';
import type { Manager, Reading } from '../../model/cluster-model.ts';
import { commandOn } from '../../model/fault-targets.ts';
import { degradedWaitSeconds, peerWaitSeconds } from '../cluster/drbd.ts';
import { condition } from '../guest/conditions.ts';
import { firstPhases } from './haresources-takeover.ts';
import { parseHeartbeatLine } from '../../../lab/software/heartbeat/log.ts';
import { hasSerialLine, defaultBaud, serialLineTimers } from './heartbeat-media.ts';
import { takeoverDelays, type TakeoverOptions } from '../../../lab/software/heartbeat/timers.ts';

export interface HeartbeatOptions extends TakeoverOptions {
  networks: readonly string[];
  /** The speed of the serial line, if there is one. */
  baud?: number;
  /** The media that must be up, as `cl_status hblinkstatus` calls them. */
  links: readonly string[];
  log: string;
  /** How long DRBD waits for its peer at boot. `from` names the settings behind that time, for reports. */
  drbdWait?: { seconds: number; from: string };
  /** Returns heartbeat's name for a server. */
  memberOf?: (server: string) => string;
}

const defaultDrbdWait = {
  seconds: Math.min(degradedWaitSeconds, peerWaitSeconds),
  from: `wfc-timeout=${peerWaitSeconds} of DRBD, which caps degr-wfc-timeout=${degradedWaitSeconds}`,
};

/** Describes Heartbeat 3.0.6 in haresources mode, which supports exactly two servers. */
export function heartbeat(settings: Settings, options: HeartbeatOptions): Manager {
  const { networks, log, fences = false, drbdWait = defaultDrbdWait } = options;
  const initdead = numberSetting(settings, 'initdead');
  const bootAlone = {
    waitMs: 1000 * (drbdWait.seconds + initdead),
    from: `${drbdWait.from}, then initdead=${initdead} of heartbeat`,
  };
  const detectionMs = 1000 * numberSetting(settings, 'deadtime');
  return {
    name: 'heartbeat',
    packages: ['heartbeat'],
    logs: [log],
    parse: parseHeartbeatLine,
    files: [log, '/etc/ha.d/ha.cf', '/etc/ha.d/haresources'],
    status: (server, [peer = server]) => peerStatus(server, peer, options),
    networks: { heartbeat: networks, ...(hasSerialLine(settings) && { serialLine: true }) },
    targets: { ...targets, fences, bootAlone },
    detectionMs,
    heartbeatIntervalMs: 1000 * numberSetting(settings, 'keepalive'),
    failsBack: flagSetting(settings, 'autoFailback'),
    joinSeconds: initdead + (options.drbdWait?.seconds ?? 0),
    // How long heartbeat can be silent before it acts. Its longest silence is a sleep of deadtime plus 1 s
    // before it restarts itself.
    waits: {
      quietMs: detectionMs + 1000,
      faultyMs: 0, // The longest timer that runs only during a fault; heartbeat has none.
      startMs: bootAlone.waitMs,
      retryMs: { resource: [], fencing: [] },
      governedBy: { 'wait-for-peer': bootAlone.from },
    },
    phases: (takeover) => [
      ...firstPhases(takeover, settings),
      ...(fences && takeover.cause === 'node-lost'
        ? [phase('fence', { on: takeover.to, about: takeover.from })]
        : []),
    ],
    delays: (takeover, starts) => [
      ...takeoverDelays(takeover, settings, options, starts),
      ...(takeover.cause === 'node-lost' ? serialLineTimers(settings, options.baud ?? defaultBaud) : []),
    ],
  };
}

const targets: Omit<Manager['targets'], 'fences' | 'bootAlone'> = {
  clusterService: 'heartbeat',
  daemons: [{ process: 'heartbeat', service: 'heartbeat' }],
  // Uses restart, not start, because the unit stays active after heartbeat has exited (RemainAfterExit,
  // heartbeat-steps.ts).
  revive: (node) =>
    commandOn(
      node,
      `${node} rejoins the cluster`,
      'pgrep -x heartbeat >/dev/null || systemctl restart heartbeat',
    ),
  moves: {
    standby: (from) => commandOn(from, `${from} goes standby`, '/usr/share/heartbeat/hb_standby all'),
    takeover: (to) => commandOn(to, `${to} asks for the service`, '/usr/share/heartbeat/hb_takeover all'),
  },
};

function peerStatus(server: string, peer: string, { links, memberOf }: HeartbeatOptions): Reading<Health> {
  const member = memberOf?.(peer) ?? peer;
  return {
    commands: {
      peer: `cl_status nodestatus ${member}`,
      ...Object.fromEntries(links.map((link, n) => [`link${n}`, `cl_status hblinkstatus ${member} ${link}`])),
    },
    read: (output) => {
      const found = [
        `${peer} ${output('peer')}`,
        ...links.map((link, n) => `link ${link} ${output(`link${n}`)}`),
      ].join(', ');
      const isHeard = output('peer') === 'active' && links.every((_, n) => output(`link${n}`) === 'up');
      const problem = !isHeard && `${server} is missing heartbeats from ${peer}: ${found}`;
      return [condition(`${server} sees ${peer}`, found, problem)];
    },
  };
}
