import type { ClusterFacts } from '../../lab/results/cluster/cluster-facts.ts';
import type { RunRecord } from '../../lab/results/record.ts';
import type { TimelineEvent } from '../../lab/results/events/timeline.ts';
import { exampleRecord } from '../fixtures/record.ts';
import { event, healthy } from './cluster-events.ts';

export const line = (seconds: number, node: string, text: string) =>
  event(seconds, node, 'log', undefined, text);

export const begins = (seconds: number, node: string, action: string, resource: string) =>
  event(
    seconds,
    node,
    /stop|demote/.test(action) ? 'resource-stopping' : 'resource-starting',
    resource,
    `${action} operation`,
  );

export const ends = (seconds: number, node: string, resource: string) =>
  event(seconds, node, 'resource-started', resource);

export const fails = (seconds: number, node: string, action: string, resource: string, how = 'error') =>
  event(
    seconds,
    node,
    'resource-failed',
    resource,
    `Result of ${action} operation for ${resource} on ${node}: ${how}`,
  );

export const monitorFails = (seconds: number, resource: string, result = 'not running') =>
  line(
    seconds,
    'nfs02',
    `Unexpected result (${result}) was recorded for monitor of ${resource} on nfs01 at Jan  1`,
  );

export const unplugged = event(10, 'nfs01', 'fault-injected', 'power-off');

export interface Twin {
  manager?: ClusterFacts['manager'];
  /** Each is in the line of crm.txt that has its position. */
  settings?: RunRecord['settings'];
}

/** A twin whose client sv01 stalls from 10 to 50 s. nfs01 is active at first. */
export function stalledRun(
  events: TimelineEvent[],
  { manager = 'pacemaker', settings = {} }: Twin = {},
): RunRecord {
  const base = exampleRecord();
  const endMs = [9750, 50_000, 50_250];
  const samples = { intervalMs: 250, dueMs: endMs, startMs: endMs, endMs, error: endMs.map(() => null) };
  const lines = Object.keys(settings).map(
    (name, n) => [name, { file: 'crm.txt', line: n + 1, before: '', after: '' }] as const,
  );
  return {
    ...base,
    settings,
    cluster: { ...base.cluster, manager, takeovers: [] },
    twin: {
      path: '.',
      writes: true,
      standIns: [],
      timers: [],
      statements: [],
      definitions: {},
      lines: Object.fromEntries(lines),
    },
    events: [...healthy, event(0, 'nfs01', 'address-added', 'vip'), ...events].sort(
      (a, b) => a.atMs - b.atMs,
    ),
    clients: base.clients.slice(0, 1).map((client) => ({ ...client, samples })),
    windows: base.windows
      .slice(0, 1)
      .map((each) => ({ ...each, startMs: 9000, endMs: 50_250, stalls: [], phases: [] })),
  };
}
