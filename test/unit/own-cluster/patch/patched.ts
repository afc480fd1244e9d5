import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { askPacemakerAndCorosync } from '../../../../lab/own-cluster/audit/ask/answers.ts';
import { audit } from '../../../../lab/own-cluster/audit/audit.ts';
import { collect } from '../../../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../../../lab/own-cluster/read/read-cluster.ts';
import type { Tools } from '../../../../lab/own-cluster/tools/sandbox.ts';
import type { FileChange } from '../../../../lab/own-cluster/patch/change.ts';
import { wakeClients } from '../../../../lab/own-cluster/patch/portblock.ts';
import { remediesOf } from '../../../../lab/own-cluster/patch/remedies.ts';
import { writePatch } from '../../../../lab/own-cluster/patch/write-patch.ts';
import type { ChangePlan, OperatorStep } from '../../../../lab/results/change-plan.ts';
import { folderWith, type Files } from '../../../own-clusters/files.ts';
import { parseConfig } from '../../../../lab/cli/labs/config.ts';
import { twinFrom } from '../../../../lab/cli/load/load-twin.ts';
import { changePlanOf } from '../../../../lab/cli/tune/route.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';

export function filesIn(folder: string, encoding: BufferEncoding = 'utf8'): Files {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => statSync(join(folder, name)).isFile());
  return Object.fromEntries(files.map((name) => [name, readFileSync(join(folder, name), encoding)]));
}

export const setting = (...set: string[]): FileChange => ({ change: set.join(' '), set });

/** Returns the lines that a diff adds or removes, with their signs. */
export const changedLines = (diff: string): string[] =>
  diff.split('\n').filter((line) => /^[+-](?![+-]{2} )/.test(line));

export async function audited(tools: Tools, files: Files) {
  const cluster = await readCluster(await collect(folderWith(files)), tools);
  const answers = await Promise.all(
    cluster.configurations.map((each) => askPacemakerAndCorosync(each, tools)),
  );
  return { cluster, findings: audit(cluster, answers) };
}

/** Returns the remedies for these files, followed by portblock. */
export async function allChanges(tools: Tools, files: Files): Promise<FileChange[]> {
  const { cluster, findings } = await audited(tools, files);
  return [...remediesOf(cluster, findings).changes, ...wakeClients(cluster)];
}

/** @param given the files, or their path */
export async function patched(
  tools: Tools,
  given: Record<string, string | Buffer> | string,
  ...changes: FileChange[]
) {
  const path = typeof given === 'string' ? given : folderWith(given);
  const cluster = await readCluster(await collect(path), tools);
  const folder = join(folderWith({}), 'copy');
  const patch = await writePatch(path, cluster, changes, folder, tools);
  /** Returns the plan for the running cluster. */
  const plan = async () => {
    const config = parseConfig('');
    const stack = await twinFrom({ cluster, own: config, config, tools }, path, dirname(path));
    return changePlanOf(cluster, patch.edits, { stack, settings: resolveSettings(stack, {}) });
  };
  return { ...patch, path, folder, cluster, files: filesIn(folder), plan };
}

/** Returns the steps that change something, without those that every stage has. */
export function ownSteps(steps: readonly OperatorStep[]): OperatorStep[] {
  return steps.filter(
    ({ title, check }) => check !== null && !/^Make a backup|^Note that|^Set the backup/.test(title),
  );
}

/** Returns the commands of those steps. */
export async function commandsOf(patch: { plan: () => Promise<ChangePlan> }): Promise<string[]> {
  return ownSteps((await patch.plan()).commands).map(({ command }) => command);
}
