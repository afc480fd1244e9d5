import { join, relative, sep } from 'node:path';
import { acceptNight } from './regressions/accept.ts';
import { gatherNight, judgedNight } from './regressions/gather-night.ts';
import { judgeNight } from './regressions/judge-night.ts';
import { readSources, versionsOf } from './regressions/read-nights.ts';
import { Rules, type Judgement } from '../../results/nights/judgement.ts';
import type { NightReport } from '../../results/nights/night-report.ts';
import { changeBaseline, migrateBaselineFile } from '../../store/baseline-file.ts';
import { readJudgement, saveJudgement } from '../../store/judgement-file.ts';
import { nightDirectory, readNights } from '../../store/night-files.ts';
import { openStore } from '../../store/open-store.ts';
import { UsageError, exitCode, messageOf } from '../../util/errors.ts';
import { replaceFile, replaceOwnFile } from '../../util/files/files.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { nightsOfShards } from '../../results/nights/night-shards.ts';
import type { Night } from '../../results/nights/night.ts';
import { mergeFolders, type Merged } from '../../store/merge-folders.ts';
import { runsWithOtherVersions } from './regressions/suspects.ts';
import { notificationOf, type notify } from './webhook.ts';
import { homeOf, withLinkTo } from '../../store/home-link.ts';

export interface FinishRequest {
  /** Results folder. */
  out: string;
  nightId: string;
  rules: Rules;
  /** `unchanged` adds the cells that have not changed to the accepted history. */
  accept: 'unchanged' | 'never';
  notifyUrl?: string | undefined;
  /** Another folder for the reports, where a CI system collects them. */
  reports?: string | undefined;
  /**
   * True if the night ended earlier and only its reports are regenerated. The stored judgement is not
   * replaced.
   */
  reportsOnly?: boolean;
}

export interface FinishedNight {
  exitCode: number;
  judgement: Judgement;
  report: NightReport;
}

export interface NightOutputs {
  /** One entry for each report file that is written next to night.json. */
  writers: readonly { file: string; render: (report: NightReport) => string }[];
  /** Posts the verdict. Never throws. @returns a one-line error message, or undefined on success */
  notify: typeof notify;
  note: (text: string) => void;
  signal: AbortSignal;
}

export const nightPage = 'night.html';

/**
 * Judges a night, writes its reports, adds it to the accepted history and posts the verdict. If any step
 * after the judgement fails, a note is printed and the judgement still holds.
 * @throws UsageError if there is no such night; HostError if the results folder cannot be read
 */
export async function concludeNight(
  { out, nightId, rules, accept, notifyUrl, reports, reportsOnly = false }: FinishRequest,
  { writers, notify, note, signal }: NightOutputs,
): Promise<FinishedNight> {
  const store = openStore(out);
  const { sources, notes, baselineProblem } = await readSources(store);
  for (const each of notes) note(`note: ${each}`);
  const gathered = gatherNight(nightId, sources, rules);
  const versions = await versionsOf(store, runsWithOtherVersions({ ...gathered, rules }));
  const history = gathered.accepted;
  const judgement = judgeNight({ ...gathered, history, rules, versionsOf: (run) => versions.get(run) });
  const report = judgedNight(gathered, judgement);

  const noteIfFails = (failure: string, work: () => Promise<void>): Promise<void> =>
    work().catch((error: unknown) => {
      note(`note: ${failure}: ${messageOf(error)}`);
    });
  const directory = nightDirectory(out, nightId);
  if (!reportsOnly)
    await noteIfFails('the judgement could not be saved', async () => {
      await migrateBaselineFile(out);
      await saveJudgement(out, judgement);
    });
  if (reports !== undefined) await noteIfFails(`${reports} could not be created`, () => makeFolder(reports));
  for (const { file, render } of writers)
    await noteIfFails(`${file} of ${nightId} could not be written`, async () => {
      const text = render(report);
      await replaceFile(
        join(directory, file),
        file === nightPage ? withLinkTo(homeOf(out), text, directory) : text,
      );
      if (reports !== undefined)
        await replaceOwnFile(join(reports, file), render(linkedFrom(reports, out, report)), isReport);
    });
  if (baselineProblem !== null)
    note(`note: the night was not compared or accepted: baseline.json cannot be read: ${baselineProblem}`);
  else if (accept === 'unchanged')
    await noteIfFails('the night could not be added to the accepted history', async () => {
      const passed = { night: report.night, runs: report.runs, judgement, by: 'unchanged' } as const;
      await changeBaseline(out, (baseline) => acceptNight({ baseline, ...passed }).baseline);
    });
  if (notifyUrl !== undefined)
    await noteIfFails('the webhook could not be notified', async () => {
      const body = notificationOf(report.night, judgement, join(directory, nightPage));
      const problem = await notify(notifyUrl, body, { signal });
      if (problem !== undefined) note(`note: ${problem}`);
    });
  return { judgement, report, exitCode: exitCodeOfNight(judgement, baselineProblem) };
}

