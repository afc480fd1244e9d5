import type { ClientResult, ReadBack, RunRecord } from '../record.ts';

/** Compresses ascending numbers into ranges of consecutive numbers, each as `[first, last]`. */
export function rangesOf(numbers: readonly number[]): [number, number][] {
  const ranges: [number, number][] = [];
  for (const number of numbers) {
    const last = ranges.at(-1);
    if (last?.[1] === number - 1) last[1] = number;
    else ranges.push([number, number]);
  }
  return ranges;
}

/** Returns the numbers of the lost and damaged writes, e.g. `7, 29 to 53`. It ends with dots if there are more. */
export function listMissingWrites({ missing, examples, lost, damaged }: ReadBack, maxRanges: number): string {
  const all = missing?.map(([from, to]) => (from === to ? String(from) : `${from} to ${to}`)) ?? examples;
  const isComplete = all.length <= maxRanges && (missing !== undefined || all.length === lost + damaged);
  return `${all.slice(0, maxRanges).join(', ')}${isComplete ? '' : ' ...'}`;
}

/** Returns the value of `ReadBack.reader` for a client. */
export const clientReader = (name: string): string => `client ${name}`;

/**
 * Returns the read-backs that count: all except those by the writer's own client or from an outdated replica.
 */
export function independentReads({ name, readBacks }: ClientResult): ReadBack[] {
  return readBacks.filter(
    ({ reader, cutOff: isOutdated }) => reader !== clientReader(name) && isOutdated !== true,
  );
}

/** Counts the lost writes that another client could still read, e.g. from the memory of the server. */
export function lostOnlyOnDisk(client: ClientResult): number {
  const reads = independentReads(client);
  const read = reads.find(({ reader }) => reader.startsWith(clientReader('')));
  return read?.damaged === client.damaged ? Math.max(...reads.map(({ lost }) => lost)) - read.lost : 0;
}

/** Returns the server whose disconnected replica still has all lost writes; undefined if there is none. */
export function replicaWithLostWrites(clients: readonly ClientResult[]): string | undefined {
  const holders = clients
    .filter(({ lost, damaged }) => lost !== 0 || damaged !== 0)
    .map((client) => {
      const lost = independentReads(client).flatMap(({ missing = [] }) => missing);
      const isLost = ([from, to]: [number, number]): boolean =>
        lost.some(([first, last]) => from <= last && first <= to);
      return client.readBacks.find(
        ({ cutOff, missing }) => cutOff && lost.length > 0 && missing?.some(isLost) === false,
      )?.reader;
    });
  return new Set(holders).size === 1 ? holders[0]?.replace('replica ', '') : undefined;
}

/**
 * Returns why a loss of this client's acknowledged writes may have gone undetected; undefined if all were
 * checked.
 */
export function whyUnchecked(client: ClientResult): string | undefined {
  const writes = `${client.acknowledged} acknowledged writes of ${client.name}`;
  const reads = independentReads(client);
  if (reads.length === 0 || client.lost === null || client.damaged === null)
    return `no other client or replica read the ${writes}`;
  const partial = reads.find(
    ({ records, lost, damaged }) => lost + damaged === 0 && records < client.acknowledged,
  );
  return (
    partial && `${partial.reader} read only ${partial.records} of the ${writes}, but reports none missing`
  );
}

/** Returns a sentence for each replica that should hold the clients' writes but could not be read. */
export function unreadReplicas({ events }: RunRecord): string[] {
  return events.filter(({ kind }) => kind === 'replica-not-read').map(({ text }) => text);
}
