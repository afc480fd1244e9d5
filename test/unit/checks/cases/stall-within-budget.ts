import {
  brokenRecord,
  recordOverBudget,
  recordWithOpenStall,
  recordWithSilentClient,
  recordWithStallBeyond,
  recordWithStallOutside,
} from '../../../fixtures/bad-records.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { withWindow } from '../check-cases.ts';
import type { CheckCases } from '../check-cases.ts';

/** Only the failover is measured. After `fromMs`, a write of sv01 hangs for good, while sv02 writes on. */
function hangingFrom(fromMs: number, windowEndMs: number) {
  const record = exampleRecord();
  const clients = record.clients.map((client) => {
    const times = Array.from({ length: 400 }, (_, n) => 200 * n).filter(
      (ms) => client.name !== 'sv01' || ms < fromMs,
    );
    return {
      ...client,
      samples: { intervalMs: 200, dueMs: times, startMs: times, endMs: times, error: times.map(() => null) },
    };
  });
  return {
    ...record,
    clients,
    windows: record.windows.slice(0, 1).map((each) => ({ ...each, endMs: windowEndMs })),
  };
}

export const cases: CheckCases = {
  passes: [
    { what: 'a client that stops writing a moment before the other', record: hangingFrom(78_000, 50_000) },
    {
      what: 'a failover and a failback within their budgets',
      record: exampleRecord(),
    },
    {
      what: 'a stall of exactly the budget',
      record: withWindow('failover', (window) => ({ budget: { ...window.budget, seconds: 28.412 } })),
    },
    {
      what: 'a client that was broken itself',
      record: withWindow('failover', (window) => ({
        without: 'sv02',
        stalls: window.stalls.filter(({ client }) => client !== 'sv02'),
      })),
    },
  ],
  condemns: [
    {
      what: 'a write that hangs for good, after a longer stall in its window',
      record: hangingFrom(70_000, 80_000),
    },
    { what: 'a write that hangs for good after the last window', record: hangingFrom(60_000, 50_000) },
    {
      what: 'a failover over its budget',
      record: recordOverBudget(),
    },
    {
      what: 'a failback over its budget',
      record: withWindow('failback', (window) => ({ budget: { ...window.budget, seconds: 12 } })),
    },
    {
      what: 'one client over the budget beside one within it',
      record: withWindow('failover', (window) => ({ budget: { ...window.budget, seconds: 28.4 } })),
    },
    {
      what: 'clients that never wrote again, before the budget was used up',
      record: recordWithOpenStall(),
    },
    {
      what: 'clients that wrote again only after the window',
      record: recordWithStallBeyond(),
    },
    {
      what: 'clients that could not write for long where no window is',
      record: recordWithStallOutside(),
    },
    {
      what: 'a stall over budget beside a client that wrote nothing',
      record: {
        ...recordWithSilentClient(),
        windows: recordWithSilentClient().windows.map((window) => ({
          ...window,
          budget: { ...window.budget, seconds: 5 },
        })),
      },
    },
  ],
  leavesUnknown: [
    { what: 'a run without a window', record: brokenRecord() },
    {
      what: 'a client that acknowledged nothing',
      record: recordWithSilentClient(),
    },
    {
      what: 'a window without a stall',
      record: withWindow('failback', () => ({ stalls: [], worst: null, stallSeconds: null })),
    },
    {
      what: 'a window without clients',
      record: {
        ...withWindow('failback', () => ({ stalls: [], worst: null, stallSeconds: null })),
        clients: [],
      },
    },
  ],
};
