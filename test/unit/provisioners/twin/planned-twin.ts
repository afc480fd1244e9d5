import { dirname } from 'node:path';
import { parseConfig } from '../../../../lab/cli/labs/config.ts';
import { twinFrom } from '../../../../lab/cli/load/load-twin.ts';
import type { OwnCluster } from '../../../../lab/own-cluster/cluster.ts';
import { collect } from '../../../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../../../lab/own-cluster/read/read-cluster.ts';
import type { Tools } from '../../../../lab/own-cluster/tools/sandbox.ts';
import type { Settings } from '../../../../lab/stack.ts';
import { resolveSettings } from '../../../../lab/stack/settings.ts';
import { folderWith, type Files } from '../../../own-clusters/files.ts';

export async function clusterOf(tools: Tools, files: Files): Promise<OwnCluster> {
  return await readCluster(await collect(folderWith(files)), tools);
}

/** Builds the twin of these files, and returns the parts of its plan as texts. */
export async function plannedTwin(tools: Tools, files: Files, set: Settings = {}) {
  const path = folderWith(files);
  const cluster = await readCluster(await collect(path), tools);
  const own = parseConfig(files['lab.yaml'] ?? '');
  const stack = await twinFrom({ cluster, own, config: parseConfig(''), tools }, path, dirname(path));
  const settings = resolveSettings(stack, set);
  const plan = stack.plan(settings, { authkeys: 'x' });
  const steps = plan.sections.flatMap((section) => section.steps);
  const written = steps.filter((step) => step.kind === 'file');
  return {
    cluster,
    title: plan.title,
    stack,
    options: own.twin ?? {},
    settings,
    standIns: plan.introduction.join('\n'),
    commands: steps.flatMap((step) => (step.kind === 'run' ? step.commands : [])).join('\n'),
    /** Returns the file whose path ends with `name`, as this node gets it. */
    file: (node: string, name: string): string =>
      written.find((step) => step.nodes.includes(node) && step.path.endsWith(name))?.content ?? '',
  };
}

/** Returns the message with which a twin is refused. */
export function refusalOf(twin: Promise<unknown>): Promise<string> {
  return twin.then(() => 'not refused', String);
}
