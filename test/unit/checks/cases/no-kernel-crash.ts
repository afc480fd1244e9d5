import { exampleRecord } from '../../../fixtures/record.ts';
import type { CheckCases } from '../check-cases.ts';

const text = 'Kernel panic - not syncing: Fatal exception in interrupt';
const panic = {
  atMs: 9000,
  uncertaintyMs: 0,
  source: 'console',
  kind: 'kernel-crashed',
  node: 'nfs02',
  text,
} as const;

export const cases: CheckCases = {
  passes: [{ what: 'a usual failover', record: exampleRecord() }],
  condemns: [{ what: 'a panic', record: exampleRecord({ events: [panic] }) }],
  leavesUnknown: [{ what: 'no events', record: exampleRecord({ events: [] }) }],
};
