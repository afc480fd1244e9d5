import type { RunningWriter } from '../probe.ts';
import type { Stage } from '../scenario.ts';
import type { Timeouts } from '../stack.ts';
import { isPrimary, serversInWords, serversThat } from '../results/state/cluster-state.ts';
import { ClientsBlockedError, UsageError } from '../util/errors.ts';
import { pause } from '../util/wait.ts';
import { atRest, blameCluster, type Waiting } from './cluster-waits.ts';
import type { StageLog } from './stage-log.ts';
import { caughtUp, keepSchedule, writing, type Bounds } from './writers.ts';
import { inSeconds } from '../results/figures.ts';

/** The part of a stage that waits for the clients' writers. */
export type StageWriters = Pick<
  Stage,
  'clients' | 'baseline' | 'clientsWrite' | 'caughtUp' | 'writerReturns' | 'observe'
>;

/** TCP's maximum retransmission timeout, plus an NFS grace period. */
const slowestClientMs = 120_000 + 90_000;

export function stageWriters(
  writers: readonly RunningWriter[],
  { takeoverMs }: Timeouts,
  intervalMs: number,
  log: StageLog,
  { watch, signal, isOnlyRunningStep, tell }: Waiting,
): StageWriters {
  const boundsOf = (timeoutMs: number): Bounds => {
    const deadlineMs = watch.nowMs() + timeoutMs;
    let shown = '';
    const whileBlocked = (awaited: string, found: string): void => {
      const servers = serversInWords(watch.state);
      if (watch.isComplete && servers !== shown && watch.nowMs() - watch.changedMs > 5000)
        tell(`clients are blocked; now: ${(shown = servers)}`);
      // While a server is primary, a client's own timers can still end the wait. `takeoverMs` is three times the stall budget.
      const clientsMs =
        serversThat(watch.state, isPrimary).length === 0 ? 0 : Math.max(slowestClientMs, takeoverMs / 3);
      if (isOnlyRunningStep() && watch.nowMs() >= watch.restMs(deadlineMs) + clientsMs)
        throw atRest(awaited, `${found}; ${servers}`, watch, ClientsBlockedError);
    };
    return { timeoutMs, signal, whileBlocked };
  };
  return {
    clients: writers.map(({ client }) => client),

    baseline: async (ms) => {
      const late = await log.step('wait until all writers are on schedule', () =>
        keepSchedule(writers, intervalMs, signal),
      );
      if (late === undefined)
        log.note(`all writers are on schedule, with a write every ${intervalMs} ms`, 'schedule-kept');
      else log.note(`writers are behind schedule (${late}); increase probe.intervalMs`, 'schedule-missed');
      await log.step(`observe the healthy cluster for ${inSeconds(ms)}`, async () => {
        await Promise.all([writing(writers, { timeoutMs: takeoverMs, signal }), pause(ms, signal)]);
      });
    },

    clientsWrite: async ({ timeoutMs = takeoverMs } = {}) => {
      await log.step('wait until all clients write again', () =>
        blameCluster(writing(writers, boundsOf(timeoutMs)), ClientsBlockedError),
      );
    },

    caughtUp: async ({ timeoutMs = takeoverMs } = {}) => {
      const slow = await log.step('wait until all writers are back on schedule', () =>
        blameCluster(caughtUp(writers, boundsOf(timeoutMs)), ClientsBlockedError),
      );
      if (slow !== undefined)
        log.note(`writers are too slow to get back on schedule (${slow})`, 'schedule-not-made-up');
    },

    writerReturns: async (client) => {
      const writer = writers.find((each) => each.client === client);
      if (writer === undefined)
        throw new UsageError(
          `no writer runs on ${client}`,
          `choose one of ${writers.map((each) => each.client).join(', ')}`,
        );
      await log.step(`restart the writer on ${client}`, () => writer.restart());
      log.note(`the writer on ${client} runs again`, 'writer-returned', client);
    },

    observe: async (ms) => {
      await log.step(`observe for ${inSeconds(ms)}`, () => pause(ms, signal));
    },
  };
}
