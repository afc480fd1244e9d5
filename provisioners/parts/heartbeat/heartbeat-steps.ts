import { serversOf, type Topology } from '../../../lab/machines/topology.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Secrets, Settings } from '../../../lab/stack.ts';
import { flagSetting, numberSetting } from '../../../lab/stack/settings.ts';
import { first, peerOf, servers } from '../cluster/machines.ts';
import { file, run, wait } from '../guest/steps.ts';
import { defaultBaud, hasSerialLine, serialPort } from './heartbeat-media.ts';
import { safeguardLines } from './safeguards.ts';
import { shellFunctions, messageWritesEdit } from '../../../lab/software/heartbeat/message-writes.ts';

// package.json exports this file, and stacks of users may import these names from it.
export { messageWritesEdit };

/**
 * Returns the ha.cf line for a timer, e.g. `deadtime 10` or `keepalive 500ms`. warntime=0 stands for half of
 * deadtime.
 */
export function timerDirective(settings: Settings, name: string): string {
  const given = numberSetting(settings, name);
  const seconds = name === 'warntime' && given === 0 ? numberSetting(settings, 'deadtime') / 2 : given;
  return `${name} ${Number.isInteger(seconds) ? seconds : `${Math.round(seconds * 1000)}ms`}`;
}

/**
 * Returns ha.cf(5) of a cluster that manages resources itself (haresources), without Pacemaker.
 * @param medium the line that says how heartbeat uses the network, e.g. `bcast eth1`
 */
export function haCfOf(machines: Topology, settings: Settings, medium: string, baud = defaultBaud): string {
  return [
    'logfacility local0',
    ...['keepalive', 'deadtime', 'warntime', 'initdead'].map((name) => timerDirective(settings, name)),
    medium,
    ...(hasSerialLine(settings) ? [`baud ${baud}`, `serial ${serialPort}`] : []),
    `auto_failback ${flagSetting(settings, 'autoFailback') ? 'on' : 'off'}`,
    ...serversOf(machines).map(({ name }) => `node ${name}`),
    ...safeguardLines(settings, machines),
    '',
  ].join('\n');
}

/** Writes haresources. @param resources in start order, each with its arguments */
export function haResourcesStep(resources: readonly (readonly string[])[], why: string): PlanStep {
  const line = [first, ...resources.map((words) => words.join('::'))].join(' ');
  return file(servers, '/etc/ha.d/haresources', `${line}\n`, { why });
}

/** @throws TypeError if the secret `authkeys` is missing; a built-in default would be public */
export function authKeysStep(servers: readonly string[], secrets: Secrets): PlanStep {
  const secret = secrets['authkeys'];
  if (secret === undefined) throw new TypeError('no secret authkeys was given');
  return file(servers, '/etc/ha.d/authkeys', `auth 1\n1 sha1 ${secret}\n`, { mode: 0o600, secret: true });
}

/**
 * Patches heartbeat's scripts to send each message in one write. The packaged scripts write to the FIFO in
 * three pieces, so messages can interleave or be read as empty
 * (https://github.com/ClusterLabs/resource-agents/issues/396). With auto_failback off, the message that tells
 * the first server to acquire its resources is sent only once. If it is garbled, the service never starts.
 */
export function patchMessageWritesStep(servers: readonly string[]): PlanStep {
  return run(
    servers,
    'Let heartbeat’s scripts send each message in one write',
    [messageWritesEdit, `grep -q 'message=$(cat); printf' ${shellFunctions}`],
    {
      why: 'The packaged scripts write a message in pieces, which heartbeat may read as "Message with zero fields". With auto_failback off, the first server then never starts the service.',
    },
  );
}

/**
 * Patches the packaged scripts and unit, then starts heartbeat. The unit needs RemainAfterExit, because
 * heartbeat restarts itself under a new PID after a partition, or when its own heartbeats are late. systemd
 * (Type=simple) would stop the new process.
 */
export function startClusterSteps(servers: readonly string[]): PlanStep[] {
  return [patchMessageWritesStep(servers), keepRestartedHeartbeatStep(servers), startHeartbeatStep(servers)];
}

function keepRestartedHeartbeatStep(servers: readonly string[]): PlanStep {
  return file(
    servers,
    '/etc/systemd/system/heartbeat.service.d/lab.conf',
    '[Service]\nRemainAfterExit=yes\n',
    {
      why: 'heartbeat restarts itself after a partition. The packaged unit would stop the new process, so that no server is active.',
    },
  );
}

export function startHeartbeatStep(servers: readonly string[]): PlanStep {
  return run(
    servers,
    'Start DRBD and heartbeat, now and at every boot',
    [
      'systemctl daemon-reload',
      'systemctl is-enabled --quiet drbd.service || systemctl enable --no-reload drbd.service',
      'systemctl is-enabled --quiet heartbeat.service || systemctl enable --no-reload heartbeat.service',
      'systemctl start drbd.service',
      'systemctl restart heartbeat.service',
    ],
    { timeoutMs: 180_000 },
  );
}

export function awaitPeers(): PlanStep[] {
  return servers.map((name) =>
    wait(
      [name],
      `${name} to see ${peerOf(name)} active`,
      `state=$(cl_status nodestatus ${peerOf(name)} 2>&1); echo "$state"; [ "$state" = active ]`,
    ),
  );
}

export const formCluster = (): PlanStep[] => [...startClusterSteps(servers), ...awaitPeers()];
