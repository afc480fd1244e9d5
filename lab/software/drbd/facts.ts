import type { ReplicationProgram } from '../replication-program.ts';
import { diskTimeout, quickerDrbd } from './advice.ts';
import { healthAfter } from './replica.ts';

/** The field and the value with which a line of `drbdsetup events2` shows each sign. */
const signs = {
  'initial-state': ['change', 'exists'],
  'failed-disk': ['disk', 'Failed'],
  'writes-resumed': ['suspended', 'no'],
} as const;

/** A message of the kernel module, or of drbd-reactor. */
const ownMessage = /^(?:block )?drbd[^:]*: /;

export const drbdFacts: ReplicationProgram = {
  title: 'DRBD',
  primaryTitle: 'DRBD primary',
  hasReported: ({ source, kind, text }) =>
    source === 'drbd' || kind.startsWith('replica-quorum-') || (source !== 'lab' && ownMessage.test(text)),
  shows: ({ drbd }, sign) => {
    const [field, value] = signs[sign];
    return drbd?.[field] === value;
  },
  healthAfter,
  devicePrefix: 'drbd',
  remedies: { hangingDisk: diskTimeout, lostPeer: quickerDrbd },
};
