import { ensureHostPackages } from '../../host/install.ts';
import { cacheFolder } from '../../host/folders.ts';
import { missingRequirements, thisHost } from '../../host/programs.ts';
import type { Cluster } from '../../own-cluster/cluster.ts';
import type { Collected } from '../../own-cluster/input/collect.ts';
import { readCluster } from '../../own-cluster/read-cluster.ts';
import { toolsOf, type Tools } from '../../own-cluster/tools/sandbox.ts';
import { twinSystem } from '../../platforms/twin-system.ts';
import { ensureImage } from '../../providers/qemu/image.ts';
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
}

/** Reads a user's cluster. The image with the tools is built only if a file needs them. */
export async function openCluster(collected: Collected, context: CliContext): Promise<OpenedCluster> {
  const config = await readConfig(context.cwd);
  const text = collected.sources.find(({ kind }) => kind === 'lab.yaml')?.text;
  const own = text === undefined ? undefined : parseConfig(text);
  let tools: Promise<Tools> | undefined;
  const cluster = await readCluster(collected, async (...request) =>
    (await (tools ??= readyTools(context, config)))(...request),
  );
  return { cluster, own, config };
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
    return await toolsOf(await ensureImage(twinSystem, progress, signal, config.image), progress, signal);
  } finally {
    progress.end();
  }
}
