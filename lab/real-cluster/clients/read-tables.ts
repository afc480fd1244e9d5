import type { WriterData } from '../../probe.ts';
import { readBacksOf } from '../../run/writers/written-records.ts';
import { LabError } from '../../util/errors.ts';
import { pause } from '../../util/time/wait.ts';
import type { Client } from './client.ts';
import { readLimitMs, whyUnread, type ReadBacks } from './read-back.ts';
import type { OwnTable } from './usage.ts';

const readAgainAfterMs = 2000;
const maxReads = 10;

/** Asks the hosts of each database what they are now, and reads the table back on a new connection. */
export function readTables(
  clients: readonly Client[],
  data: readonly WriterData[],
  isBlocked: boolean,
  signal: AbortSignal,
): Promise<ReadBacks>[] {
  const limits = { timeoutMs: readLimitMs(isBlocked), signal };
  return clients.flatMap(({ name, table }) => {
    const written = data.find(({ client }) => client === name);
    return table === undefined || written === undefined ? [] : readTable(table, written, limits);
  });
}

/** A server of a multi-primary cluster may be behind, so missing rows only count once no more of them arrive. */
async function readTable(
  table: OwnTable,
  written: WriterData,
  limits: Parameters<OwnTable['read']>[0],
): Promise<ReadBacks> {
  const { client } = written;
  const read = async (): Promise<{ text: string; lost: number }> => {
    const text = await table.read(limits);
    return { text, lost: readBacksOf(written, [{ reader: '', text }]).lost ?? 0 };
  };
  let found: Awaited<ReturnType<typeof read>> | undefined;
  let primaries: string[] = [];
  try {
    primaries = await table.askHosts(limits.signal);
    found = await read();
    for (let reads = 1; reads < maxReads && found.lost > 0; reads++) {
      await pause(readAgainAfterMs, limits.signal);
      const again = await read();
      if (again.lost >= found.lost) break;
      found = again;
    }
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    const why = whyUnread(error, limits.timeoutMs);
    if (found === undefined)
      return { texts: [], unread: [`${client} could not read its commits back: ${why}`] };
  }
  if (found.lost === 0) table.noteNoLoss(written, found.text);
  return {
    texts: [{ client, reader: `a new connection of ${client}`, text: found.text }],
    unread: primaries.length === 0 ? [] : [`${client} read its commits back from only one of the primaries`],
  };
}
