import type { Check, Judgement } from '../check.ts';
import type { RunRecord } from '../results/record.ts';
import { isTrouble } from '../results/state/story/happening.ts';
import { happeningsOf } from '../results/state/story/happenings.ts';

/** At the end the service runs on the server that the scenario and the settings predict, and only there. */
export const serviceOnExpectedNode: Check = {
  name: 'service-on-expected-node',
  judge(record) {
    if (record.final === null) return { verdict: 'unknown', message: 'the final state was not read' };
    const { active, expectedActive } = record.final;
    const asExpected = `the service is on ${expectedActive}, as expected`;
    if (active.length === 1 && active[0] === expectedActive)
      return untestedTakeover(record) ?? { verdict: 'pass', message: asExpected };
    const where = active.length === 0 ? 'is not running' : `is on ${active.join(' and ')}`;
    const missed = active.includes(expectedActive) ? undefined : missedTakeover(expectedActive, record);
    if (missed !== undefined) return { verdict: 'fail', message: `${missed}; the service ${where}` };
    const only = active.length === 0 ? '' : ' only';
    return { verdict: 'fail', message: `the service ${where}; it should be on ${expectedActive}${only}` };
  },
};

/**
 * Returns `unknown` if a fenced server rebooted and served again, because the run then does not show that another server can take
 * over. Runs with a power cut are left out: the server then only returns when the scenario lets it. So are runs with several different
 * faults, in which no other server may have been able to take over. A broken fence device is no such fault: it only delays a takeover.
 */
function untestedTakeover({ faults, tenures: holdingPeriods, events }: RunRecord): Judgement | undefined {
  const [first, ...more] = faults.filter(({ name }) => name !== 'fence-device');
  if (first === undefined || first.name === 'power-off') return undefined;
  const { name, node } = first;
  const isFenced = events.some(
    ({ kind, subject }) => (kind === 'fenced' || kind === 'reset-itself') && subject === node,
  );
  const hasMixedFaults = more.some((each) => each.name !== name || each.node !== node);
  if (!isFenced || hasMixedFaults) return undefined;
  const addressPeriods = holdingPeriods.filter(({ of }) => of === 'address');
  const neverMoved = addressPeriods.some(({ subject: address }) =>
    addressPeriods.every((each) => each.subject !== address || each.node === node),
  );
  if (!neverMoved) return undefined;
  return {
    verdict: 'unknown',
    message: `no other server took over: ${node} was fenced, and served again; the scenario power-cut shows what happens if it stays down`,
  };
}

/** Returns a sentence if the server never had the service address, even if it was DRBD primary for a time. */
function missedTakeover(server: string, record: RunRecord): string | undefined {
  const servingPeriods = record.tenures.filter(({ of }) => of !== 'replica'); // `tenures`: who held what, and when.
  if (servingPeriods.length === 0 || servingPeriods.some(({ node }) => node === server)) return undefined;
  const { happenings: storyLines } = happeningsOf(record);
  const firstTrouble = storyLines.find(isTrouble);
  return `${server} did not take over${firstTrouble === undefined ? '' : `: ${firstTrouble.text}`}`;
}
