import { existsSync } from 'node:fs';
import { stackTitles } from '../../../provisioners/parts/stack-titles.ts';
import type { RunSummary } from '../../results/run-summary.ts';
import type { Stack } from '../../stack.ts';
import { editionsOf } from '../../stack/editions.ts';
import type { Edition } from '../../stack/plans/plan.ts';
import { printNote } from '../output.ts';
import type { CliContext } from '../program.ts';
import type { ListRequest, Listing } from './listing.ts';

/** The table has only the edition that can run. JSON has all of them, and the article. */
export async function stackListing(context: CliContext, { results, isJson }: ListRequest): Promise<Listing> {
  const runs = await runsIn(results, context);
  const rows = Object.entries(stackTitles).map(([name, title]) => ({
    name,
    title,
    'latest results': describeRuns(latestRuns(name, 'current', runs)),
  }));
  if (!isJson) return { data: [], rows };
  const { stacks } = await import('../registry/stacks.ts');
  return { data: stacks.map((stack) => stackRuns(stack, runs)), rows };
}

/** Records that cannot be read are reported on stderr. */
async function runsIn(results: string, context: CliContext): Promise<readonly RunSummary[]> {
  if (!existsSync(results)) return [];
  const { openStore } = await import('../../store/open-store.ts');
  const { runs, unreadable } = await openStore(results).read();
  for (const { run, problem } of unreadable)
    printNote(context, `note: skipped ${run}, whose record cannot be read: ${problem}`);
  const { withCurrentVerdicts } = await import('../results/current-verdicts.ts');
  return (await withCurrentVerdicts(results, runs)).filter(({ hasOlderChecks }) => !hasOlderChecks);
}

export type StackRuns = ReturnType<typeof stackRuns>;

export function stackRuns(stack: Stack, runs: readonly RunSummary[]) {
  const { name, title, period } = stack;
  const editions = editionsOf(stack).map(({ edition, blueprint }) => ({
    edition,
    platform: blueprint.platform().name,
    ...latestRuns(name, edition, runs),
  }));
  return { name, title, article: period?.article ?? null, editions };
}

/** Returns the latest passed and the latest failed run. `runs` must be sorted oldest first. */
function latestRuns(stack: string, edition: Edition, runs: readonly RunSummary[]) {
  const own = runs.filter((run) => run.stack === stack && run.edition === edition);
  const newestPass = newest(own, 'pass');
  const newestFail = newest(own, 'fail');
  return { ran: newestPass !== null || newestFail !== null, newestPass, newestFail };
}

function newest(runs: readonly RunSummary[], verdict: RunSummary['verdict']) {
  const latest = runs.findLast((run) => run.verdict === verdict);
  if (latest === undefined) return null;
  const { id, scenario, provider, startedAt } = latest;
  return { run: id, scenario, provider, startedAt };
}

/** Returns e.g. `hard-halt passed 2026-11-21; link-flap failed 2026-11-20`. */
export function describeRuns({ ran, newestPass, newestFail }: ReturnType<typeof latestRuns>): string {
  if (!ran) return 'none yet';
  const describe = (run: ReturnType<typeof newest>, how: string): string[] =>
    run === null ? [] : [`${run.scenario} ${how} ${run.startedAt.slice(0, 10)}`];
  return [...describe(newestPass, 'passed'), ...describe(newestFail, 'failed')].join('; ');
}
