import type { Meanings, Wording } from '../wording.ts';

/** Maps lines of Corosync 3.1 to events. They are in the same log as those of Pacemaker. */
export const corosyncMeanings: Meanings = [
  { pattern: /\[TOTEM *\] Token has not been received in \d+ ms/, kind: 'peer-late' },
  { pattern: /\[TOTEM *\] A processor failed, forming new configuration/, kind: 'token-lost' },
];

export const corosyncWording = {
  labels: {
    'waits-for-all': /Waiting for all cluster members/,
  },
  topics: { 'corosync-links': /\[(?:KNET|TOTEM) *\]/ },
  managerLine: /^corosync/,
  noise: [/no active links|Watchdog not enabled|missing a recovery key|Failed to receive the leave/],
  firstStart: /waiting for quorum device|\[KNET/,
} satisfies Wording;
