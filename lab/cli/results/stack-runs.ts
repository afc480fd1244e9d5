import type { RunSummary } from '../../results/run-summary.ts';
import type { Stack } from '../../stack.ts';

type RunOfStack = Pick<
  RunSummary,
  'id' | 'stack' | 'edition' | 'scenario' | 'provider' | 'verdict' | 'startedAt'
>;

export type StackRuns = ReturnType<typeof stackRuns>;

/**
 * Returns the latest results of each edition. Runs with the verdict `unknown` do not count.
 * @param runs oldest first
 */
export function stackRuns(stack: Stack, runs: readonly RunOfStack[]) {
  const { name, title, article = null } = stack;
  const editions = stack.editions.map((edition) => {
    const own = runs.filter((run) => run.stack === name && run.edition === edition);
    const [newestPass, newestFail] = [newest(own, 'pass'), newest(own, 'fail')];
    const ran = newestPass !== null || newestFail !== null;
    return { edition, platform: stack.platform(edition).name, ran, newestPass, newestFail };
  });
  return { name, title, article, editions };
}

function newest(runs: readonly RunOfStack[], verdict: RunSummary['verdict']) {
  const latest = runs.findLast((run) => run.verdict === verdict);
  if (latest === undefined) return null;
  const { id, scenario, provider, startedAt } = latest;
  return { run: id, scenario, provider, startedAt };
}

/** `hard-halt passed 2026-11-21; link-flap failed 2026-11-20` */
export function describeRuns(runs: StackRuns['editions'][number]): string {
  const { edition, ran, newestPass, newestFail } = runs;
  if (!ran) return edition === 'period' ? 'none; for lab plan only' : 'none yet';
  const describe = (run: ReturnType<typeof newest>, how: string): string[] =>
    run === null ? [] : [`${run.scenario} ${how} ${run.startedAt.slice(0, 10)}`];
  return [...describe(newestPass, 'passed'), ...describe(newestFail, 'failed')].join('; ');
}
