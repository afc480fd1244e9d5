import { drbd, event, restarts } from '../../../fakes/cluster-events.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { powerCut, repair, stepsEnd, stepsRun } from '../../../fixtures/steps-run.ts';
import type { CheckCases } from '../check-cases.ts';

const outage = [powerCut, stepsEnd, repair];
const untilRepair = [9, 70];
const blocked = stepsRun(outage, untilRepair);
const recognised = { ...event(50, '', 'repeats'), source: 'lab' } as const;
const occasionalWrites = [9, 40, 55, 61];

export const cases: CheckCases = {
  passes: [
    { what: 'a usual failover', record: exampleRecord() },
    { what: 'a takeover before the repair', record: stepsRun(outage, [9, 30, 59, 61]) },
    {
      what: 'a standby with old data',
      record: stepsRun([drbd(3, 'nfs01', 'connection:Connecting'), ...outage], untilRepair),
    },
    {
      what: 'a standby with a fault',
      record: stepsRun([event(5, 'nfs02', 'fault-injected', 'port-cut'), ...outage], untilRepair),
    },
    {
      what: 'an outage that the last step ends',
      record: stepsRun([{ ...event(12, 'nfs01', 'order'), source: 'lab' }, stepsEnd], [1, 13, 99]),
    },
    {
      what: 'a loop that has ended before the repair',
      record: stepsRun([...outage, ...restarts(22, { from: 38 }), recognised], occasionalWrites),
    },
    {
      what: 'a loop that does not interrupt the service',
      record: stepsRun(
        [...outage, ...restarts(36, { from: 38, withAddress: false }), recognised],
        occasionalWrites,
      ),
    },
  ],
  condemns: [
    {
      what: 'a service that keeps restarting, although some writes get through',
      record: stepsRun([...outage, ...restarts(36, { from: 38 }), recognised], occasionalWrites),
    },
    { what: 'a healthy standby that does not take over', record: blocked },
    {
      what: 'a standby whose fence device is broken',
      record: stepsRun([event(5, 'nfs02', 'fault-injected', 'fence-device'), ...outage], untilRepair),
    },
    {
      what: 'a standby that the cluster has switched off',
      record: stepsRun([{ ...event(5, 'nfs01', 'fenced', 'nfs02'), action: 'off' }, ...outage], [4, 70]),
    },
    { what: 'clients that stay blocked after the repair', record: stepsRun(outage, [9]) },
    {
      what: 'a scenario in TypeScript that gave up waiting',
      record: stepsRun([powerCut, { ...event(59, '', 'not-recovered'), source: 'lab' }, repair], untilRepair),
    },
  ],
  leavesUnknown: [{ what: 'a cluster that reports no states', record: { ...blocked, events: outage } }],
};
