import { catalogue, isFindingId } from '../../own-cluster/audit/catalogue.ts';
import type { Situation } from '../../results/hunt-ids.ts';
import type { Step } from '../../results/hunt-steps.ts';

/** A try that a hunt makes before it begins to search. */
interface Opening {
  steps: Step[];
  /** The situation of the cluster at its last step; default: `whole`. */
  meets?: Situation;
}

const cut: Opening = { steps: [{ do: 'partition', on: 'active', with: { peer: 'standby' } }] };
const crash: Step = { do: 'power-off', on: 'active' };
const move: Step = { do: 'move', on: 'active' };
/** The clients write to one replica for a while. */
const whenAlone = { after: 'replication-lost', wait: 5 };

/** The scenarios that findings of the audit name, as steps. */
const ofScenarios: Readonly<Record<string, Opening>> = {
  'split-brain': cut,
  'cluster-link-cut': cut,
  'hard-halt': { steps: [crash] },
  'power-cut': { steps: [crash] },
  'planned-switchover': { steps: [move] },
  'service-cable-cut': { steps: [{ do: 'link-cut', on: 'active' }] },
  'stale-standby': {
    steps: [
      { do: 'port-cut', on: 'standby' },
      { ...whenAlone, ...crash },
    ],
    meets: 'old-data',
  },
  'degraded-boot': {
    steps: [
      { do: 'power-off', on: 'standby' },
      { ...whenAlone, ...crash },
      { do: 'heal', on: 'standby' },
    ],
    meets: 'both-down',
  },
};

/** What most often goes wrong in public reports of failovers: a stop that fails, or something slow. */
const common: readonly Opening[] = [
  { steps: [{ do: 'busy-mount', on: 'active' }, move] },
  { steps: [{ do: 'slow-disk', on: 'standby', with: { ms: 2000 } }] },
  { steps: [{ do: 'large-frames', on: 'standby' }] },
  { steps: [{ do: 'cpu-limit', on: 'active' }] },
  { steps: [{ do: 'busy-device', on: 'active' }, move] },
];

/** Returns the scenarios in which an audit expects harm, the worst first. */
export function suspectsOf(findings: readonly { id: string }[]): string[] {
  return [...new Set(findings.flatMap(({ id }) => (isFindingId(id) ? (catalogue[id].scenario ?? []) : [])))];
}

/** Returns the first tries of a hunt, as far as it may use their actions. */
export function openingsFor(suspects: readonly string[], allowed: readonly string[]): Opening[] {
  const all = [...suspects.flatMap((name) => ofScenarios[name] ?? []), ...common];
  return [...new Map(all.map((each) => [JSON.stringify(each.steps), each])).values()].filter(({ steps }) =>
    steps.every((step) => allowed.includes(step.do)),
  );
}
