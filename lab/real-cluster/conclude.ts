import type { WriterData } from '../probe.ts';
import { flappingMs, hasRecovered, operationsOf } from '../results/clients/recovery.ts';
import type { RunRecord } from '../results/record.ts';
import type { Journal } from '../run/observe/journal.ts';
import type { Applications } from '../run/writers/applications.ts';
import type { LockWatch } from '../run/writers/lock-watch.ts';
import type { ReadBackResult } from '../stack.ts';
import { LabError, ignoring } from '../util/errors.ts';
import type { Progress } from '../util/progress.ts';
import { waitFor, type PollResult } from '../util/time/wait.ts';
import type { Client, WritingClient } from './clients/client.ts';
import { joinReadBacks, readBack } from './clients/read-back.ts';
import { readTables } from './clients/read-tables.ts';
import { intervalMsOf, type WorkingClient } from './clients/workloads.ts';
import type { ClientStatus, MeasureRequest } from './request.ts';
import type { ServerWatch } from './servers/watch-servers.ts';
import { lastInterruptedMs, statusOf } from './watch-clients.ts';

/** Everything that runs during a measurement. */
export interface Running {
  journal: Journal;
  clients: Client[];
  /** The clients with a built-in writer, and those with the user's own command if that works steadily. */
  writers: WorkingClient[];
  callers: WorkingClient[];
  /** For each client that writes, the other clients that see its folder. */
  readers: Map<WritingClient, WritingClient[]>;
  servers: ServerWatch;
  lock: LockWatch | undefined;
  applications: Applications;
}

/** What the clients report after a measurement. */
export interface Conclusion extends Pick<RunRecord, 'locks'> {
  /** When the writers were told to stop, on the clock of the run. */
  stoppedMs: number;
  /** The results of the clients that lab has followed to the end. */
  data: WriterData[];
  /** For each of the other clients, why lab has lost it. */
  lost: Map<string, string>;
  readBacks: Required<Pick<ReadBackResult, 'texts' | 'unread'>>;
  calls: NonNullable<RunRecord['applications']>;
}

/** How long lab waits for clients that are blocked when the measurement ends. They must then keep working. */
const lastWritesMs = 15_000;
/** The timeout of each step of the lock test. It must exceed the grace period of NFS, 90 s by default. */
const lockAnswerMs = 120_000;
const lockAnswerWhileBlockedMs = 10_000;

/**
 * Stops the writers, and checks the lock and the data.
 * @param skip makes every step give up at once; the results then say what is missing
 */
