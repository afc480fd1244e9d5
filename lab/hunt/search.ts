import type { Role, Step } from '../results/hunt-steps.ts';
import type { Hunt, Moment, Outcome, Try } from '../results/hunt.ts';
import type { Anatomy } from '../stack/fault-targets.ts';
import { drawn } from '../util/seeded-random.ts';

/** What a step can do. Those that tell most about a cluster come first. */
const actions: readonly Step[] = [
  { do: 'partition', on: 'active', with: { peer: 'standby' } },
  { do: 'power-off', on: 'active' },
  { do: 'port-cut', on: 'standby' },
  { do: 'disk-error', on: 'active' },
  { do: 'power-off', on: 'standby' },
  { do: 'freeze', on: 'active' },
  { do: 'move', on: 'active' },
  { do: 'link-cut', on: 'active' },
  { do: 'power-off', on: 'both' },
  { do: 'disk-error', on: 'standby' },
  { do: 'reset', on: 'active' },
  { do: 'disk-stall', on: 'active' },
  { do: 'disk-stall', on: 'standby' },
  { do: 'stop-service', on: 'active' },
  { do: 'reboot', on: 'active' },
  { do: 'link-cut', on: 'standby' },
  { do: 'freeze', on: 'standby' },
  { do: 'reset', on: 'standby' },
  { do: 'fence-device', on: 'standby' },
  { do: 'heal', on: 'active' },
  { do: 'heal', on: 'standby' },
];

/** Returns the names of the actions that make sense on a cluster. */
export function actionsFor({ sharedDisk, fences, sbd }: Anatomy): string[] {
  const without = [
    ...(sharedDisk === undefined ? [] : ['port-cut', 'disk-error', 'disk-stall']),
    ...(fences && sbd === undefined ? [] : ['fence-device']),
  ];
  return [...new Set(actions.map((each) => each.do))].filter((name) => !without.includes(name));
}

const mostSteps = 4;
/** One try in so many is chosen at random. */
const randomEvery = 5;
const healthy: Moment = { when: {}, state: 'active | standby', isAtRest: true, down: [], behind: [] };

type Planned = Omit<Try, 'outcome'>;
export type Setup = Pick<Hunt, 'seed' | 'actions' | 'lag' | 'shard'> & { isRandom?: boolean };

/**
 * Runs tries, several at a time, until `goesOn` says no or none is left. Which ones does not depend on how long each takes.
 * @param tries gets them in the order in which they were chosen, also if this throws
 */
export async function search(
  setup: Setup,
  {
    run,
    goesOn,
  }: {
    run: (steps: Step[]) => Promise<Outcome>;
    goesOn: (steps: Step[], number: number) => Promise<boolean>;
  },
  tries: (Try | undefined)[],
): Promise<void> {
  const planned: Planned[] = [];
  const running: Promise<unknown>[] = [];
  const failures: unknown[] = [];
  for (let known = 0; ;) {
    known = Math.max(known, planned.length - setup.lag + 1);
    await Promise.all(running.slice(0, known));
    const next = nextTry(setup, tries.slice(0, known), planned);
    if (next === undefined && known < planned.length) {
      known += 1;
      continue;
    }
    if (next === undefined || !(await goesOn(next.steps, planned.length + 1)) || failures.length > 0) break;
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
  { seed, actions: allowed, shard, isRandom }: Setup,
  known: readonly (Try | undefined)[],
  planned: readonly Planned[],
): Planned | undefined {
  const pairOf = (state: string, step: Step | undefined): string =>
    `${state}: ${step?.do ?? ''} ${step?.on ?? ''}`;
  const tried = new Set(planned.map(({ state, steps }) => pairOf(state, steps.at(-1))));
  const own = actions.filter((each) => allowed.includes(each.do));
  const starts = [
    { steps: [], moments: [healthy] },
    ...known.flatMap((each) =>
      each === undefined || each.steps.length >= mostSteps
        ? []
        : { steps: each.steps, moments: each.outcome.moments },
    ),
  ];
  const candidates = starts.flatMap(({ steps, moments }) =>
    moments.flatMap((moment) =>
      own.flatMap((action, n) => {
        const isOthers = steps.length === 0 && n % shard.of !== shard.index - 1;
        if (isOthers || !fits(action, steps, moment) || tried.has(pairOf(moment.state, action))) return [];
        const all = [...steps, { ...moment.when, ...action }];
        const luck = drawn(seed, String(planned.length), JSON.stringify(all));
        const isLucky = isRandom === true || planned.length % randomEvery === randomEvery - 1;
        const score =
          steps.length === 0
            ? 6 - n / 4
            : danger(action, moment) + Number(moment.isAtRest) - steps.length / 2 + luck;
        return { steps: all, state: moment.state, score: isLucky ? luck : score };
      }),
    ),
  );
  const best = candidates.reduce(
    (one, other) => (other.score > (one?.score ?? -Infinity) ? other : one),
    candidates[0],
  );
  return best && { steps: best.steps, state: best.state };
}

function fits(action: Step, before: readonly Step[], { down, state }: Moment): boolean {
  const targets: Role[] = action.on === 'both' ? ['active', 'standby'] : [action.on];
  const lastHeal = before.findLastIndex((each) => each.do === 'heal' && each.on === action.on);
  const open = before.filter(
    (each, n) =>
      n > lastHeal &&
      (each.on === action.on || each.on === 'both') &&
      !/^(?:heal|move|reset|reboot)$/.test(each.do),
  );
  if (action.do === 'heal') return open.length > 0;
  if (action.do === 'move' && !state.startsWith('active | standby')) return false;
  return targets.every((role) => !down.includes(role)) && !open.some((each) => each.do === action.do);
}

/** Where only one server has every write, take that one away, or start the other one without it. */
function danger({ do: action, on }: Step, { down, behind }: Moment): number {
  const [stale] = behind;
  if (stale === undefined || behind.length > 1) return action === 'power-off' || action === 'heal' ? 2 : 1;
  if (down.length === 2) return action === 'heal' && on === stale ? 8 : 1;
  if (action === 'power-off' && on !== stale) return 5;
  return action === 'heal' || (on !== stale && action === 'disk-error') ? 3 : 1;
}
