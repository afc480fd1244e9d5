import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

function fencing(node: string, subject: string, askedMs: number, doneMs: number): TimelineEvent[] {
  const event = { uncertaintyMs: 0, source: 'fabric', node, subject, text: '' } as const;
  return [
    { ...event, kind: 'fence-asked', atMs: askedMs },
    { ...event, kind: 'fenced', atMs: doneMs },
  ];
}

const withSecondRequestAt = (askedMs: number) =>
  exampleRecord({
    events: [
      ...fencing('nfs01', 'nfs02', 10_000, 20_000),
      ...fencing('nfs02', 'nfs01', askedMs, askedMs + 10_000),
    ].sort((a, b) => a.atMs - b.atMs),
  });

export const cases: CheckCases = {
  passes: [
    { what: 'a usual failover', record: exampleRecord() },
    { what: 'a server that fences its peer after its boot', record: withSecondRequestAt(30_000) },
  ],
  condemns: [{ what: 'a request that outlives its sender', record: withSecondRequestAt(19_000) }],
  leavesUnknown: [{ what: 'no events', record: exampleRecord({ events: [] }) }],
};
