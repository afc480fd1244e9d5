import { catalogue, isFindingId } from '../../own-cluster/audit/catalogue.ts';
import type { Situation } from '../../results/hunts/hunt-ids.ts';
import type { Step } from '../../results/hunts/hunt-steps.ts';

/**
 * An opening is a predefined sequence of steps. A hunt runs its openings first, before it searches for
 * sequences of its own.
 */
interface Opening {
  steps: Step[];
  /**
   * The situation that the cluster is in when the last step runs. By default, the first server is active and
   * has a standby.
   */
  situation?: Situation;
}

const partition: Opening = { steps: [{ do: 'partition', on: 'active', with: { peer: 'standby' } }] };
const crash: Step = { do: 'power-off', on: 'active' };
const move: Step = { do: 'move', on: 'active' };
/** Delays a step until 5 s after replication was lost, so that only one replica has the latest writes. */
const afterReplicationLost = { after: 'replication-lost', wait: 5 };

/**
 * An audit finding can name a scenario that demonstrates it. For each such scenario, this table has steps
 * that test the same weakness.
 */
const openingsByScenario: Readonly<Record<string, Opening>> = {
  'split-brain': partition,
  'cluster-link-cut': partition,
  'hard-halt': { steps: [crash] },
  'power-cut': { steps: [crash] },
  'planned-switchover': { steps: [move] },
  'service-cable-cut': { steps: [{ do: 'link-cut', on: 'active' }] },
  'stale-standby': {
    steps: [
      { do: 'port-cut', on: 'standby' },
      { ...afterReplicationLost, ...crash },
    ],
    situation: 'old-data',
  },
  // Unlike the scenario, this boots the server with the old data, which is the dangerous case.
  'degraded-boot': {
    steps: [
      { do: 'power-off', on: 'standby' },
      { ...afterReplicationLost, ...crash },
      { do: 'heal', on: 'standby' },
    ],
    situation: 'both-down',
  },
};

/**
 * The most common causes in public reports of failed failovers: a resource that fails to stop, or a slow
 * disk, network or CPU.
 */
const commonOpenings: readonly Opening[] = [
  { steps: [{ do: 'busy-mount', on: 'active' }, move] },
  { steps: [{ do: 'slow-disk', on: 'standby', with: { ms: 2000 } }] },
  { steps: [{ do: 'large-frames', on: 'standby' }] },
  { steps: [{ do: 'cpu-limit', on: 'active' }] },
  { steps: [{ do: 'busy-device', on: 'active' }, move] },
];

/**
 * Returns the scenarios that should fail according to an audit, in the order of its findings (worst first).
 */
export function scenariosExpectedToFail(findings: readonly { id: string }[]): string[] {
  return [...new Set(findings.flatMap(({ id }) => (isFindingId(id) ? (catalogue[id].scenario ?? []) : [])))];
}

/**
 * Returns the openings for the suspect scenarios, then the common openings. Skips those that use an action
 * that is not allowed.
 */
export function openingsFor(suspects: readonly string[], allowed: readonly string[]): Opening[] {
  const all = [...suspects.flatMap((name) => openingsByScenario[name] ?? []), ...commonOpenings];
  return [...new Map(all.map((each) => [JSON.stringify(each.steps), each])).values()].filter(({ steps }) =>
    steps.every((step) => allowed.includes(step.do)),
  );
}
