// Reads what the front page of a results folder lists. It opens few records, so it stays quick with thousands of runs.
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { readHunt } from '../../campaigns/hunt/hunt-folder.ts';
import { verdictBadge } from '../../../reports/document/text.ts';
import type { HomeEntry } from '../../../reports/home/entry.ts';
import { verdictWords } from '../../../reports/night/view.ts';
import { seriesOnPage } from '../../../reports/series/html.ts';
import { verdictWord } from '../../../reports/tuning/words.ts';
import { huntVerdict } from '../../results/hunts/hunt.ts';
import { Verdict } from '../../results/record.ts';
import type { RunSummary } from '../../results/run-summary.ts';
import { Tuning } from '../../results/tuning.ts';
import type { Settings } from '../../stack.ts';
import { campaignFolder } from '../../store/home-link.ts';
import { readJudgement } from '../../store/judgement-file.ts';
import { readNights } from '../../store/night-files.ts';
import { openStore } from '../../store/open-store.ts';
import { readOrEmpty } from '../../util/files/files.ts';
import { readJson } from '../../util/input/strict-schema.ts';
import { counted } from '../../util/text/counted.ts';
import { stacks } from '../registry/stacks.ts';
import { verdictText, withCurrentVerdicts, type ListedRun } from './current-verdicts.ts';
import { longestStallOf } from './longest-stall.ts';
import { overallVerdict } from './print-run.ts';
import { applicationSettings } from '../../stack/application-settings.ts';

/** Returns the entries of a results folder, the newest first. */
export async function readHomeEntries(home: string): Promise<HomeEntry[]> {
  const others = await Promise.all((await readdir(home)).map((name) => otherEntry(home, name)));
  const all = [
    ...(await runEntries(home)),
    ...(await nightEntries(home)),
    ...others.flatMap((each) => each ?? []),
  ];
  return all
    .map((entry) => (existsSync(join(home, entry.page ?? '')) ? entry : { ...entry, page: undefined }))
    .sort((a, b) => b.date.localeCompare(a.date));
}

async function runEntries(home: string): Promise<HomeEntry[]> {
  const { runs, unreadable } = await openStore(home).read();
  const byStack = Map.groupBy(await withCurrentVerdicts(home, runs), ({ stack }) => stack);
  const readable = [...byStack.values()].flatMap((same) => {
    const usual = usualSettings(same[0]);
    return same.map((run) => runEntry(run, usual));
  });
  const damaged = unreadable.map(({ run, problem }): HomeEntry => ({
    kind: 'run',
    title: run,
    page: `${run}/report.html`,
    date: dateIn(run),
    verdict: verdictBadge('unknown', 'unreadable'),
    details: [problem],
  }));
  return [...readable, ...damaged];
}

/** The defaults of a built-in stack. Those of any other are not stored, so its first run stands for them. */
function usualSettings(first: RunSummary): Settings {
  const known = stacks.find(({ name }) => name === first.stack)?.settings ?? [];
  const defaults = [...applicationSettings, ...known].map(
    ({ name, defaults }) => [name, defaults.current] as const,
  );
  return { ...first.settings, ...Object.fromEntries(defaults) };
}

const assignment = ([name, value]: [string, Settings[string]]): string => `${name}=${String(value)}`;

function runEntry(run: ListedRun, usual: Settings): HomeEntry {
  // Another cluster may have had the same name, and other settings.
  const changed = Object.entries(run.settings).filter(([name, value]) => value !== (usual[name] ?? value));
  return {
    kind: 'run',
    title: `${run.scenario} on ${run.stack}`,
    page: `${run.id}/report.html`,
    date: run.startedAt,
    verdict: run.hasOlderChecks
      ? verdictBadge('unknown', verdictText(run))
      : verdictBadge(run.broken === null ? run.verdict : 'unknown'),
    stall: longestStallOf(run),
    details: [...changed.map(assignment), ...(run.night === null ? [] : [run.night])],
  };
}

async function nightEntries(home: string): Promise<HomeEntry[]> {
  const { nights } = await readNights(home);
  return await Promise.all(
    nights.map(async ({ id, startedAt, cells }): Promise<HomeEntry> => {
      const { verdict } = (await readJudgement(home, id)) ?? {};
      const changed = new Set(cells.flatMap(({ settings }) => Object.entries(settings).map(assignment)));
      return {
        kind: 'night',
        title: id,
        page: `nights/${id}/night.html`,
        date: startedAt,
        verdict: verdict && verdictWords[verdict],
        details: [counted(cells.length, 'cell'), ...changed],
      };
    }),
  );
}

/** Returns the sweep, hunt, tuning or series of this name. */
async function otherEntry(home: string, name: string): Promise<HomeEntry | undefined> {
  const path = join(home, name);
  if (/^series-\w+\.html$/.test(name)) {
    const series = seriesOnPage(readOrEmpty(path));
    return (
      series && {
        kind: 'series',
        title: series.title,
        page: name,
        date: dateIn(series.latestRun),
        details: [],
      }
    );
  }
  const [, kind, , title = ''] = campaignFolder.exec(name) ?? [];
  const common = { title, page: `${name}/report.html`, date: dateIn(name), details: [] };
  if (kind === 'sweep') return { ...common, kind, page: `${name}/sweep.html`, ...(await sweepResult(path)) };
  if (kind === 'hunt') {
    const hunt = await readHunt(path).catch(() => undefined);
    return { ...common, kind, verdict: hunt && verdictBadge(huntVerdict(hunt)), details: hunt?.set ?? [] };
  }
  if (kind !== 'tune') return undefined;
  const tuning = await readJson(join(path, 'tuning.json'), TuningResult);
  return { ...common, kind: 'tuning', verdict: tuning && verdictBadge(tuning.verdict, verdictWord(tuning)) };
}

const TuningResult = z.object({ verdict: Verdict, goal: Tuning.shape.goal });

const SweepResult = z.object({
  axes: z.array(z.object({ name: z.string(), values: z.array(z.unknown()) })),
  cells: z.array(z.object({ runs: z.array(z.object({ verdict: Verdict })) })),
  plannedRuns: z.int().default(0),
});

/** A sweep has the verdict of its worst run. A run that is missing counts as unknown. */
async function sweepResult(folder: string): Promise<Pick<HomeEntry, 'verdict' | 'details'>> {
  const sweep = await readJson(join(folder, 'sweep.json'), SweepResult);
  if (sweep === undefined) return { details: [] };
  const runs = sweep.cells.flatMap((cell) => cell.runs);
  return {
    verdict: verdictBadge(overallVerdict(runs, Math.max(0, sweep.plannedRuns - runs.length))),
    details: sweep.axes.map(({ name, values }) => `${name}=${values.join()}`),
  };
}

/** Returns the time in the name of a folder, in ISO 8601; empty if it has none. */
function dateIn(name: string): string {
  const [time = ''] = /\d{8}T\d{6}Z/.exec(name) ?? [];
  return time.replace(/(....)(..)(..)T(..)(..)/, '$1-$2-$3T$4:$5:');
}