export async function conclude(
  { settings, offlineSeconds }: MeasureRequest,
  { journal, clients, writers, callers, readers, servers, lock, applications }: Running,
  progress: Progress,
  skip: AbortSignal,
): Promise<Conclusion> {
  const working = [...writers, ...callers];
  const inState = (wanted: ClientStatus['state'], among = working): string[] =>
    among
      .map((each) => statusOf(each, journal.nowMs()))
      .flatMap(({ name, state }) => (state === wanted ? name : []));
  const untilNone = async (title: string, awaited: () => string[], timeoutMs: number): Promise<void> => {
    const names = awaited();
    if (names.length === 0) return;
    const poll = (): PollResult<true> =>
      awaited().length === 0 ? { done: true, value: true } : { done: false, state: '' };
    await progress.step(`${title} ${names.join(', ')}`, () =>
      waitFor(title, poll, { timeoutMs, everyMs: 100, signal: skip }).catch(ignoring(LabError)),
    );
  };
  const stopGivingUp = giveUpWhenSkipped(clients, skip);
  try {
    await untilNone('wait for the connection to', () => inState('unreachable'), 1000 * offlineSeconds);
    const giveUpMs = journal.nowMs() + lastWritesMs;
    await untilNone(
      inState('blocked').length > 0 ? 'wait for the last write of' : 'confirm the recovery of',
      () => working.filter((each) => mayRecover(each, journal.nowMs(), giveUpMs)).map(({ name }) => name),
      lastWritesMs + 2 * flappingMs(intervalMsOf(settings)),
    );
    await servers.endInspections();
    const isBlocked = inState('blocked', writers.length > 0 ? writers : callers).length > 0;
    const endedEarly = callers.filter(({ writer }) => writer.ended);
    if (applications.writers.length > 0)
      await progress.step('wait for the last calls of your client', () =>
        applications.conclude(!isBlocked, skip).catch(ignoring(LabError)),
      );
    const writersStoppedMs = journal.nowMs();
    const { data, lost } = await stopWriters(writers);
    const timeoutMs = isBlocked ? lockAnswerWhileBlockedMs : lockAnswerMs;
    if (lock !== undefined)
      await progress.step('check the file lock', () =>
        lock.conclude({ timeoutMs, signal: skip }).catch(ignoring(LabError)),
      );
    const readAll = () =>
      Promise.all([readBack(readers, isBlocked, skip), ...readTables(clients, data, isBlocked, skip)]);
    const hasData = clients.some(({ target }) => target.writesData);
    const readBacks = joinReadBacks(
      hasData ? await progress.step('read back every acknowledged write', readAll) : [],
    );
    const [locks = null, calls] = await Promise.all([lock?.stop(), applications.stop()]);
    for (const caller of callers.filter(({ client }) => client.program === undefined)) {
      const { name, keeper } = caller.client;
      const why = keeper.whyLost ?? (endedEarly.includes(caller) ? 'its calls have ended early' : undefined);
      if (why !== undefined) lost.set(name, why);
    }
    const followed = callers.filter((each) => !endedEarly.includes(each) && !lost.has(each.client.name));
    data.push(...followed.flatMap((each) => dataOfCaller(each, calls)));
    // The user's client stops first, because client.verify follows it. It must not seem to stall meanwhile.
    const stoppedMs = Math.min(writersStoppedMs, ...calls.map((each) => each.stoppedMs));
    return { stoppedMs, data, lost, readBacks, locks, calls };
  } finally {
    stopGivingUp();
  }
}

/** Returns the calls of the user's own client as if a writer had made them. They have no records. */
function dataOfCaller({ name, client, writer }: WorkingClient, calls: Conclusion['calls']): WriterData[] {
  return calls
    .filter((each) => each.client === client.name)
    .map((application) => {
      // A call that waits for a slow one before it is not late.
      const samples = operationsOf(application.samples).map((sample, n, all) => ({
        ...sample,
        dueMs: Math.max(sample.dueMs, all[n - 1]?.endMs ?? -Infinity),
      }));
      const ledger = samples.flatMap(({ error }, sequence) => (error === null ? { sequence, crc: '' } : []));
      return { client: name, intervalMs: writer.recovery.intervalMs, samples, ledger, path: '' };
    });
}

/** Returns true if a client has yet to show that it keeps working, and was not interrupted after `giveUpMs`. */
function mayRecover(working: WorkingClient, nowMs: number, giveUpMs: number): boolean {
  const { recovery } = working.writer;
  const { state } = statusOf(working, nowMs);
  if (state === 'lost' || lastInterruptedMs(working, nowMs) > giveUpMs) return false;
  return state === 'blocked' || !hasRecovered(recovery);
}

/** Once the operator has skipped the rest, nothing may wait for a client that does not answer. */
function giveUpWhenSkipped(clients: readonly Client[], skip: AbortSignal): () => void {
  const timer = setInterval(() => {
    if (!skip.aborted) return;
    for (const { keeper } of clients)
      if (!keeper.isAnswering)
        keeper.giveUp('it did not answer, and the wait for it was skipped with Ctrl-C');
  }, 100);
  return () => {
    clearInterval(timer);
  };
}

/** The silence of a client that lab has lost says nothing about the cluster, so its results are left out. */
async function stopWriters(clients: readonly WorkingClient[]): Promise<Pick<Conclusion, 'data' | 'lost'>> {
  const lost = new Map<string, string>();
  const results = await Promise.all(
    clients.map(async ({ client, writer }) => {
      const hasEndedEarly = writer.ended;
      const data = await writer.stop({ hurry: true });
      const why = client.keeper.whyLost ?? (hasEndedEarly ? 'its writer has ended unexpectedly' : undefined);
      if (why === undefined) return [data];
      lost.set(client.name, why);
      return [];
    }),
  );
  return { data: results.flat(), lost };
}
