import type { RunRecord } from '../../../../lab/results/record.ts';
import { brokenRecord } from '../../../fixtures/bad-records.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { withClients } from '../check-cases.ts';
import type { CheckCases } from '../check-cases.ts';

/** The example record, its writers late by so much in each of their operations before the fault. */
function late(lateMs: (operation: number) => number): RunRecord {
  return withClients(({ samples }) => ({
    samples: {
      ...samples,
      startMs: samples.dueMs.map((due, i) => (due < 5000 ? due + lateMs(i) : (samples.startMs[i] ?? due))),
    },
  }));
}

/** The same, after the writers had warmed up at so many ms. */
function warmAt(atMs: number, record: RunRecord): RunRecord {
  const warm = {
    atMs,
    uncertaintyMs: 0,
    source: 'lab',
    kind: 'schedule-kept',
    text: 'every client keeps its schedule',
  } as const;
  return { ...record, events: [warm, ...record.events] };
}

function withClock(node: string, change: { readings?: number; uncertaintyMs?: number }): RunRecord {
  const record = exampleRecord();
  const clocks = record.clocks.map((clock) => (clock.node === node ? { ...clock, ...change } : clock));
  return { ...record, clocks };
}

type Load = NonNullable<RunRecord['load']>;

/** The example record, watched: its failover's stall is from about 5.1 to 33.6 s, the first fault at 5 s. */
function watched(load: Partial<Load>): RunRecord {
  return exampleRecord({
    load: {
      watchdogs: [{ of: 'nfs02', everyMs: 200, wakes: 700, worstLateMs: 120 }],
      late: [],
      steal: [{ fromMs: 0, toMs: 152_000, share: 0.01 }],
      others: [{ fromMs: 0, toMs: 152_000, share: 0.02, idle: 0.3 }],
      ...load,
    },
  });
}

export const cases: CheckCases = {
  passes: [
    {
      what: 'known clocks and writers on schedule',
      record: exampleRecord(),
    },
    {
      what: 'a host without /proc/stat, such as a Mac',
      record: exampleRecord({ host: { ...exampleRecord().host, steal: 'unknown' } }),
    },
    {
      what: 'writers that are late after the fault only',
      record: late(() => 0),
    },
    {
      what: 'an operation that is late once',
      record: late((i) => (i === 9 ? 400 : 0)),
    },
    {
      what: 'writers that were late only until they had warmed up',
      record: warmAt(
        2000,
        late((i) => (i < 20 ? 1500 : 0)),
      ),
    },
    {
      what: 'a lab whose watchdogs woke in time',
      record: watched({}),
    },
    {
      what: 'wakes in a stall that are late, but not by much',
      record: watched({ late: [{ of: 'nfs02', atMs: 20_000, lateMs: 900 }] }),
    },
    {
      what: 'a standstill outside of what is measured',
      record: watched({ late: [{ of: 'nfs01', atMs: 60_000, lateMs: 4000 }] }),
    },
    {
      what: 'steal outside of a stall',
      record: watched({ steal: [{ fromMs: 60_000, toMs: 65_000, share: 0.6 }] }),
    },
    {
      what: 'programs of this host that took only what was idle, or outside of a stall',
      record: watched({
        others: [
          { fromMs: 20_000, toMs: 25_000, share: 0.6, idle: 0.06 },
          { fromMs: 60_000, toMs: 65_000, share: 0.6, idle: 0 },
        ],
      }),
    },
    {
      what: 'a lab in which only the host was watched',
      record: watched({ watchdogs: [] }),
    },
  ],
  // What this check condemns is the measurement, not the cluster: its worst word is `unknown`.
  condemns: [],
  leavesUnknown: [
    {
      what: 'a lab in which nothing was watched',
      record: watched({ watchdogs: [], steal: [], others: null }),
    },
    {
      what: 'a host from which its hypervisor kept the processor',
      record: exampleRecord({ host: { ...exampleRecord().host, steal: '14.2 %' } }),
    },
    {
      what: 'a server that had no processor in the stall',
      record: watched({ late: [{ of: 'nfs02', atMs: 20_000, lateMs: 1400 }] }),
    },
    {
      what: 'a server that stood still in the stall of a second service',
      record: {
        ...watched({ late: [{ of: 'nfs01', atMs: 60_000, lateMs: 4000 }] }),
        windows: exampleRecord()
          .windows.slice(0, 1)
          .map((window) => ({
            ...window,
            stalls: window.stalls.map((stall) =>
              stall.client === window.worst ? stall : { ...stall, endMs: 61_000, budget: window.budget },
            ),
          })),
      },
    },
    {
      what: 'a fabric that stood still in the stall',
      record: watched({ late: [{ of: 'fabric', atMs: 20_000, lateMs: 1400 }] }),
    },
    {
      what: 'a node that stood still before the first fault',
      record: watched({ late: [{ of: 'sv01', atMs: 3000, lateMs: 1400 }] }),
    },
    {
      what: 'a server that was kept from its processor again and again in the stall',
      record: watched({
        late: Array.from({ length: 6 }, (_, i) => ({ of: 'nfs02', atMs: 10_000 + 2000 * i, lateMs: 600 })),
      }),
    },
    {
      what: 'a host whose hypervisor took the processor in the stall, though not over the whole run',
      record: watched({ steal: [{ fromMs: 20_000, toMs: 25_000, share: 0.4 }] }),
    },
    {
      what: 'a host whose other programs took the processor in the stall',
      record: watched({ others: [{ fromMs: 20_000, toMs: 25_000, share: 0.4, idle: 0.01 }] }),
    },
    {
      what: 'a clock that is hardly known',
      record: withClock('nfs02', { uncertaintyMs: 80 }),
    },
    {
      what: 'a client whose clock was never read',
      record: withClock('sv02', { readings: 0 }),
    },
    {
      what: 'no clock at all',
      record: exampleRecord({ clocks: [] }),
    },
    {
      what: 'a host that is too slow for the schedule',
      record: late((i) => 20 * i),
    },
    {
      what: 'a host that stood still once',
      record: late((i) => (i === 9 ? 1500 : 0)),
    },
    {
      what: 'a writer that fell behind after it had warmed up',
      record: warmAt(
        2000,
        late((i) => (i < 20 ? 0 : 20 * i)),
      ),
    },
    {
      what: 'writers that warmed up just before the fault',
      record: warmAt(4500, exampleRecord()),
    },
    {
      what: 'a fault before anything was watched',
      record: exampleRecord({
        faults: exampleRecord().faults.map((fault) => ({ ...fault, injectedMs: 50 })),
      }),
    },
    { what: 'a run without clients', record: brokenRecord() },
  ],
};
