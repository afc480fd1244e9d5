import { labClock } from '../../util/time/lab-clock.ts';
import { defaultTtlMs, type Fault, type FaultContext, type FaultTimeLimits } from '../../fault.ts';
import type { ActiveRule, LabNetwork, NetworkRule, PreparedRules } from '../../machines/fabric/network.ts';
import { together } from '../../util/concurrent.ts';
import { waitFor } from '../../util/time/wait.ts';

/** A rule without its time to live, which the fault adds. */
export type RuleRequest = Omit<NetworkRule, 'ttlMs'>;

type Site = Pick<FaultContext, 'lab' | 'node'>;

/**
 * If no frame has matched after this fraction of the time limit, the link counts as idle, and the active
 * rules are proof enough.
 */
const idleAfterShare = 0.1;

/**
 * Makes a fault from network rules. The fault counts as proven once all its rules are active, but `proven`
 * first waits briefly for a frame to match each rule, which is better evidence.
 * @param requests returns the rules for the node that the fault is injected on
 * @param verb used in the proof, e.g. `dropped` in "the fabric dropped 3 frames"
 */
export function rulesFault(
  what: Pick<Fault, 'name' | 'title' | 'effects' | 'programs'>,
  requests: (context: Site) => RuleRequest[],
  verb: string,
  { ttlMs = defaultTtlMs, provenWithinMs = 30_000 }: FaultTimeLimits = {},
): Fault {
  const added: string[] = [];
  const preparedOn = new Map<string, PreparedRules>();
  /** The nodes whose rules the guests have reported as switched on. */
  const confirmedOn = new Set<string>();
  const prepare = async (site: Site): Promise<boolean> => {
    if (preparedOn.has(site.node)) return true;
    const prepared = await site.lab.network.prepareRules?.(
      requests(site).map((each) => ({ ...each, ttlMs })),
    );
    if (prepared === undefined) return false;
    preparedOn.set(site.node, prepared);
    added.push(...prepared.ids);
    return true;
  };
  return {
    ...what,
    needs: ['network-rules'],
    programs: ['perl', 'nft', ...(what.programs ?? [])],
    ttlMs,

    prepare,

    inject: async (context) => {
      const { lab, node } = context;
      if (!(await prepare(context))) {
        for (const request of requests(context)) added.push(await lab.network.addRule({ ...request, ttlMs }));
        return;
      }
      const prepared = preparedOn.get(node);
      preparedOn.delete(node);
      await prepared?.switchOn();
      confirmedOn.add(node);
    },

    proven: async (context) => {
      const { network } = context.lab;
      const observer = network.observer === 'fabric' ? 'the fabric' : 'the receiving guest';
      const expected = requests(context);
      const idleFromMs = labClock.nowMs() + idleAfterShare * provenWithinMs;
      const rules = await waitFor(
        `the rules of the ${what.title} to be active`,
        async () => {
          const found = await network.rules();
          const active = expected.flatMap((request) => found.find((rule) => isSame(rule, request)) ?? []);
          const areListed = active.length === expected.length;
          // A busy guest may not list its rules in time.
          if (!areListed && !confirmedOn.has(context.node))
            return { done: false, state: `${active.length} of ${expected.length} rules are active` };
          return (areListed && active.every(({ hits }) => hits > 0)) || labClock.nowMs() >= idleFromMs
            ? { done: true, value: active }
            : { done: false, state: 'the rules are active' };
        },
        { timeoutMs: provenWithinMs, everyMs: 200, signal: context.signal },
      );
      const counts = rules.map((rule) =>
        rule.hits === 0
          ? `no frame ${directionOf(rule)} on ${rule.network} was ${verb} yet; the rule is active`
          : `${observer} ${verb} ${rule.hits === 1 ? '1 frame' : `${rule.hits} frames`} ${directionOf(rule)} on ${rule.network}`,
      );
      if (rules.length === expected.length) return { proof: counts };
      return {
        proof: [`the guests confirmed that all ${expected.length} rules were switched on`, ...counts],
      };
    },

    heal: async ({ lab }) => {
      await removeRules(lab.network, added);
      added.length = 0;
      preparedOn.clear();
      confirmedOn.clear();
    },

    healed: async (context) => {
      await waitFor(
        `the rules of the ${what.title} to be gone`,
        async () => {
          const found = await context.lab.network.rules();
          const left = requests(context).filter((request) => found.some((rule) => isSame(rule, request)));
          return left.length === 0
            ? { done: true, value: true }
            : { done: false, state: `still active ${left.map(directionOf).join(' and ')}` };
        },
        // The time limit is long because, with Vagrant, each poll takes 10 s if a node is down.
        { timeoutMs: 60_000, everyMs: 100, signal: context.signal },
      );
    },
  };
}

/**
 * If the rules live in the guests, they are removed in parallel: each takes seconds, and a partition would
 * otherwise be one-way in the meantime.
 */
async function removeRules(network: LabNetwork, ids: readonly string[]): Promise<void> {
  if (network.observer === 'fabric') for (const id of ids) await network.removeRule(id);
  else await together(ids.map((id) => () => network.removeRule(id)));
}

function isSame(rule: ActiveRule, request: RuleRequest): boolean {
  const keyOf = ({ network, from, to, effect }: RuleRequest): string =>
    JSON.stringify([network, from, to, Object.entries(effect).sort()]);
  return keyOf(rule) === keyOf(request);
}

function directionOf({ from = 'any node', to = 'any node' }: RuleRequest): string {
  return `from ${from} to ${to}`;
}
