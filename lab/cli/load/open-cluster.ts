import { askPacemakerAndCorosync } from '../../own-cluster/audit/ask/answers.ts';
import { ensureHostPackages } from '../../machines/host/install.ts';
import { cacheFolder } from '../../machines/host/folders.ts';
import { thisHost } from '../../machines/host/programs.ts';
import type { OwnCluster } from '../../own-cluster/cluster.ts';
import type { Collected } from '../../own-cluster/input/collect.ts';
import { readCluster } from '../../own-cluster/read/read-cluster.ts';
import { toolsIn, type Tools } from '../../own-cluster/tools/sandbox.ts';
import { ensureTools } from '../../own-cluster/tools/build.ts';
import type { CliContext } from '../program.ts';
import { parseConfig, readConfig, type LabConfig } from '../labs/config.ts';
import { vagrantMachine, whyToolsNeedVm, withMachineTools } from './tools-machine.ts';
import { withProgress } from '../terminal/progress.ts';

export interface OpenedCluster {
  cluster: OwnCluster;
  /** The lab.yaml among the cluster's files, if there is one. */
  own: LabConfig | undefined;
  /** The lab.yaml of the working folder. */
  config: LabConfig;
  tools: Tools;
  /** Set if the tools run in a virtual machine. All requests of `work` then share one boot. */
  inOneMachine?: <T>(work: (tools: Tools) => Promise<T>) => Promise<T>;
}

/**
 * Caches the tools' results in memory. The same request recurs because servers and variants of a cluster
 * share most files.
 */
const answers = new Map<string, Promise<unknown>>();

/**
 * Parses the files of a user's cluster. The tools (drbdadm, Corosync and Pacemaker's) are downloaded only if
 * a file needs them.
 */
export async function openCluster(collected: Collected, context: CliContext): Promise<OpenedCluster> {
  const config = await readConfig(context.cwd);
  const text = collected.sources.find(({ kind }) => kind === 'lab.yaml')?.text;
  const own = text === undefined ? undefined : parseConfig(text);
  const whyVmNeeded = whyToolsNeedVm(process, context.env);
  if (whyVmNeeded !== undefined) {
    const machine = vagrantMachine(context, config, whyVmNeeded);
    const inOneMachine: OpenedCluster['inOneMachine'] = (work) => withMachineTools(context, machine, work);
    const cluster = await inOneMachine(async (tools) => {
      const read = await readCluster(collected, tools);
      // Run the audit's queries now to cache their results, because the machine is already deleted when the
      // audit needs them.
      await askAboutConfigurations(read, tools);
      return read;
    });
    const tools: Tools = (...request) => inOneMachine((ask) => ask(...request));
    return { cluster, own, config, tools, inOneMachine };
  }
  let ready: Promise<Tools> | undefined;
  const tools: Tools = (...request) => {
    const key = JSON.stringify(request);
    const answer =
      answers.get(key) ?? (ready ??= installTools(context, config)).then((ask) => ask(...request));
    answers.set(key, answer);
    answer.catch(() => answers.delete(key));
    return answer;
  };
  return { cluster: await readCluster(collected, tools), own, config, tools };
}

export function askAboutConfigurations({ configurations }: OwnCluster, tools: Tools) {
  return Promise.all(configurations.map((each) => askPacemakerAndCorosync(each, tools)));
}

function installTools(context: CliContext, config: LabConfig): Promise<Tools> {
  const { env, signal } = context;
  return withProgress(context, { colour: true }, async (progress) => {
    await ensureHostPackages({ host: thisHost(env), env, folder: cacheFolder(env), progress, signal });
    return toolsIn(await ensureTools(progress, signal, config.image), signal);
  });
}
