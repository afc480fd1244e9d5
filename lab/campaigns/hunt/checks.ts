import type { Check } from '../../check.ts';
import { blockedMs, faultsWindow, stepsEndedMs } from '../../results/clients/final-repair.ts';
import type { RunRecord } from '../../results/record.ts';
import { isCurrent, serversInWords, runningServers } from '../../results/state/cluster-state.ts';
import { historyOf, periodsOf } from '../../explain/history/history.ts';
import { takenDownByCluster } from '../../explain/history/owed-service.ts';
import { hitsFencing } from '../../results/events/fault-effects.ts';

const pass = (message: string) => ({ verdict: 'pass', message }) as const;
const fail = (message: string) => ({ verdict: 'fail', message }) as const;
const unknown = (message: string) => ({ verdict: 'unknown', message }) as const;

/** Returns true if the try skipped a step, because its server went down. */
export function skippedStep(record: RunRecord): boolean {
  return stepsEndedMs(record) !== undefined && record.events.some(({ shows }) => shows === 'step-skipped');
}

export const stepsTaken: Check = {
  name: 'steps-taken',
  judge(record) {
    if (skippedStep(record)) return unknown('a step was not taken: its server went down first');
    if (stepsEndedMs(record) !== undefined) return pass('every step was taken');
    const why = record.events.find(({ kind }) => kind === 'not-recovered')?.text ?? 'the run ended early';
    return unknown(`a step was not taken: ${why}`);
  },
};

/**
 * Fails if a client is still blocked just before the repair although the service is "owed": fencing works,
 * and some cluster member has no fault and holds all acknowledged writes.
 */
export const servedWhenOwed: Check = {
  name: 'served-when-owed',
  harm: 'no-service',
  judge(record) {
    const window = record.windows.find(({ name }) => name === faultsWindow);
    if (window === undefined || stepsEndedMs(record) === undefined)
      return unknown('not all steps were taken');
    const lastAckMs = record.clients.map(
      ({ samples: { endMs, error } }) =>
        endMs.findLast((ms, n) => ms <= window.endMs && error[n] === null) ?? 0,
    );
    const sinceMs = Math.min(...lastAckMs);
    if (window.endMs - sinceMs < blockedMs) return pass('the clients could write despite the faults');
    const history = historyOf(record);
    const beforeRepair = periodsOf(history, window.startMs, window.endMs).at(-1);
    if (beforeRepair === undefined)
      return unknown('the clients were blocked, and the states of the servers were not recorded');
    const { state } = beforeRepair;
    // A fence device that is only slow does not justify an outage.
    const allEffects = Object.values(state.servers).flatMap(({ effects }) => effects);
    const canFence = allEffects.every(({ fencing }) => fencing !== 'fails');
    const [healthyServer] = runningServers(
      state,
      (server) =>
        canFence &&
        server.effects.every(hitsFencing) &&
        server.joining === null &&
        isCurrent(server, sinceMs),
    );
    const allBlocked = lastAckMs.every((ms) => window.endMs - ms >= blockedMs);
    const who = allBlocked
      ? 'the clients were'
      : `${record.clients[lastAckMs.indexOf(sinceMs)]?.name ?? ''} was`;
    // Like every stall, this one begins when the next write was due.
    const stalledMs = window.endMs - sinceMs - (record.clients[0]?.samples.intervalMs ?? 0);
    const blocked = `${who} blocked for ${Math.round(stalledMs / 1000)} s`;
    const servers = serversInWords(state);
    if (healthyServer !== undefined)
      return fail(`${blocked} or more, although ${healthyServer} had current data (${servers})`);
    const fenced = takenDownByCluster(history, beforeRepair, sinceMs).find(
      (name) => canFence && state.servers[name]?.effects.every(hitsFencing),
    );
    if (fenced !== undefined)
      return fail(
        `${blocked} or more, after the cluster had taken down ${fenced}, which had current data (${servers})`,
      );
    if (!canFence) return pass(`${blocked}, while a fence device was broken (${servers})`);
    return pass(`${blocked}, but no server could have served safely (${servers})`);
  },
};

/** Returns a check that passes where the given one fails, for a scenario with `expect: outage`. */
export function allowingOutage(check: Check): Check {
  return {
    name: check.name,
    judge(record) {
      const result = check.judge(record);
      return result.verdict === 'fail' ? pass(`the scenario expects an outage: ${result.message}`) : result;
    },
  };
}
