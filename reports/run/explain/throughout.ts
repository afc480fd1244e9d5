import type { RunRecord, HoldingPeriod } from '../../../lab/results/record.ts';
import { listed, moment, capitalised } from '../../shared/figures.ts';
import { overlapsOf } from '../../../lab/results/cluster/overlaps.ts';
import { shortSeconds } from '../../../lab/results/figures.ts';
import { replicationIn } from '../../../lab/software/replications.ts';

/** The things that only one server should hold at a time, in the order in which they are reported. */
export const holdingKinds = ['address', 'announcement', 'service', 'replica'] as const;

/** `byTwo` completes the sentence "Both servers ...". */
const holdingWordsFor = (primary: string) => ({
  address: { title: 'Service address', byTwo: 'used the service address' },
  announcement: { title: 'Service address in ARP', byTwo: 'announced the service address by ARP' },
  service: { title: 'Answers to clients', byTwo: 'answered clients' },
  replica: { title: capitalised(primary), byTwo: `were ${primary}` },
});

/** Reports who held the service, what happened to the file lock, and the delay of the first fault. */
export function throughoutSentences(record: RunRecord): string[] {
  return [...holderSentences(record), ...lockSentences(record), ...delaySentences(record)];
}

export function delaySentences({ blow: delay }: RunRecord): string[] {
  if (delay === null || delay.heartbeatIntervalMs === 0) return [];
  return [
    `The first fault was delayed by ${shortSeconds(delay.waitMs / 1000)}, a random fraction of the ${shortSeconds(delay.heartbeatIntervalMs / 1000)} between two heartbeats (seed ${delay.seed}, run ${delay.run} of ${delay.of}).`,
  ];
}

function holderSentences(record: RunRecord): string[] {
  const { tenures: periods, durationMs, checks, measurement, events } = record;
  const holdingWords = holdingWordsFor(replicationIn(events).primaryTitle);
  const overlaps = overlapsOf(periods);
  const hasGaps = checks.some(({ name, verdict }) => name === 'never-two-active' && verdict === 'unknown');
  const watched = holdingKinds.filter((of) => periods.some((period) => period.of === of));
  if (watched.length === 0) return [];
  // ARP announcements add nothing to the row for the address, so they are shown only if two servers announce
  // it at once.
  const shown = watched.filter((of) => of !== 'announcement' || overlaps.some((each) => each.of === of));
  const holdings = shown.map((of) => {
    const held = periods.filter((period) => period.of === of);
    const several = new Set(held.map((each) => each.subject)).size > 1;
    return `${holdingWords[of].title}: ${held.map((each) => spanOf(each, durationMs, several)).join(', ')}.`;
  });
  const conflicts = overlaps.map(
    ({ of, holders, fromMs, toMs }) =>
      `${listed(holders)} both ${holdingWords[of].byTwo} for ${shortSeconds((toMs - fromMs) / 1000)}, from ${moment(fromMs)}.`,
  );
  if (conflicts.length > 0) return [...holdings, ...conflicts];
  if (hasGaps || measurement !== undefined)
    return [...holdings, 'It is unknown whether the servers were ever active at the same time.'];
  return [...holdings, 'The servers were never active at the same time.'];
}

function spanOf({ node, subject, fromMs, toMs }: HoldingPeriod, endMs: number, several: boolean): string {
  const who = several && subject !== undefined ? `${node} (${subject})` : node;
  return `${who} ${moment(fromMs)} to ${toMs >= endMs ? 'the end' : moment(toMs)}`;
}

function lockSentences({ locks, events }: RunRecord): string[] {
  if (locks === null || locks.outcome === 'none') return [];
  const { holder, takenMs, outcome, reason } = locks;
  const words = { kept: 'was kept', lost: 'was lost', local: 'was local', unknown: 'could not be checked' };
  const since = takenMs === null ? '' : ` since ${moment(takenMs)}`;
  const refused = events.find((event) => event.kind === 'lock-not-reclaimed');
  const result = `The file lock that ${holder ?? 'a client'} held${since} ${words[outcome]}: ${reason}.`;
  if (refused === undefined) return [result];
  return [result, `The kernel of ${refused.node ?? 'a client'} logged “${refused.text}”.`];
}
