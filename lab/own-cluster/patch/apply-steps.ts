// Writes the steps of a patch into the user's files, and finds another way for those that cannot be written.
import { posix } from 'node:path';
import type { OwnCluster } from '../cluster.ts';
import { sourcesOf } from '../source.ts';
import { bytesOf } from './edits/draft.ts';
import { editFiles, type Drafts } from './edit-files.ts';
import { CannotEdit, isCibEdit, type Edit } from '../formats/edit.ts';
import { differFor, type Differ } from './file-diffs.ts';
import type { Step } from './plan-changes.ts';
import type { UserFiles } from './user-files.ts';
import { editedXml } from './edits/edited-cib.ts';

export interface Outcome {
  diff: string;
  /** The files for the twin. */
  copy: UserFiles;
  /** The steps that the diff has. */
  written: Step[];
  /** The steps that the twin has, through its files or through `set`. */
  tried: Step[];
  set: string[];
  unpatched: { change: string; why: string }[];
}

interface Job {
  files: UserFiles;
  cluster: OwnCluster;
  differ: Differ;
}

const notTried = 'lab has not tried this change, and gives no commands for it.';

/** @param ineffective the steps whose edits are known to have no effect */
export function applySteps(
  files: UserFiles,
  cluster: OwnCluster,
  steps: readonly Step[],
  ineffective: ReadonlySet<Step>,
): Outcome {
  const job = { files, cluster, differ: differFor(files, cluster) };
  let drafts: Drafts = new Map();
  const reasons = new Map<Step, string>();
  for (const step of steps) {
    const result = ineffective.has(step)
      ? 'After an edit, your files would not have this effect.'
      : orReason(() => withDiffs(job, withStep(job, drafts, step)));
    if (typeof result === 'string') reasons.set(step, result);
    else drafts = result;
  }
  const written = steps.filter((step) => !reasons.has(step));
  const recipes = steps.filter(
    (step) => reasons.has(step) && step.set.length === 0 && step.edits !== undefined,
  );
  const withRecipes =
    recipes.length === 0 ? undefined : copyWithRecipes(job, drafts, written, recipes, ineffective);
  const tried = steps.filter(
    (step) => !reasons.has(step) || step.set.length > 0 || (withRecipes && recipes.includes(step)),
  );
  return {
    diff: [...drafts]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([file, draft]) => job.differ(file, draft))
      .join(''),
    copy: withRecipes ?? copyOf(files, drafts),
    written,
    tried,
    set: steps.flatMap((step) => (reasons.has(step) ? step.set : outsideSettings(step))),
    unpatched: [...reasons].map(([step, why]) => ({
      change: step.change.change,
      why: tried.includes(step) ? why : `${why} ${notTried}`,
    })),
  };
}

function orReason<Result>(attempt: () => Result): Result | string {
  try {
    return attempt();
  } catch (error) {
    if (error instanceof CannotEdit) return error.message;
    throw error;
  }
}

/** The settings of a twin that describe how the clients mount. */
const clientSettings = ['nfs.version', 'nfs.mountOptions'];

/** Returns true for a setting of the clients, or one that only describes the twin, such as its fence device. */
const liesOutside = (edit: Edit): boolean =>
  edit.kind === 'outside' && (clientSettings.includes(edit.name) || edit.name.startsWith('fence.'));

function outsideSettings({ edits }: Step): string[] {
  return (edits?.[0] ?? []).flatMap((each) => (each.kind === 'outside' ? `${each.name}=${each.value}` : []));
}

function withStep({ files, cluster, differ }: Job, before: Drafts, { edits }: Step): Drafts {
  if (edits === undefined) throw new CannotEdit('It does not fit this cluster.');
  const drafts = new Map(before);
  const doneByEdit = new Map<string, Set<string>>();
  for (const [n, configuration] of cluster.configurations.entries())
    for (const edit of (edits[n] ?? []).filter((each) => !liesOutside(each))) {
      const done = doneByEdit.getOrInsertComputed(JSON.stringify(edit), () => new Set());
      editFiles(
        {
          files,
          drafts,
          done,
          canShow: (file, draft) => orReason(() => void differ(file, draft)) === undefined,
        },
        configuration,
        edit,
      );
    }
  return drafts;
}

/** @throws CannotEdit if a patch cannot have one of the drafts */
function withDiffs({ differ }: Job, drafts: Drafts): Drafts {
  for (const [file, draft] of drafts) differ(file, draft);
  return drafts;
}

function copyOf(files: UserFiles, drafts: Drafts): UserFiles {
  const edited = [...drafts].map(([file, draft]) => [file, bytesOf(draft)] as const);
  return { ...files, contents: new Map([...files.contents, ...edited]) };
}

/**
 * Returns files for the twin that also have the recipes that the diff lacks, for which a twin has no settings.
 * Returns undefined if there is no way.
 */
function copyWithRecipes(
  job: Job,
  drafts: Drafts,
  written: readonly Step[],
  recipes: readonly Step[],
  ineffective: ReadonlySet<Step>,
): UserFiles | undefined {
  if (!recipes.some((step) => ineffective.has(step))) {
    const edited = orReason(() => recipes.reduce((before, step) => withStep(job, before, step), drafts));
    if (typeof edited !== 'string') return copyOf(job.files, edited);
  }
  if (!recipes.every(({ edits = [] }) => edits.flat().every(isCibEdit))) return undefined;
  const asXml = orReason(() =>
    withCibAsXml(job.cluster, copyOf(job.files, drafts), [...written, ...recipes]),
  );
  return typeof asXml === 'string' ? undefined : asXml;
}

/** Puts the edited configuration of Pacemaker beside the user's file, as XML, which lab prefers. */
function withCibAsXml({ configurations }: OwnCluster, copy: UserFiles, steps: readonly Step[]): UserFiles {
  const contents = new Map(copy.contents);
  for (const [n, configuration] of configurations.entries()) {
    const { cib, corosync } = configuration;
    if (cib === undefined) continue;
    if (corosync === undefined && cib.impliedCorosync !== undefined)
      throw new CannotEdit("XML would lack the effect of 'pcs cluster setup'.");
    const edits = steps.flatMap((step) => step.edits?.[n] ?? []).filter(isCibEdit);
    const xml = editedXml(cib, edits);
    const isAloneInFile = configuration.sources.every(
      ({ file, kind }) => file !== cib.source.file || kind === cib.source.kind,
    );
    if (isAloneInFile)
      for (const { file } of sourcesOf(configuration, cib.source.kind)) contents.delete(file);
    contents.set(posix.join(posix.dirname(cib.source.file), 'cib.xml'), Buffer.from(`<cib>\n${xml}</cib>\n`));
  }
  return { ...copy, contents };
}
