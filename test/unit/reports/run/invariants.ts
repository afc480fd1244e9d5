// What no report may say against its own record. The gallery's test applies these to every run.
import { outagesOf } from '../../../../lab/explain/outages.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';

/** @param report the summary for a terminal, on one line */
type Invariant = (report: string, record: RunRecord) => boolean;

const groupsIn = (report: string, pattern: RegExp): string[][] =>
  [...report.matchAll(pattern)].map(([, ...groups]) => groups);

export const invariants: Record<string, Invariant> = {
  'a fence device was tried, or it was not': (report, { events, logs }) =>
    !report.includes('No fence device was tried') ||
    ![...events, ...(logs ?? [])].some(({ text }) =>
      /STONITH \S+ process \d+ exited|using \S+ returned/.test(text),
    ),

  'the data of a server is current, or it is old': (report) =>
    groupsIn(report, /although (\S+) had current data/g).every(
      ([server]) =>
        !new RegExp(`because (?:DRBD on )?${server} has (?:lost its disk|old data|outdated)`).test(report),
    ),

  'a timer has expired, or it has not': (report) =>
    groupsIn(report, /The timer (\S+)=\S+ .*?had another/g).every(
      ([timer]) => timer?.endsWith('timeout') !== true || !/times out \(\d+ times/.test(report),
    ),

  'an event has one count, unless the report says until when it has counted': (report) =>
    groupsIn(report, /([^.]*)fencing of (\S+) has failed (\d+) times/g).every(
      ([lead = '', server, count]) =>
        lead.includes('into the run, ') ||
        groupsIn(report, new RegExp(`fencing of ${server} fails \\((\\d+) times`, 'g'))
          .flat()
          .every((each) => each === count),
    ),

  'a server without its cluster manager waits for nobody': (report) =>
    !(
      report.includes('has booted waits for its peer') && /failed units: (?:corosync|pacemaker)/.test(report)
    ),

  'a moment in a stall is not after its end': (report, record) =>
    groupsIn(report, /([\d.]+) s into the stall/g).every(([seconds]) =>
      outagesOf(record).some((each) => Number(seconds) <= each.seconds + 0.5),
    ),

  "the evidence comes before lab's own repair": (report) =>
    !/lab stepped in to repair.*(?:Before that, |The first trouble on |The likeliest evidence)/.test(report),
};

export function brokenInvariants(report: string, record: RunRecord): string[] {
  const oneLine = report.replace(/\s+/g, ' ');
  return Object.keys(invariants).filter((name) => invariants[name]?.(oneLine, record) !== true);
}
