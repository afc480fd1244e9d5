import { harmfulErrors } from '../../results/client-errors.ts';
import type { Violation } from '../../results/hunt.ts';
import type { RunRecord } from '../../results/record.ts';
import { couldServe, runningServers } from '../../results/state/cluster-state.ts';
import { periodsOf, type StateChange } from '../../results/state/history.ts';

type Span = [fromMs: number, toMs: number];

/** A server may report a failure slightly after its clients got the error. */
const eventLagMs = 250;

/** Excuses failed writes or a lost lock: returns true if each outage behind them included a time when no server could serve. */
export function wasUnavoidable(
  kind: Violation['kind'],
  record: RunRecord,
  history: readonly StateChange[],
): boolean {
  const spans =
    kind === 'failed-writes' ? outagesWithErrors(record) : kind === 'lost-lock' ? [lockLoss(record)] : [];
  const lackedServer = (span: Span): boolean =>
    periodsOf(history, ...span).some(
      ({ state, fromMs }) => runningServers(state, (server) => couldServe(server, fromMs)).length === 0,
    );
  return spans.length > 0 && spans.every(lackedServer);
}

/** Returns each period from a client's last acknowledged write to its first harmful error. It ends there, so that a later loss of all servers does not excuse the error. */
function outagesWithErrors({ clients }: RunRecord): Span[] {
  return clients.flatMap(({ workload, samples: { endMs, error } }) => {
    const gaps = new Map<number, number>();
    let lastAckMs = 0;
    for (const [n, name] of error.entries())
      if (name === null) lastAckMs = endMs[n] ?? 0;
      else if (
        !gaps.has(lastAckMs) &&
        name in harmfulErrors({ [name]: 1 }, { workload, lock: null, diskWasFull: false })
      )
        gaps.set(lastAckMs, (endMs[n] ?? Infinity) + eventLagMs);
    return [...gaps];
  });
}

/** Returns the time from the last proof that the lock was held until its loss was noticed. */
function lockLoss({ locks }: RunRecord): Span {
  const lostMs = locks?.lostMs ?? Infinity;
  // A refused attempt to take the lock proves that its holder still had it.
  const lastProof = locks?.tries.findLast(({ result, endMs }) => result === 'refused' && endMs < lostMs);
  return [lastProof?.startMs ?? 0, lostMs];
}
