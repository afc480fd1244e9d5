import { readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { combinedHostError } from '../../machines/host/candidates.ts';
import { cacheFolder } from '../../machines/host/folders.ts';
import type { Machine } from '../../machines/machine.ts';
import type { Topology } from '../../machines/topology.ts';
import { inNamespaces, toolsThrough, type Tools } from '../../own-cluster/tools/sandbox.ts';
import { twinSystem } from '../../machines/platforms/twin-system.ts';
import { withScratchMachine } from '../../providers/vagrant/scratch-machine.ts';
import { removeProject } from '../../providers/vagrant/unmake.ts';
import { holdLock } from '../../util/files/file-lock.ts';
import { readIfExists, replaceFile } from '../../util/files/files.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import type { Progress } from '../../util/progress.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { CliContext } from '../program.ts';
import { vagrantCandidates } from '../labs/candidates.ts';
import { providerSettings, type LabConfig } from '../labs/config.ts';
import { openProvider } from '../registry/providers.ts';
import { withProgress } from '../terminal/progress.ts';
import { shortHash } from '../../util/ids/short-hash.ts';

const name = 'lab-audit';
const cacheLifetimeMs = 30 * 86_400_000;

const topology: Topology = {
  domain: 'lab.example',
  networks: [{ name: 'unused', purpose: 'nothing', cidr: '192.168.33.0/24' }],
  nodes: [
    { name: 'tools', role: 'helper', memoryMib: 768, cpus: 1, nics: [{ name: 'eth1', network: 'unused' }] },
  ],
  serviceAddresses: [],
};

/**
 * In the virtual machine, the sandbox uses the machine's own root file system, bind-mounted at /mnt.
 * hacluster gets uid 0, as in the sandbox on a host, because crmsh changes the owner of its log to hacluster.
 */
const machineSetup = String.raw`mount --bind / /mnt &&
  sed -i -E 's/^hacluster:x:[0-9]+:[0-9]+/hacluster:x:0:0/; s/^haclient:x:[0-9]+/haclient:x:0/' /etc/passwd /etc/group`;

/**
 * Returns the reason why the audit's tools must run in a virtual machine; undefined if they can run on this
 * host.
 */
export function whyToolsNeedVm(
  { platform, arch }: Pick<NodeJS.Process, 'platform' | 'arch'>,
  env: CliContext['env'],
): string | undefined {
  if (platform !== 'linux' || arch !== 'x64') return 'they need Linux on x86-64';
  return env['LAB_AUDIT_MACHINE'] === 'on' ? 'LAB_AUDIT_MACHINE is on' : undefined;
}

/** Starts a virtual machine, passes it to `work`, and removes it afterwards. */
export type WithMachine = (work: (machine: Machine) => Promise<void>) => Promise<void>;

/**
 * Calls `work` with tools whose results are cached. The first cache miss starts a virtual machine, which runs
 * until `work` is done. The cache is needed because most commands read a twin's files again, and should not
 * have to wait for a boot.
 */
export async function withMachineTools<T>(
  { env, signal }: Pick<CliContext, 'env' | 'signal'>,
  withMachine: WithMachine,
  work: (tools: Tools) => Promise<T>,
): Promise<T> {
  const folder = join(cacheFolder(env), 'audit', 'answers');
  const finished = Promise.withResolvers<undefined>();
  let machineLifetime: Promise<void> | undefined;
  let machine: Promise<Machine> | undefined;
  /**
   * Runs one request at a time, so that a duplicate hits the cache, and time spent queueing cannot cause a
   * timeout.
   */
  let queue = Promise.resolve('');
  const start = (): Promise<Machine> =>
    new Promise((resolve, reject) => {
      machineLifetime = withMachine(async (started) => {
        await started.exec(machineSetup, { signal });
        resolve(started);
        await finished.promise;
      });
      machineLifetime.catch(reject);
    });
  const tools = toolsThrough(async (command, input) => {
    const key = JSON.stringify([twinSystem.image.suite, command, input]);
    const file = join(folder, `${shortHash(key, 64)}.json`);
    const line = ['unshare', ...inNamespaces('/mnt', command)].map(shellQuote).join(' ');
    return await (queue = queue.then(async () => {
      const cached = await readIfExists(file);
      if (cached !== undefined) return cached;
      machine ??= start();
      const { stdout } = await (await machine).exec(line, { input, signal, timeoutMs: 600_000 });
      // Do not cache a timeout, which may just mean that the host was busy. The text comes from the tools'
      // Python wrappers.
      if (stdout.includes(' timed out after ')) return stdout;
      // Keep other users out of the cache, because the results quote the cluster's configuration files.
      await makeFolder(folder, { mode: 0o700 });
      await replaceFile(file, stdout, { mode: 0o600 });
      return stdout;
    }));
  });
  await using cleanup = new AsyncDisposableStack();
  cleanup.defer(async () => {
    await queue.catch(() => undefined);
    finished.resolve(undefined);
    await machineLifetime;
  });
  await deleteOldAnswers(folder);
  return await work(tools);
}

/** Deletes old cache entries, because updated Debian packages may give different results. */
async function deleteOldAnswers(folder: string): Promise<void> {
  for (const entry of await readdir(folder).catch(() => [])) {
    const { mtimeMs = 0 } = await stat(join(folder, entry)).catch(() => ({ mtimeMs: undefined }));
    if (Date.now() - mtimeMs > cacheLifetimeMs) await rm(join(folder, entry), { force: true });
  }
}

/**
 * Returns a function that starts a temporary Vagrant machine. It runs the same system image as twins, which
 * has all the tools.
 */
export function vagrantMachine(context: CliContext, config: LabConfig, why: string): WithMachine {
  const { env, signal } = context;
  const home = join(cacheFolder(env), 'audit');
  const folder = join(home, name);
  const run = async (work: Parameters<WithMachine>[0], progress: Progress): Promise<void> => {
    progress.note(
      `drbdadm, Corosync, keepalived and the tools of Pacemaker run in a small virtual machine, because ${why}`,
    );
    const provider = await openProvider(await vagrantProviderName(env, config), {
      home,
      ...providerSettings(config),
    });
    await makeFolder(home, { mode: 0o700 });
    await using _lock = await holdLock(`${folder}.lock`, 'an audit', { waitMs: 3_600_000, signal });
    await removeProject(folder);
    await withScratchMachine(folder, async () => {
      const lab = await progress.step('start a virtual machine for the audit', (inner) =>
        provider.up({ name, topology, platform: twinSystem }, inner, signal),
      );
      await progress
        .step('parse the configuration files', () => work(lab.machine('tools')))
        .finally(() => {
          lab.close();
        });
    });
  };
  return (work) => withProgress(context, { colour: true }, (progress) => run(work, progress));
}

/** @throws HostError with what Vagrant or the hypervisor lacks */
async function vagrantProviderName(env: CliContext['env'], config: LabConfig): Promise<string> {
  const asked = process.platform === 'linux' ? (env['LAB_PROVIDER'] ?? config.provider) : 'virtualbox';
  const all = await vagrantCandidates(env, asked);
  const found = all.find((each) => each.name === asked) ?? all.find(({ usable }) => usable) ?? all[0];
  if (found?.usable === true) return found.name;
  throw combinedHostError(
    found === undefined ? [] : [found, ...(found.further ?? [])],
    'cannot start a virtual machine for the audit: ',
  );
}
