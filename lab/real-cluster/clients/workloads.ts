import type { RunningWriter } from '../../probe.ts';
import { newRecovery, noteOperation, type Recovery } from '../../results/clients/recovery.ts';
import type { Journal } from '../../run/observe/journal.ts';
import { watchLock, type LockWatch } from '../../run/writers/lock-watch.ts';
import { parseSample, startWriterProgram } from '../../run/writers/writer.ts';
import type { Settings } from '../../stack.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { longestMeasurementMs } from '../when-to-end.ts';
import { clientScript } from './client-machine.ts';
import { pathOn, type Client, type WritingClient } from './client.ts';
import { isNfs } from './mounts.ts';

/** The keeper ends the programs. This limit only has to be longer than any measurement. */
export const lifetimeSeconds = (2 * longestMeasurementMs) / 1000;

export const intervalMsOf = (settings: Settings): number => Number(settings['probe.intervalMs']);

/** A writer that also shows whether its client has recovered. Those times are on the client's clock. */
export type FollowedWriter = RunningWriter & { recovery: Recovery };

/** A client with its running writer, or with the user's own command. */
export interface WorkingClient {
  /** Its name in the record. */
  name: string;
  client: Client;
  writer: FollowedWriter;
}

export async function startWriterOn(
  client: Client,
  settings: Settings,
  runStartMs: number,
): Promise<FollowedWriter> {
  if (client.program === undefined) throw new RangeError(`${client.name} has no writer`);
  const intervalMs = intervalMsOf(settings);
  const recovery = newRecovery(intervalMs);
  const onLine = (line: string): void => {
    client.table?.onWriterLine(line);
    const sample = parseSample(line);
    if (sample !== undefined) noteOperation(recovery, sample);
  };
  const program = { ...client.program, intervalMs, lifetimeSeconds, onLine };
  const writer = await startWriterProgram(
    { machine: () => client.machine },
    client.name,
    program,
    runStartMs,
  );
  return Object.assign(writer, { recovery });
}

/** Starts the lock test, on a file in the folder of the holder. */
export async function startLockTest(
  holder: WritingClient,
  contender: WritingClient,
  at: { runStartMs: number; signal: AbortSignal },
): Promise<LockWatch> {
  const path = pathOn(holder, holder, 'lock');
  // A write lock needs a file that is open for writing.
  if (holder.folder.user !== contender.folder.user)
    await holder.machine.exec(`umask 0; : >${shellQuote(path)}`, { signal: at.signal });
  return await watchLock(
    { machine: holder.machine, path },
    { machine: contender.machine, path: pathOn(contender, holder, 'lock') },
    at,
  );
}

/** The program looks this often, so a connection may have been made this much later than its event says. */
const connectionCheckMs = 200;

/** Notes when the client of an NFS mount connects again. That tells its own retries from a grace period. */
export function watchConnections({ name, folder, keeper }: Client, journal: Journal): void {
  if (folder === undefined || !isNfs(folder.mount)) return;
  const onLine = (line: string, hostMs: number): void => {
    const event = { source: 'probe', kind: 'connection-accepted', subject: name } as const;
    journal.noteDatedBy({ ...event, text: `the NFS server answers ${name} on a new connection` }, () => ({
      hostMs: keeper.monotonicClock.toHost(Number(line))?.hostMs ?? hostMs,
      uncertaintyMs: connectionCheckMs,
    }));
  };
  keeper.start(clientScript('nfs-connections.pl', folder.mount.escapedPoint), { onLine });
}
