import type { Check } from '../check.ts';

/** When the servers lose each other, the one that was active fences the standby, and is not fenced itself. */
export const activeServerSurvives: Check = {
  name: 'active-server-survives',
  judge({ tenures, events, faults }) {
    const primaries = tenures.filter(({ of }) => of === 'replica').sort((a, b) => a.fromMs - b.fromMs);
    // If both servers are primary, the target of the first fault counts as the active one.
    const first =
      primaries.find(
        ({ node, fromMs }) => node === faults[0]?.node && fromMs <= (faults[0].injectedMs ?? 0),
      ) ?? primaries[0];
    if (first === undefined) return { verdict: 'unknown', message: 'no server was seen as primary' };
    const fenced = events.flatMap(({ kind, subject }) =>
      kind === 'fenced' || kind === 'reset-itself' ? (subject ?? []) : [],
    );
    if (fenced.includes(first.node))
      return {
        verdict: 'fail',
        message: `${first.node} was active, but lost the race and was fenced; a longer fencing.delay gives it a head start`,
      };
    return fenced[0] === undefined
      ? { verdict: 'unknown', message: 'there was no race: no server was fenced' }
      : { verdict: 'pass', message: `${fenced[0]} was fenced, and ${first.node} kept running` };
  },
};
