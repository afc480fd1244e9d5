import type { AnsweringServer, DatabaseServers, SeenTakeover } from '../measurement.ts';
import type { RunRecord } from '../record.ts';

// What a measurement of a real cluster shows of the servers that answered before and after the fault.

type Measured = Pick<RunRecord, 'measurement' | 'tenures' | 'windows'>;

export const databasesOf = ({ measurement }: Pick<RunRecord, 'measurement'>): DatabaseServers[] =>
  measurement?.targets.flatMap(({ database }) => database ?? []) ?? [];

/** Returns the takeovers that the followed servers have shown, or else those that a database's client saw. */
export function confirmedTakeovers(record: Pick<RunRecord, 'measurement'>): SeenTakeover[] {
  const ofDatabases = databasesOf(record).map(({ answering }) => takeoversAmong(answering));
  return [record.measurement?.takeovers ?? [], ...ofDatabases].find((each) => each.length > 0) ?? [];
}

function takeoversAmong(answering: readonly AnsweringServer[]): SeenTakeover[] {
  return answering.flatMap((to, n) => {
    const from = answering[n - 1];
    if (from === undefined || to.change !== 'takeover') return [];
    // Behind one address, both servers may have the same name.
    const label = ({ name, identity }: AnsweringServer): string =>
      from.name === to.name ? `${name} (${identity})` : name;
    return { from: label(from), to: label(to), atMs: to.fromMs };
  });
}

/** Says that the same server answered before and after; undefined if lab has not seen that. */
export function sameServerClause(record: Measured): string | undefined {
  for (const { answering } of databasesOf(record)) {
    const [first, ...later] = answering;
    const changes = later.map(({ change }) => change);
    if (first === undefined || changes.includes('takeover') || changes.includes('unclear')) continue;
    if (changes.includes('no-promotion'))
      return `the database at ${first.name} was restarted, and nothing shows that another server took over`;
    return `the same server, ${first.name}, answered before and after${changes.length > 0 ? ' its restart' : ''}`;
  }
  const holder = soleHolderOf(record);
  return holder === undefined ? undefined : `the same server, ${holder}, had the service before and after`;
}

/** Returns the followed server that had the service at the start and at the end, if no other one ever had it. */
function soleHolderOf({ tenures, windows }: Measured): string | undefined {
  const sign = tenures.some(({ of }) => of === 'address') ? 'address' : 'replica';
  const beganMs = windows[0]?.startMs ?? 0;
  const endMs = windows.at(-1)?.endMs ?? Infinity;
  const held = tenures.filter(({ of, toMs }) => of === sign && toMs > beganMs);
  const [holder, other] = new Set(held.map(({ node }) => node));
  const isThroughout = held.some(({ fromMs }) => fromMs <= beganMs) && held.some(({ toMs }) => toMs >= endMs);
  return other === undefined && isThroughout ? holder : undefined;
}
