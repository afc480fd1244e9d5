import type { RunningWriter } from '../../probe.ts';
import type { Stage } from '../../scenario.ts';
import type { Timeouts } from '../../stack.ts';
import { serversInWords } from '../../results/state/cluster-state.ts';
import { ClientsBlockedError, UsageError } from '../../util/errors.ts';
import { pause } from '../../util/time/wait.ts';
import { abandonedWaitError, timeoutAsNotRecovered, type WaitContext } from './cluster-waits.ts';
import type { StageLog } from './stage-log.ts';
import { caughtUp, untilOnSchedule, untilAllWrite, type WriterWaitOptions } from '../writers/writer-waits.ts';
import { inSeconds } from '../../results/figures.ts';

/** The part of the scenario's API (`Stage`) that waits for the clients' writers. */
export type StageWriters = Pick<
  Stage,
  'clients' | 'baseline' | 'clientsWrite' | 'caughtUp' | 'writerReturns'
>;

/** TCP's maximum retransmission timeout, plus an NFS grace period. */
const slowestClientMs = 120_000 + 90_000;

export function stageWriters(
  writers: readonly RunningWriter[],
  { takeoverMs }: Timeouts,
  intervalMs: number,
  log: StageLog,
  { watch, signal, isOnlyRunningStep, showProgress }: WaitContext,
): StageWriters {
  const waitOptions = (timeoutMs: number): WriterWaitOptions => {
    const deadlineMs = watch.nowMs() + timeoutMs;
    let lastShown = '';
    const giveUpAfter = (clientRetryMs: number, awaited: string, found: string): void => {
      if (isOnlyRunningStep() && watch.nowMs() >= watch.settlesAtMs(deadlineMs) + clientRetryMs)
        throw abandonedWaitError(
          awaited,
          `${found}; ${serversInWords(watch.state)}`,
          watch,
          ClientsBlockedError,
        );
    };
    const whileBlocked = (awaited: string, found: string): void => {
      const servers = serversInWords(watch.state);
      if (watch.isFullyObserved && servers !== lastShown && watch.nowMs() - watch.changedMs > 5000)
        showProgress(`clients are blocked; now: ${(lastShown = servers)}`);
      // If the service may be up, a client's next retry may still succeed, so wait longer. `takeoverMs` is
      // three times the stall budget.
      giveUpAfter(watch.mayBeServing ? Math.max(slowestClientMs, takeoverMs / 3) : 0, awaited, found);
    };
    // A few writes may get through between two restarts of the service. They are not worth waiting for.
    const whileWaiting = (awaited: string, found: string): void => {
      if (watch.loop?.interruptsService === true) giveUpAfter(0, awaited, found);
    };
    return { timeoutMs, signal, whileBlocked, whileWaiting };
  };
  const shown = new Map<RunningWriter, number>();
  /** Gives the first figure long before the run has been judged. */
  const showNewStall = (): void => {
    const silencesMs = writers.flatMap((writer) => writer.silencesMs?.slice(shown.get(writer)) ?? []);
    for (const writer of writers) shown.set(writer, writer.silencesMs?.length ?? 0);
    const stallSeconds = Math.round((Math.max(0, ...silencesMs) - intervalMs) / 1000);
    if (stallSeconds >= 1)
      showProgress(`provisional: writes stalled for about ${stallSeconds} s; the data is not checked yet`);
  };
  return {
    clients: writers.map(({ client }) => client),

    baseline: async (ms) => {
      const late = await log.step('wait until all writers are on schedule', () =>
        untilOnSchedule(writers, intervalMs, signal),
      );
      if (late === undefined)
        log.note(`all writers are on schedule, with a write every ${intervalMs} ms`, 'schedule-kept');
      else log.note(`writers are behind schedule (${late}); increase probe.intervalMs`, 'schedule-missed');
      await log.step(`observe the healthy cluster for ${inSeconds(ms)}`, async () => {
        await Promise.all([untilAllWrite(writers, { timeoutMs: takeoverMs, signal }), pause(ms, signal)]);
      });
    },

    clientsWrite: async ({ timeoutMs = takeoverMs } = {}) => {
      await log.step('wait until all clients write again', () =>
        timeoutAsNotRecovered(untilAllWrite(writers, waitOptions(timeoutMs)), ClientsBlockedError),
      );
      showNewStall();
    },

    caughtUp: async ({ timeoutMs = takeoverMs } = {}) => {
      const slow = await log.step('wait until all writers are back on schedule', () =>
        timeoutAsNotRecovered(caughtUp(writers, waitOptions(timeoutMs)), ClientsBlockedError),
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
  };
}
