// Compares the audit's simulation with the real keepalived. LAB_SEEDS=17,42 runs only these configurations.
import { compare, type Comparison } from './compare.ts';

const setSize = 200;
/**
 * CI runs these. They have two and three servers, sync groups, weights, nopreempt, unicast, strict mode (10),
 * and a check that needs a shell (21).
 */
const quickSeeds = [7, 10, 13, 21, 26, 27];
/** The servers mostly sleep, so many clusters can run side by side. */
const laneCount = 50;

/** Starts the comparisons, of which at most `laneCount` run at a time. */
function startAll(seeds: readonly number[]): Map<number, Promise<Comparison>> {
  const results = new Map(seeds.map((seed) => [seed, deferred()]));
  const waiting = [...results];
  const lane = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      const [seed, { resolve }] = next;
      resolve(await compare(seed));
    }
  };
  for (let n = 0; n < laneCount; n += 1) void lane();
  return new Map([...results].map(([seed, { promise }]) => [seed, promise]));
}

function deferred(): { promise: Promise<Comparison>; resolve: (result: Comparison) => void } {
  let resolve: (result: Comparison) => void = () => undefined;
  const promise = new Promise<Comparison>((settle) => (resolve = settle));
  return { promise, resolve };
}

function describeSeeds(title: string, seeds: readonly number[]): void {
  describe(title, () => {
    let results = new Map<number, Promise<Comparison>>();
    before(() => {
      results = startAll(seeds);
    });

    after(async () => {
      const all = await Promise.all(results.values());
      const steps = all.reduce((sum, each) => sum + each.steps, 0);
      const openSteps = all.reduce((sum, each) => sum + each.openSteps, 0);
      const blockedSteps = all.reduce((sum, each) => sum + each.blockedSteps, 0);
      process.stdout.write(
        `    ${steps} steps; in ${openSteps} of them, the simulation named several results; in ${blockedSteps}, a client could not connect\n`,
      );
    });

    for (const seed of seeds)
      it(`agree on configuration ${seed}`, async () => {
        const result = await results.get(seed);
        if (result?.disagreement !== undefined) throw new Error(result.disagreement);
      });
  });
}

const chosenSeeds = process.env['LAB_SEEDS']?.split(',').map(Number);
const otherSeeds = Array.from({ length: setSize }, (_, n) => n + 1).filter(
  (seed) => !quickSeeds.includes(seed),
);

describeSeeds('the simulation and keepalived', chosenSeeds ?? quickSeeds);
if (chosenSeeds === undefined) describeSeeds('the simulation and keepalived [long]', otherSeeds);
