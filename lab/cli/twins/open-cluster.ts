import { ensureHostPackages } from '../../host/install.ts';
import { cacheFolder } from '../../host/folders.ts';
import { missingRequirements, thisHost } from '../../host/programs.ts';
import type { Cluster } from '../../own-cluster/cluster.ts';
import type { Collected } from '../../own-cluster/input/collect.ts';
import { readCluster } from '../../own-cluster/read-cluster.ts';
import { toolsIn, type Tools } from '../../own-cluster/tools/sandbox.ts';
import { ensureTools } from '../../own-cluster/tools/build.ts';
import { HostError } from '../../util/errors.ts';
import type { CliContext } from '../context.ts';
import { parseConfig, readConfig, type LabConfig } from '../labs/config.ts';
import { progressOf } from '../terminal/progress.ts';

export interface OpenedCluster {
  cluster: Cluster;
  /** The lab.yaml among its files. */
  own: LabConfig | undefined;
  /** That of the working folder. */
  config: LabConfig;
  tools: Tools;
}

/** Reads a user's cluster. The tools are fetched only if a file needs them. */
export async function openCluster(collected: Collected, context: CliContext): Promise<OpenedCluster> {
  const config = await readConfig(context.cwd);
  const text = collected.sources.find(({ kind }) => kind === 'lab.yaml')?.text;
  const own = text === undefined ? undefined : parseConfig(text);
  let ready: Promise<Tools> | undefined;
  // Both servers mostly have the same files.
  const answers = new Map<string, Promise<unknown>>();
  const tools: Tools = (...request) => {
    const key = JSON.stringify(request);
    const answer = answers.get(key) ?? (ready ??= readyTools(context, config)).then((ask) => ask(...request));
    answers.set(key, answer);
    return answer;
  };
  return { cluster: await readCluster(collected, tools), own, config, tools };
}

async function readyTools(context: CliContext, config: LabConfig): Promise<Tools> {
  const { env, signal } = context;
  if (process.platform !== 'linux' || process.arch !== 'x64')
    throw new HostError(
      `the tools that read DRBD's and Pacemaker's files do not run on ${process.platform} (${process.arch})`,
      'run lab on Linux for x86-64; a virtual machine will do',
    );
  const progress = progressOf(context, { colour: true });
  try {
    const host = thisHost(env);
    if (missingRequirements(host).length > 0)
      await ensureHostPackages({ host, env, folder: cacheFolder(env), progress, signal });
    return toolsIn(await ensureTools(progress, signal, config.image), signal);
  } finally {
    progress.end();
  }
}
