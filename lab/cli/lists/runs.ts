import { stackTitles } from '../../../provisioners/parts/stack-titles.ts';
import type { RunSummary } from '../../results/run-summary.ts';
import { openStore } from '../../store/open-store.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { choiceOf } from '../options.ts';
import { printNote } from '../output.ts';
import type { CliContext } from '../program.ts';
import { scenarios } from '../registry/scenarios.ts';
import { longestStallOf } from '../results/longest-stall.ts';
import type { ListRequest, Listing, Row } from './listing.ts';

/**
 * Lists the runs that match the filter, then all unreadable runs, which cannot be filtered.
 * @throws UsageError if a filter has a name that is not built in and occurs in no run
 */
export async function runListing(
  context: CliContext,
  { results, filter, ownStack, rebuild }: ListRequest,
): Promise<Listing> {
  const store = openStore(results);
  const { runs, unreadable, notes } = rebuild ? await store.rebuild() : await store.read();
  for (const note of notes) printNote(context, `note: ${note}`);
  const known = {
    stack: Object.keys(stackTitles).concat(ownStack ?? []),
    scenario: scenarios.map(({ name }) => name),
    night: [],
  };
  const keys = ['stack', 'scenario', 'night'] as const;
  for (const key of keys)
    ensureKnown(key, filter[key], [...known[key], ...runs.flatMap((run) => run[key] ?? [])]);
  const wanted = runs.filter((run) => keys.every((key) => (filter[key] ?? run[key]) === run[key]));
  const failures = unreadable.map(({ run, problem }) => ({ run, verdict: 'unreadable', problem }));
  return {
    data: [...wanted, ...failures.map(({ run, ...rest }) => ({ id: run, ...rest }))],
    rows: [...wanted.map(runRow), ...failures],
  };
}

function ensureKnown(what: string, name: string | undefined, known: readonly string[]): void {
  if (name === undefined) return;
  const hint = `none of the recorded runs belongs to a ${what}`;
  if (known.length === 0) throw new UsageError(`unknown ${what} ${inQuotes(name)}`, hint);
  choiceOf([...new Set(known)].sort(), name, `unknown ${what}`);
}

function runRow(run: RunSummary): Row {
  return {
    run: run.id,
    stack: run.stack,
    scenario: run.scenario,
    verdict: run.verdict,
    stall: longestStallOf(run),
    when: `${run.startedAt.slice(0, 10)} ${run.startedAt.slice(11, 16)}`,
    night: run.night ?? '-',
  };
}
