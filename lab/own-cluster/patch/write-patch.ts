import type { OwnCluster } from '../cluster.ts';
import { collect } from '../input/collect.ts';
import { readCluster } from '../read/read-cluster.ts';
import type { Tools } from '../tools/sandbox.ts';
import { UsageError } from '../../util/errors.ts';
import { applySteps, type Outcome } from './apply-steps.ts';
import type { FileChange } from './change.ts';
import { finalEdits, type Edit } from '../formats/edit.ts';
import { stepsOf, type Step } from './plan-changes.ts';
import { showsEdit } from './read-back.ts';
import { readUserFiles, writeCopy } from './user-files.ts';
import { agentSettings, bugsToCorrect } from './corrections/needed.ts';

export interface Patch {
  /** For `git apply` or `patch -p1` in the user's folder, or in the unpacked archive. */
  diff: string;
  /** For each server with files of its own, the edits that the running cluster needs. */
  edits: Edit[][];
  /** The settings that the twin of the patched copy needs besides its files. */
  set: string[];
  /** The changes that `diff` lacks. Unless `why` says otherwise, the twin and the commands have them. */
  unpatched: { change: string; why: string }[];
}

/**
 * Replaces `folder` with a copy of the user's files that has the changes.
 * @param path the folder, archive or file from which `cluster` was read; it does not change
 * @param tools if given, they read the copy, and a change that it does not show counts as unpatched
 */
export async function writePatch(
  path: string,
  cluster: OwnCluster,
  changes: FileChange[],
  folder: string,
  tools?: Tools,
): Promise<Patch> {
  const files = await readUserFiles(path);
  const steps = stepsOf(cluster, changes);
  const ineffective = new Set<Step>();
  for (;;) {
    const outcome = applySteps(files, cluster, steps, ineffective);
    await writeCopy(outcome.copy, path, folder);
    const [step] = tools === undefined ? [] : await ineffectiveSteps(cluster, outcome.written, folder, tools);
    if (step === undefined) return patchOf(cluster, outcome);
    ineffective.add(step);
  }
}

/** Returns the steps whose effect the copy does not show. If it cannot be read, any of them may be the cause. */
async function ineffectiveSteps(
  cluster: OwnCluster,
  written: Step[],
  folder: string,
  tools: Tools,
): Promise<Step[]> {
  if (written.length === 0) return [];
  const copy = await readCluster(await collect(folder), tools).catch((error: unknown) => {
    if (error instanceof UsageError) return undefined;
    throw error;
  });
  const unshown = cluster.configurations.flatMap((_, n) => {
    const configuration = copy?.configurations[n];
    const edits = finalEdits(written.flatMap((step) => step.edits?.[n] ?? []));
    return edits.filter((edit) => configuration === undefined || !showsEdit(configuration, edit));
  });
  const missing = written.filter((step) => step.edits?.flat().some((edit) => unshown.includes(edit)));
  const isReadable = copy !== undefined && copy.unread.length <= cluster.unread.length;
  return (isReadable || missing.length > 0 ? missing : written).toReversed();
}

function patchOf({ configurations }: OwnCluster, { diff, tried, set, unpatched }: Outcome): Patch {
  const edits = configurations.map((_, n) => finalEdits(tried.flatMap((step) => step.edits?.[n] ?? [])));
  const ofAgents = agentSettings(configurations, bugsToCorrect(configurations, edits.flat()));
  return { diff, edits, set: [...set, ...ofAgents], unpatched };
}
