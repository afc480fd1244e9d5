import { labClock } from '../../util/time/lab-clock.ts';
import { defaultTtlMs, type Fault, type FaultContext, type FaultTimeLimits } from '../../fault.ts';
import type { ActiveRule, LabNetwork, NetworkRule } from '../../machines/fabric/network.ts';
import { together } from '../../util/concurrent.ts';
import { waitFor } from '../../util/time/wait.ts';

/** A rule without its time to live, which the fault adds. */
export type RuleRequest = Omit<NetworkRule, 'ttlMs'>;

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
  requests: (context: FaultContext) => RuleRequest[],
  verb: string,
  { ttlMs = defaultTtlMs, provenWithinMs = 30_000 }: FaultTimeLimits = {},
): Fault {
  const added: string[] = [];
  return {
    ...what,
    needs: ['network-rules'],
    programs: ['perl', 'nft', ...(what.programs ?? [])],
    ttlMs,

    inject: async (context) => {
      const { network } = context.lab;
      await changeRules(network, requests(context), async (request) =>
        added.push(await network.addRule({ ...request, ttlMs })),
      );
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
          if (active.length < expected.length)
            return { done: false, state: `${active.length} of ${expected.length} rules are active` };
          return active.every(({ hits }) => hits > 0) || labClock.nowMs() >= idleFromMs
            ? { done: true, value: active }
            : { done: false, state: 'the rules are active' };
        },
        { timeoutMs: provenWithinMs, everyMs: 200, signal: context.signal },
      );
      return {
        proof: rules.map((rule) =>
          rule.hits === 0
            ? `no frame ${directionOf(rule)} on ${rule.network} was ${verb} yet; the rule is active`
            : `${observer} ${verb} ${rule.hits === 1 ? '1 frame' : `${rule.hits} frames`} ${directionOf(rule)} on ${rule.network}`,
        ),
      };
    },

    heal: async ({ lab }) => {
      await changeRules(lab.network, added, (id) => lab.network.removeRule(id));
      added.length = 0;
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
 * Applies a change to each rule. If the rules live in the guests, the changes run in parallel: each takes
 * seconds, and a partition would otherwise be one-way in the meantime.
 */
async function changeRules<T>(
  { observer }: LabNetwork,
  items: readonly T[],
  change: (item: T) => Promise<unknown>,
): Promise<void> {
  if (observer === 'fabric') for (const item of items) await change(item);
  else await together(items.map((item) => () => change(item)));
}

function isSame(rule: ActiveRule, request: RuleRequest): boolean {
  const keyOf = ({ network, from, to, effect }: RuleRequest): string =>
    JSON.stringify([network, from, to, Object.entries(effect).sort()]);
  return keyOf(rule) === keyOf(request);
}

function directionOf({ from = 'any node', to = 'any node' }: RuleRequest): string {
  return `from ${from} to ${to}`;
}
