import { serversOf, type Topology } from '../../../lab/machines/topology.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { contradiction } from '../cluster/cluster-settings.ts';
import { oneOf } from '../../../lab/stack/setting-values.ts';
import type { Timer } from '../../../lab/software/delay.ts';
import { transitSeconds } from '../../../lab/software/heartbeat/timers.ts';

/** The second serial port; the first one is the console. */
export const serialPort = '/dev/ttyS1';

/** heartbeat's default speed for a serial line. */
export const defaultBaud = 19_200;

export function mediaSetting(description: string): Setting {
  return {
    name: 'heartbeat.media',
    description,
    defaults: { current: 'eth' },
    schema: oneOf('eth', 'eth+serial'),
  };
}

export function hasSerialLine(settings: Settings): boolean {
  return settings['heartbeat.media'] === 'eth+serial';
}

/** Returns the media of heartbeat, as `cl_status hblinkstatus` calls them. */
export function heartbeatLinks(nic: string, settings: Settings): string[] {
  return hasSerialLine(settings) ? [nic, serialPort] : [nic];
}

/** The heartbeat.media setting for stacks whose article has no serial line. */
export const addedMediaSetting = mediaSetting(
  'Connections that heartbeat uses. eth: one network, as in the article. eth+serial: also a serial line, so that a failure of ' +
    'that network does not cause a split brain. The period edition ignores it.',
);

/** With heartbeat.media=eth+serial, a null-modem cable connects the second serial ports of the servers. */
export function withSerialLine(machines: Topology, settings: Settings = {}): Topology {
  if (!hasSerialLine(settings)) return machines;
  const [one = '', other = ''] = serversOf(machines).map((server) => server.name);
  return { ...machines, serialLines: [{ between: [one, other] }] };
}

/** Checks that the serial line is fast enough for the heartbeats. */
export function serialLineProblems(settings: Settings, baud: number): string[] {
  if (!hasSerialLine(settings) || numberSetting(settings, 'keepalive') > transitSeconds(baud)) return [];
  return [
    contradiction(settings, 'heartbeat.media', 'keepalive') +
      `sending a heartbeat over the serial line takes ${transitSeconds(baud).toFixed(2)} s at ${baud} baud, and keepalive must be longer`,
  ];
}

/** Returns what a serial line adds to the detection time: up to the transmission time of one heartbeat. */
export function serialLineTimers(settings: Settings, baud: number): Timer[] {
  if (!hasSerialLine(settings)) return [];
  const seconds = transitSeconds(baud);
  const reason = `a heartbeat of about 200 bytes takes this long at ${baud} baud`;
  const times = { leastSeconds: 0, mostSeconds: seconds };
  return [{ name: 'serial line', phase: 'detect', ...times, from: reason }];
}
