import { historyOf, periodsOf } from '../../../lab/explain/history/history.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import {
  defectOf,
  roleOf,
  stateInWords,
  type ServerState,
} from '../../../lab/results/state/cluster-state.ts';
import type { ReplicaState } from '../../../lab/results/state/replica-state.ts';

/** The classes that colour a state, and what they stand for. */
export const stateLegend = {
  active: 'active',
  held: 'standby',
  changing: 'primary or joining',
  degraded: 'resyncing, old data or no disk',
  off: 'down, booting, frozen or unreachable',
};

/** A time in which the state of a server did not change. */
export interface ServerPeriod {
  fromMs: number;
  toMs: number;
  words: string;
  look: keyof typeof stateLegend;
  details: string;
}

export interface ServerHistory {
  server: string;
  periods: ServerPeriod[];
}

/** Returns the states of each server until `endMs`; nothing if the stack does not report who is primary. */
export function serverPeriods(record: RunRecord, endMs: number): ServerHistory[] {
  const byServer = new Map<string, ServerPeriod[]>();
  for (const { fromMs, toMs, state } of periodsOf(historyOf(record), 0, endMs))
    for (const [name, server] of Object.entries(state.servers)) {
      // The role of a server is not known before its first event of the replication.
      if (Object.keys(server.replicas).length === 0) continue;
      const period = {
        fromMs,
        toMs,
        words: stateInWords(server),
        look: lookOf(server),
        details: detailsOf(server),
      };
      const periods = byServer.getOrInsert(name, []);
      const last = periods.at(-1);
      if (last?.words === period.words && last.details === period.details) last.toMs = toMs;
      else periods.push(period);
    }
  return [...byServer]
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([server, periods]) => ({ server, periods }));
}

const roleLooks = { active: 'active', standby: 'held', primary: 'changing', joining: 'changing' } as const;

function lookOf(server: ServerState): ServerPeriod['look'] {
  if (server.power !== 'up') return 'off';
  return defectOf(server) === undefined ? roleLooks[roleOf(server)] : 'degraded';
}

/** Returns e.g. `has 192.0.2.100 · mounted · r0: primary, StandAlone`. */
function detailsOf(server: ServerState): string {
  const inCluster = [
    server.declaredDead && 'declared dead',
    server.fencing === 'asked' && 'fencing requested',
    server.fencing === 'failed' && 'fencing failed',
  ];
  const whileUp = [
    server.lostQuorum && 'no quorum',
    server.addresses.length > 0 && `has ${server.addresses.join(', ')}`,
    server.mounted && 'mounted',
    ...Object.entries(server.replicas).map(([name, replica]) => replicaInWords(name, replica)),
    server.busy.length > 0 && `busy with ${server.busy.join(', ')}`,
  ];
  return [...inCluster, ...(server.power === 'up' ? whileUp : [])].filter(Boolean).join(' · ');
}

/** Only a replication reports volumes. Without them, the replica stands for a shared disk or an address. */
function replicaInWords(name: string, { primary, connection, volumes }: ReplicaState): string {
  const disks = new Set(Object.values(volumes).flatMap(({ disk }) => disk ?? []));
  if (disks.size === 0) return '';
  return `${name}: ${[primary ? 'Primary' : 'Secondary', connection, ...disks].join(', ')}`;
}
