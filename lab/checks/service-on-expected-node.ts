import type { Check, Judgement } from '../check.ts';
import type { RunRecord } from '../results/record.ts';
import { isTrouble } from '../results/state/story/happening.ts';
import { happeningsOf } from '../results/state/story/happenings.ts';

/** At the end the service is on the server that the settings define, and only there. */
export const serviceOnExpectedNode: Check = {
  name: 'service-on-expected-node',
  judge(record: RunRecord): Judgement {
    if (record.final === null) return { verdict: 'unknown', message: 'the final state was not read' };
    const { active, expectedActive } = record.final;
    if (active.length === 1 && active[0] === expectedActive)
      return (
        untestedTakeover(record) ?? {
          verdict: 'pass',
          message: `the service is on ${expectedActive}, as expected`,
        }
      );
    const where = active.length === 0 ? 'is not running' : `is on ${active.join(' and ')}`;
    const missed = active.includes(expectedActive) ? undefined : missedTakeover(expectedActive, record);
    return {
      verdict: 'fail',
      message:
        missed === undefined
          ? `the service ${where}; it should be on ${expectedActive}${active.length === 0 ? '' : ' only'}`
          : `${missed}; the service ${where}`,
    };
  },
};

/**
 * Fencing restarts a server within seconds. If it then serves again, nothing shows that another one could. After a second kind of
 * fault, or one that keeps the power off, waiting for it may be right.
 */
function untestedTakeover({ faults, tenures, events }: RunRecord): Judgement | undefined {
  const [first, ...more] = faults.filter(({ name }) => name !== 'fence-device');
  if (first === undefined || first.name === 'power-off') return undefined;
  const { name, node } = first;
  const isFenced = events.some(
    ({ kind, subject }) => (kind === 'fenced' || kind === 'reset-itself') && subject === node,
  );
  if (!isFenced || more.some((each) => each.name !== name || each.node !== node)) return undefined;
  const addresses = tenures.filter(({ of }) => of === 'address');
  const neverMoved = addresses.some(({ subject }) =>
    addresses.every((each) => each.subject !== subject || each.node === node),
  );
  if (!neverMoved) return undefined;
  return {
    verdict: 'unknown',
    message: `no other server took over: ${node} was fenced, and served again; the scenario power-cut shows what happens if it stays down`,
  };
}

/** Returns a sentence if the server never had the service address. It may have been primary for a moment. */
function missedTakeover(server: string, record: RunRecord): string | undefined {
  const reachable = record.tenures.filter(({ of }) => of !== 'replica');
  if (reachable.length === 0 || reachable.some(({ node }) => node === server)) return undefined;
  const first = happeningsOf(record).happenings.find(isTrouble);
  return `${server} did not take over${first === undefined ? '' : `: ${first.text}`}`;
}
