import { mkdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { stepsFileText } from '../lab/campaigns/hunt/steps-file.ts';
import { actionsFor } from '../lab/campaigns/hunt/actions.ts';
import { findingsIn } from '../lab/campaigns/hunt/findings.ts';
import { scenariosExpectedToFail } from '../lab/campaigns/hunt/openings.ts';
import { outcomeOf } from '../lab/campaigns/hunt/outcome.ts';
import { search } from '../lab/campaigns/hunt/search.ts';
import { stepInWords, type Step } from '../lab/results/hunts/hunt-steps.ts';
import { tryName, type Outcome, type Try } from '../lab/results/hunts/hunt.ts';
import { recordOf } from '../lab/store/read-record.ts';
import { resolveSettings } from '../lab/stack/settings.ts';
import { openStore } from '../lab/store/open-store.ts';
import { heartbeatSarge } from '../provisioners/heartbeat-sarge.ts';
import { headlineOf } from '../reports/hunt/words.ts';
import { lab, withWorkFolder } from './labs.ts';
import type { BenchRow } from './row.ts';

const cluster = ['heartbeat-sarge', '--set', 'recommended=on'];
/** With these, the guided hunts find 4 and 2 problems, and the random ones 2 each. */
const [triesEach, seeds] = [25, [1, 2]];
/** A measurement takes hours, so a later call continues with the runs in here. */
const results = resolve('lab-results', 'hunt-bench');

/** Counts the distinct findings of the search, and of a random one with as many tries. */
export async function benchHunt(): Promise<BenchRow[]> {
  return await withWorkFolder((one) => withWorkFolder((other) => hunts([one, other])));
}

async function hunts(folders: string[]): Promise<BenchRow[]> {
  const audit = await lab(folders[0] ?? '', ['audit', ...cluster, '--json']);
  const settings = resolveSettings(heartbeatSarge, { recommended: true });
  const setup = {
    actions: actionsFor(heartbeatSarge.faultTargets(settings)),
    suspects: scenariosExpectedToFail(JSON.parse(audit.stdout) as { id: string }[]),
    lag: 4,
    shard: { index: 1, of: 1 },
  };
  const run = runnerIn(folders);
  const rows: string[][][] = [];
  for (const seed of seeds)
    rows.push(
      ...(await Promise.all(
        [false, true].map(async (isRandom) => {
          const tries: Try[] = [];
          const shouldContinue = (_: Step[], number: number): Promise<boolean> =>
            Promise.resolve(number <= triesEach);
          await search({ ...setup, seed, isRandom }, { run, shouldContinue }, tries);
          const findings = findingsIn(tries);
          const unjudged = tries.filter(({ outcome }) => outcome.doubt !== undefined).length;
          return [
            [
              `${isRandom ? 'random' : 'guided'}, seed ${seed}`,
              `${findings.length} findings in ${tries.length} tries; ${unjudged} not judged`,
            ],
            ...findings.map(({ harm, firstTry }) => [`  ${headlineOf(harm)}`, `try ${firstTry}`]),
          ];
        }),
      )),
    );
  return rows.flat().map(([what = '', measured = '']) => ({ what, measured, goal: '', ratio: '' }));
}

/**
 * Runs one try at a time in each folder. In virtual time the same steps give the same run, so the searches
 * share their runs.
 */
function runnerIn(free: string[]): (steps: Step[]) => Promise<Outcome> {
  const known = new Map<string, Promise<Outcome>>();
  const waiting: ((folder: string) => void)[] = [];
  const store = openStore(results);
  const earlier = store.summaries().then((all) => Promise.all(all.map(({ id }) => store.readRecord(id))));
  const measure = async (steps: Step[]): Promise<Outcome> => {
    const title = steps.map(stepInWords).join('; ');
    const kept = (await earlier).find((each) => each.title === title);
    if (kept !== undefined) return outcomeOf(kept, steps);
    const folder = free.pop() ?? (await new Promise<string>((resume) => waiting.push(resume)));
    await mkdir(join(folder, 'steps'), { recursive: true });
    const file = join(folder, 'steps', `${tryName}.yaml`);
    await writeFile(file, stepsFileText(steps));
    const flags = ['--time', 'virtual', '--json', '--quiet', '--out', results];
    const { stdout, seconds } = await lab(folder, ['scenario', file, '--stack', ...cluster, ...flags]);
    (waiting.shift() ?? ((each: string) => free.push(each)))(folder);
    const outcome = outcomeOf(recordOf((JSON.parse(stdout) as unknown[])[0], 'a try'), steps);
    const result = outcome.harm === undefined ? (outcome.doubt ?? 'no harm') : headlineOf(outcome.harm);
    process.stderr.write(`${title}: ${result} (${seconds.toFixed(0)} s)\n`);
    return outcome;
  };
  return (steps) => {
    return known.getOrInsertComputed(JSON.stringify(steps), () => measure(steps));
  };
}
