import type { Check } from '../check.ts';

/**
 * Checks that the active server wins the fencing race after a partition: the standby is fenced, and the
 * active server is not.
 */
export const activeServerSurvives: Check = {
  name: 'active-server-survives',
  judge({ tenures: periods, events, faults }) {
    const primaries = periods.filter(({ of }) => of === 'replica').sort((a, b) => a.fromMs - b.fromMs);
    // Both servers may be primary. So the target of the first fault counts as the active server, if it had
    // become primary by then. Otherwise, the earliest primary counts.
    const active =
      primaries.find(
        ({ node, fromMs }) => node === faults[0]?.node && fromMs <= (faults[0].injectedMs ?? 0),
      ) ?? primaries[0];
    if (active === undefined) return { verdict: 'unknown', message: 'no server was seen as primary' };
    const fenced = events.flatMap(({ kind, subject }) =>
      kind === 'fenced' || kind === 'reset-itself' ? (subject ?? []) : [],
    );
    if (events.some(({ kind, subject }) => kind === 'reset-itself' && subject === active.node))
      return { verdict: 'fail', message: `${active.node} was active, but reset itself` };
    if (fenced[0] === undefined)
      return { verdict: 'unknown', message: 'there was no race: no server was fenced' };
    if (!fenced.includes(active.node))
      return { verdict: 'pass', message: `${fenced[0]} was fenced, and ${active.node} was not` };
    const triedToFence = events.some(
      ({ node, kind, shows }) => node === active.node && (kind === 'fence-asked' || shows === 'to-be-fenced'),
    );
    const outcome = triedToFence
      ? 'lost the race and was fenced; a longer fencing delay gives it a head start'
      : 'was fenced; lab did not see it try to fence its peer';
    const what = fenced[0] === active.node ? outcome : `was fenced too, after ${fenced[0]}`;
    return { verdict: 'fail', message: `${active.node} was active, but ${what}` };
  },
};
