import { digestOf, eventKey, observedIn } from '../../lab/results/digest.ts';
import { tryName } from '../../lab/results/hunts/hunt.ts';
import type { RunRecord } from '../../lab/results/record.ts';

/** The first difference between the events of two runs in virtual time. Their writes may differ earlier. */
export interface FirstDifference {
  atMs: number;
  /**
   * The next event in each run; null if the run had no more events. Both are null if the runs differ only in
   * other data, e.g. writes.
   */
  a: string | null;
  b: string | null;
}

/**
 * Compares what happened in two runs of the same experiment, to the microsecond.
 * @returns `identical`, or the first difference; null if the stacks or scenarios differ, or a run was not in
 *   virtual time
 */
export function firstDifferenceOf(a: RunRecord, b: RunRecord): 'identical' | FirstDifference | null {
  if (a.accelerator !== 'virtual' || b.accelerator !== 'virtual') return null;
  // All runs of a hunt share the scenario name `tryName`, so such a run is compared with any scenario.
  const mayBeSame = a.scenario === b.scenario || [a.scenario, b.scenario].includes(tryName);
  if (a.stack !== b.stack || !mayBeSame) return null;
  if (digestOf(a) === digestOf(b) && damageIn(a) === damageIn(b)) return 'identical';
  const eventsA = observedIn(a);
  const eventsB = observedIn(b);
  for (let i = 0; i < Math.max(eventsA.length, eventsB.length); i++) {
    const one = eventsA[i];
    const other = eventsB[i];
    if (one && other && eventKey(one) === eventKey(other)) continue;
    const times = [one, other].flatMap((each) => each?.atMs ?? []);
    const needsTime = textOf(one) === textOf(other);
    return { atMs: Math.min(...times), a: textOf(one, needsTime), b: textOf(other, needsTime) };
  }
  return { atMs: Math.max(0, ...a.events.map(({ atMs }) => atMs)), a: null, b: null };
}

/** Returns the findings about the data that the digest leaves out. */
const damageIn = ({ clients, final }: RunRecord): string =>
  JSON.stringify([clients.map(({ damaged }) => damaged), final?.replicas?.identical]);

function textOf(event: RunRecord['events'][number] | undefined, withTime = false): string | null {
  if (event === undefined) return null;
  const time = withTime ? `, at ${(event.atMs / 1000).toFixed(6)} s` : '';
  return `${event.node ?? ''} ${event.text}`.trim() + time;
}
