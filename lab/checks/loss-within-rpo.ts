import type { Check } from '../check.ts';
import { hasDamage, hasLostFirstWrite, hasLostLastWrite, lostTimeOf } from '../results/clients/objectives.ts';
import { shortSeconds, sum } from '../results/figures.ts';
import { lossOf, type ClientResult } from '../results/record.ts';
import { counted } from '../util/text/counted.ts';
import { noAcknowledgedWriteLost } from './no-acknowledged-write-lost.ts';

/** With `--rpo`, this takes the place of `no-acknowledged-write-lost`. */
export const lossWithinRpo: Check = {
  name: 'loss-within-rpo',
  harm: 'lost-writes',
  judge(record) {
    const { clients, measurement } = record;
    const { rpoSeconds = 0 } = measurement ?? {};
    const lost = lostTimeOf(record);
    const writes = sum(clients.map(lossOf));
    if (lost === undefined || writes === 0 || hasDamage(record)) return noAcknowledgedWriteLost.judge(record);
    const length = `${lost.isLowerBound ? 'at least ' : ''}${shortSeconds(lost.seconds)}`;
    const found = `the loss of ${counted(writes, 'acknowledged write')} covers ${length}`;
    if (lost.seconds > rpoSeconds)
      return { verdict: 'fail', message: `${found}, more than the RPO of ${rpoSeconds} s` };
    if (!lost.isLowerBound)
      return { verdict: 'pass', message: `${found}, within the RPO of ${rpoSeconds} s` };
    return { verdict: 'unknown', message: `${found}; ${whyUnbounded(clients, rpoSeconds)}` };
  },
};

function whyUnbounded(clients: readonly ClientResult[], rpoSeconds: number): string {
  if (clients.some(hasLostLastWrite)) return 'writes were still being lost when the measurement ended';
  if (clients.some(hasLostFirstWrite))
    return `it includes the first write, so let the clients write for more than ${rpoSeconds} s before the fault`;
  return 'not all writes were read back';
}