/** Returns the report for another folder, from which the paths to the pages of its runs differ. */
function linkedFrom(folder: string, results: string, report: NightReport): NightReport {
  const pageOf = (run: string): string =>
    relative(folder, join(results, run, 'report.html'))
      .split(sep)
      .map(encodeURIComponent)
      .join('/');
  return { ...report, pages: new Map(report.pages.keys().map((run) => [run, pageOf(run)])) };
}

/** Recognises a report that lab wrote, by the night id that every report contains. */
function isReport(text: string): boolean {
  return /night-\d{8}T\d{6}Z/.test(text);
}

/**
 * If baseline.json is unreadable, the night was not compared with anything, so exit with `unknown` instead of
 * `pass`.
 */
function exitCodeOfNight({ verdict }: Judgement, baselineProblem: string | null): number {
  if (verdict === 'regressed') return exitCode.fail;
  return verdict === 'incomplete' || baselineProblem !== null ? exitCode.unknown : exitCode.pass;
}

export interface MergeRequest extends Pick<FinishRequest, 'accept' | 'notifyUrl' | 'reports'> {
  folders: readonly string[];
  /** The results folder that they are merged into. */
  out: string;
  /** Default: the rules with which the shards were judged. */
  rules: Rules | undefined;
}

/**
 * Merges results folders, and judges every night whose shards were joined by the merge.
 * @throws UsageError if the folders do not fit together; nothing is copied then
 */
export async function mergeNights(
  request: MergeRequest,
  outputs: NightOutputs,
): Promise<{ merged: Merged; nights: FinishedNight[] }> {
  const { folders, out } = request;
  const rulesOf = request.rules === undefined ? await rulesOfShards(folders) : undefined;
  const merged = await mergeFolders(out, folders);
  const nights: FinishedNight[] = [];
  for (const night of merged.joined) {
    const rules = request.rules ?? rulesOf?.(night) ?? Rules.parse({});
    nights.push(await concludeNight({ ...request, nightId: night.id, rules }, outputs));
  }
  return { merged, nights };
}

/** Finds the rules with which the shards of a night were judged. @throws UsageError if they differ */
async function rulesOfShards(folders: readonly string[]): Promise<(night: Night) => Rules | undefined> {
  const rulesOf = new Map<Night, Rules>();
  for (const folder of folders)
    for (const night of (await readNights(folder)).nights) {
      const judged = night.shard === null ? undefined : await readJudgement(folder, night.id);
      if (judged !== undefined) rulesOf.set(night, judged.rules);
    }
  for (const group of nightsOfShards([...rulesOf.keys()]))
    if (new Set(group.map((shard) => JSON.stringify(rulesOf.get(shard)))).size > 1)
      throw new UsageError(
        `${group.map(({ id }) => id).join(' and ')} were judged with different rules`,
        'run all shards with the same nightly.yaml, or name the file whose rules apply with --config',
      );
  return ({ attempts }) => {
    const runs = new Set(attempts.map(({ run }) => run));
    return [...rulesOf].find(([shard]) => shard.attempts.some(({ run }) => runs.has(run)))?.[1];
  };
}
