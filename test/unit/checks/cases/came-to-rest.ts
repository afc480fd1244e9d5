import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

const withEvent = (kind: 'never-at-rest' | 'moved-unmeasured', text: string) =>
  exampleRecord({ events: [{ atMs: 9000, uncertaintyMs: 0, source: 'lab', kind, text }] });

export const cases: CheckCases = {
  passes: [{ what: 'a usual failover', record: exampleRecord() }],
  condemns: [{ what: 'a cluster that keeps changing', record: withEvent('never-at-rest', 'still changing') }],
  leavesUnknown: [{ what: 'a late move', record: withEvent('moved-unmeasured', 'moved too late') }],
};
