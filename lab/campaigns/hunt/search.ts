import type { Step } from '../../results/hunts/hunt-steps.ts';
import { healthyStart, type Hunt, type Moment, type Outcome, type Try } from '../../results/hunts/hunt.ts';
import { seededRandom } from '../../util/seeded-random.ts';
import { actions, canBeNextStep } from './actions.ts';
import { openingsFor } from './openings.ts';

const maxSteps = 4;
/** Every nth try (one run of a hunt) is chosen at random instead of by score. */
const randomEvery = 5;

type Planned = Omit<Try, 'outcome'>;
/** The options of a search, as stored in hunt.json. At most `lag` tries are unfinished at any time. */
export type Setup = Pick<Hunt, 'seed' | 'actions' | 'lag' | 'shard' | 'isRandom' | 'suspects'>;

interface SearchWork {
  run: (steps: Step[]) => Promise<Outcome>;
  /** Called before each try, with its steps and its number (from 1). Returns false to end the search. */
  shouldContinue: (steps: Step[], number: number) => Promise<boolean>;
}

/**
 * Runs tries, several at a time, until `shouldContinue` returns false or there is nothing left to try. Which
 * tries are chosen does not depend on how long they take.
 * @param tries output array for the finished tries, in the order in which they were chosen; it is filled even
 *   if the search throws
 */
export async function search(
  setup: Setup,
  { run, shouldContinue }: SearchWork,
  tries: (Try | undefined)[],
): Promise<void> {
  const planned: Planned[] = [];
  const running: Promise<unknown>[] = [];
  const failures: unknown[] = [];
  // To be repeatable, choose the next try only from the results of the first `awaitedCount` tries, even if
  // later ones have ended too.
  for (let awaitedCount = 0; ;) {
    awaitedCount = Math.max(awaitedCount, planned.length - setup.lag + 1);
    await Promise.all(running.slice(0, awaitedCount));
    const next = nextTry(setup, tries.slice(0, awaitedCount), planned);
    if (next === undefined && awaitedCount < planned.length) {
      awaitedCount += 1; // There is no candidate yet, but the next result may offer one.
      continue;
    }
    if (next === undefined || !(await shouldContinue(next.steps, planned.length + 1)) || failures.length > 0)
      break;
    const n = planned.push(next) - 1;
    running.push(
      run(next.steps).then(
        (outcome) => (tries[n] = { ...next, outcome }),
        (error: unknown) => failures.push(error),
      ),
    );
  }
  await Promise.all(running);
  if (failures.length > 0) throw failures[0];
}

function nextTry(
  { seed, actions: allowed, shard, isRandom, suspects }: Setup,
  finished: readonly (Try | undefined)[],
  planned: readonly Planned[],
): Planned | undefined {
  const isInThisShard = (n: number): boolean => n % shard.of === shard.index - 1;
  // Run the predefined sequences ("openings") first, starting with the scenarios that the audit expects to
  // fail (`suspects`).
  const openings = isRandom === true ? [] : openingsFor(suspects, allowed);
  const opening = openings.filter((_, n) => isInThisShard(n))[planned.length];
  if (opening !== undefined) {
    // The report lists which situations were tested, e.g. "both servers down". Record the one that this
    // opening tests.
    const situations = opening.situation ? [opening.situation] : healthyStart.servers.situations;
    return {
      steps: opening.steps,
      state: healthyStart.state,
      servers: { ...healthyStart.servers, situations },
    };
  }
  // Identifies a try by the cluster's state and the last step, to avoid duplicates. If the cluster looks
  // healthy, use the last two steps, because the earlier one may have left a hidden fault, such as a broken
  // fence device.
  const keyOf = (state: string, steps: readonly Step[]): string =>
    JSON.stringify([
      state,
      steps.slice(state === healthyStart.state ? -2 : -1).map((step) => [step.do, step.on, step.with]),
    ]);
  const tried = new Set([
    ...planned.map(({ state, steps }) => keyOf(state, steps)),
    ...openings.map(({ steps }) => keyOf(healthyStart.state, steps)),
  ]);
  const allowedActions = actions.filter((each) => allowed.includes(each.do));
  // A new step is appended to a finished try at one of its `moments`: just before or after a change of state,
  // or at rest.
  const starts = [
    { steps: [], moments: [healthyStart] },
    ...finished.flatMap((each) =>
      each === undefined || each.steps.length >= maxSteps
        ? []
        : { steps: each.steps, moments: each.outcome.moments },
    ),
  ];
  const candidates = starts.flatMap(({ steps, moments }) =>
    moments.flatMap((moment) =>
      allowedActions.flatMap((action, n) => {
        const isInOtherShard = steps.length === 0 && !isInThisShard(n);
        const all = [...steps, { ...moment.when, ...action }];
        if (isInOtherShard || !canBeNextStep(action, steps, moment) || tried.has(keyOf(moment.state, all)))
          return [];
        // The highest score is tried next. A step that extends an earlier try is scored by `danger`, and a
        // single fault by its position in `actions`, which lists the most promising faults first. After 20
        // tries, the score of single faults rises, so that long sequences do not crowd them out.
        const score =
          steps.length === 0
            ? 5.5 - n / 4 + Math.max(0, planned.length - 20) / 3
            : danger(action, moment) + Number(moment.isAtRest) - steps.length / 2;
        return { steps: all, state: moment.state, servers: moment.servers, score };
      }),
    ),
  );
  const picksAtRandom = isRandom === true || planned.length % randomEvery === randomEvery - 1;
  const highest = candidates.reduce((most, { score }) => Math.max(most, score), -Infinity);
  const choices = picksAtRandom ? candidates : candidates.filter(({ score }) => score === highest);
  const chosen = choices[Math.floor(choices.length * seededRandom(seed, String(planned.length)))];
  return chosen && { steps: chosen.steps, state: chosen.state, servers: chosen.servers };
}

/**
 * Scores how dangerous a step is. If only one server has every write, the highest scores go to stopping that
 * server, and to booting the outdated server alone.
 */
function danger({ do: action, on }: Step, { down, behind: outdatedServers }: Moment): number {
  const [stale] = outdatedServers;
  if (stale === undefined || outdatedServers.length > 1)
    return action === 'power-off' || action === 'heal' ? 2 : 1;
  if (down.length === 2) return action === 'heal' && on === stale ? 8 : 1;
  if (action === 'power-off' && on !== stale) return 5;
  return action === 'heal' || (on !== stale && action === 'disk-error') ? 3 : 1;
}
