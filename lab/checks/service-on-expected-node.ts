import type { Check, Judgement } from '../check.ts';
import type { RunRecord } from '../results/record.ts';
import { runOf } from '../explain/evidence/run.ts';
import { happeningsOf } from '../explain/story/happenings.ts';
import { isTrouble } from '../explain/story/story-line.ts';
import { hitsFencing } from '../results/events/fault-effects.ts';

/**
 * Checks that the service ends up on the server that the scenario and the settings predict, and only there.
 */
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
 * Returns `unknown` if a fenced server rebooted and resumed the service itself, because no takeover was
 * tested. Exceptions:
 * - a power cut, after which the server stays down until the scenario powers it on;
 * - several different faults, which may leave no server able to take over. A fault of the fence
 *   device is not counted: it just adds a delay.
 */
function untestedTakeover({ faults, tenures: holdingPeriods, events }: RunRecord): Judgement | undefined {
  const [first, ...more] = faults.filter(({ effects }) => !hitsFencing(effects));
  if (first === undefined || first.effects?.power === 'off') return undefined;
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
    message: `no other server took over: ${node} was fenced or reset itself, and then resumed the service; the scenario power-cut shows what happens if it stays down`,
  };
}

/**
 * Returns a "did not take over" message if the server never held the service address. Becoming DRBD primary
 * is not enough.
 */
function missedTakeover(server: string, record: RunRecord): string | undefined {
  // `tenures`: who held what, and when.
  const servingPeriods = record.tenures.filter(({ of }) => of !== 'replica');
  if (servingPeriods.length === 0 || servingPeriods.some(({ node }) => node === server)) return undefined;
  const firstTrouble = happeningsOf(runOf(record)).find(isTrouble);
  return `${server} did not take over${firstTrouble === undefined ? '' : `: ${firstTrouble.text}`}`;
}
