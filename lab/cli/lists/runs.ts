import { stackTitles } from '../../../provisioners/parts/stack-titles.ts';
import { openStore } from '../../store/open-store.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { counted } from '../../util/text/counted.ts';
import { choiceOf } from '../options.ts';
import { printNote } from '../output.ts';
import type { CliContext } from '../program.ts';
import { scenarios } from '../registry/scenarios.ts';
import { verdictText, withCurrentVerdicts, type ListedRun } from '../results/current-verdicts.ts';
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
  const listed = await withCurrentVerdicts(results, runs, { wanted, isUnlimited: rebuild });
  const older = listed.filter(({ hasOlderChecks }) => hasOlderChecks).length;
  if (older > 0)
    printNote(
      context,
      `note: the checks of this release have not judged ${counted(older, 'run')}; 'lab list runs --rebuild' does that`,
    );
  const failures = unreadable.map(({ run, problem }) => ({ run, verdict: 'unreadable', problem }));
  return {
    data: [...listed, ...failures.map(({ run, ...rest }) => ({ id: run, ...rest }))],
    rows: [...listed.map(runRow), ...failures],
  };
}

function ensureKnown(what: string, name: string | undefined, known: readonly string[]): void {
  if (name === undefined) return;
  const hint = `none of the recorded runs belongs to a ${what}`;
  if (known.length === 0) throw new UsageError(`unknown ${what} ${inQuotes(name)}`, hint);
  choiceOf([...new Set(known)].sort(), name, `unknown ${what}`);
}

function runRow(run: ListedRun): Row {
  return {
    run: run.id,
    stack: run.stack,
    scenario: run.scenario,
    verdict: verdictText(run),
    stall: longestStallOf(run),
    when: `${run.startedAt.slice(0, 10)} ${run.startedAt.slice(11, 16)}`,
    night: run.night ?? '-',
  };
}
