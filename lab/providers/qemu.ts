import { existsSync } from 'node:fs';
import { readFile, readdir, rm } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { InfrastructureError, ignoring } from '../util/errors.ts';
import { connectFabric } from '../machines/fabric/client.ts';
import { stopFabric } from '../machines/fabric/start.ts';
import { deriveKeyPair } from '../machines/derived-key.ts';
import { defaultHardware, hardwareFacts, withWanted } from './qemu/virtual-time/hardware.ts';
import type { PackageSource } from '../machines/platforms/package-source.ts';
import type { Progress } from '../util/progress.ts';
import { providerCapabilities, type Lab, type LabRequest, type Provider } from '../provider.ts';
import { together } from '../util/concurrent.ts';
import { giveIdentity } from './qemu/give-identity.ts';
import { ensureKvmIsNotLost, ensureKvmOpens } from './qemu/keep-kvm.ts';
import { ensureMemory, prepareClones, type Prepared } from './qemu/prepare.ts';
import { canDelayFlushes, restorableFlushMs } from './qemu/virtual-time/flush-delay.ts';
import { openLab, resumeFrom, snapshotDirectory } from './qemu/lab.ts';
import {
  writeMachines,
  readMachines,
  savedStateFormat,
  suitsKvmChoice,
  type WantedMachines,
} from './qemu/kept-machines.ts';
import { hasKernels, machineSpec, type LabPlace, type Machines } from './qemu/place.ts';
import { endRuntime, prepareRuntime } from './qemu/runtime.ts';
import { removeKilledBuilds } from '../util/files/cached-build.ts';
import { continueLoaded, createOverlay, startMachine } from './qemu/machine.ts';
import {
  cacheDirectory,
  isOwnFolder,
  machineSockets,
  nodeFiles,
  runtimeDirectory,
  runtimeRoot,
} from './qemu/paths.ts';
import { endMachine, runningMachinePid } from './qemu/process.ts';
import { qemuVersion } from '../machines/host/qemu-versions.ts';
import { makeFolder } from '../util/files/make-folder.ts';
import { blamingTheHost } from './restore-failure.ts';
import { cpuFacts } from '../machines/host/processor.ts';

export interface QemuOptions extends WantedMachines {
  packages?: PackageSource;
}

/** The provider `qemu`: plain QEMU, no root, no Vagrant. */
export function qemuProvider(options: QemuOptions): Provider {
  const { home, time, virtualTime, packages } = options;
  /** What `prepareReplacement` has made for the next `up` of a lab. */
  const replacements = new Map<string, Prepared>();
  return {
    name: 'qemu',
    capabilities: providerCapabilities.qemu,
    resumesUp: false,
    copyOptions: { time, virtualTime, packages },
    ...(time === 'virtual' && {
      expectedHost: async () => {
        const flushMs = (await canDelayFlushes()) === false ? 0 : defaultHardware.flushMs;
        const hardware = hardwareFacts(withWanted({ ...defaultHardware, flushMs }, virtualTime));
        return { accelerator: 'virtual', host: { qemu: (await qemuVersion()).number, ...hardware } };
      },
    }),
    prepareReplacement: async (request, progress, signal) => {
      await ensureKvmIsNotLost(options, request.name, signal);
      replacements.set(request.name, await prepareClones(options, request, progress, signal));
    },
    up: async (request, progress, signal) => {
      const replacement = replacements.get(request.name);
      replacements.delete(request.name);
      const attached = await attach(options, request);
      if (attached !== undefined) return attached;
      const prepared = replacement ?? (await prepareClones(options, request, progress, signal));
      return await cloneFromBase(home, prepared, request, progress, signal);
    },
    attach: (request, _signal, how) => attach(options, request, how),
    restore: (request, snapshot, progress, signal) =>
      restore(options, request, snapshot, progress, signal).catch(blamingTheHost(request.name)),
    destroy: async (name, { purge }) => {
      const state = join(home, name);
      await endRuntime(runtimeDirectory(state));
      await rm(purge ? state : join(state, 'nodes'), { recursive: true, force: true });
    },
  };
}

/**
 * Stops all of this user's machines and fabrics, including base machines that are still booting, wherever
 * their labs are stored. Removes their runtime folders, and the leftovers of killed builds in the cache.
 * @returns the state folders of the labs that were stopped
 */
export async function endEverything(): Promise<string[]> {
  for (const kind of ['images', 'bases', 'boxes', 'plugins', 'tools'])
    await removeKilledBuilds(join(cacheDirectory(), kind));
  const root = runtimeRoot();
  if (!isOwnFolder(root)) return [];
  const ended = await together(
    (await readdir(root)).map((entry) => async () => {
      const runtime = join(root, entry);
      const state = await readFile(join(runtime, 'state-folder'), 'utf8').catch(() => '');
      await endRuntime(runtime);
      if (!isAbsolute(state) || runtimeDirectory(state) !== runtime) return undefined;
      await rm(join(state, 'nodes'), { recursive: true, force: true });
      return state;
    }),
  );
  await rm(root, { recursive: true, force: true });
  return ended.filter((state) => state !== undefined);
}

async function placeOf(home: string, request: LabRequest, machines: Machines): Promise<LabPlace> {
  const state = join(home, request.name);
  const { accelerator, kernel } = machines;
  const [image = '', imageBuild = ''] = basename(dirname(kernel)).split('-');
  return {
    ...request,
    state,
    runtime: runtimeDirectory(state),
    machines,
    hostFacts: {
      ...cpuFacts(),
      ...(accelerator.gateVersion === undefined ? {} : hardwareFacts(accelerator)),
      qemu: (await qemuVersion()).number,
      image,
      imageBuild,
    },
  };
}

async function attach(
  options: QemuOptions,
  request: LabRequest,
  { evenBroken = false }: { evenBroken?: boolean } = {},
): Promise<Lab | undefined> {
  const machines = await readMachines(options, request, { restores: false });
  if (machines === undefined) return undefined;
  if (!evenBroken && !suitsKvmChoice(machines.accelerator, options.time)) return undefined;
  const runtime = runtimeDirectory(join(options.home, request.name));
  const pids = await Promise.all(request.topology.nodes.map(({ name }) => runningMachinePid(runtime, name)));
  const isRunning = (pid: unknown): boolean => pid !== undefined;
  if (!(evenBroken ? pids.some(isRunning) : pids.every(isRunning))) return undefined;
  const place = await placeOf(options.home, request, machines);
  return (await openLab(place, { watch: false }).catch(ignoring(InfrastructureError))) ?? undefined;
}

async function restore(
  options: QemuOptions,
  request: LabRequest,
  snapshot: string,
  progress: Progress,
  signal: AbortSignal,
): Promise<Lab | undefined> {
  const stored = await readMachines(options, request, { restores: true });
  const directory = snapshotDirectory(join(options.home, request.name), snapshot);
  if (stored === undefined || !existsSync(join(directory, 'complete'))) return undefined;
  if (!hasKernels(stored) || !suitsKvmChoice(stored.accelerator, options.time)) return undefined;
  if (stored.accelerator.name === 'kvm') await ensureKvmOpens(request.name);
  if (stored.stateVersion !== (await savedStateFormat(stored.accelerator))) return undefined;
  const machines = await withPossibleFlushes(stored, options, progress);
  const place = await placeOf(options.home, request, machines);
  return await progress.step('restore the frozen cluster', async () => {
    for (const { name } of request.topology.nodes) await endMachine(machineSockets(place.runtime, name));
    // Restart the fabric (the virtual switch), so that its clock starts at 0 and it has no rules or learned
    // addresses.
    await stopFabric(place.runtime);
    ensureMemory(request);
    await writeMachines(place.state, machines);
    return await startAll(place, signal, async () => {
      for (const [, qmp] of await resumeFrom(place, snapshot)) qmp.close();
    });
  });
}

async function withPossibleFlushes(
  machines: Machines,
  { virtualTime }: QemuOptions,
  progress: Progress,
): Promise<Machines> {
  const { accelerator } = machines;
  if (accelerator.gateVersion === undefined) return machines;
  const flushMs = await restorableFlushMs(accelerator.flushMs, virtualTime?.flushMs, progress);
  return { ...machines, accelerator: { ...accelerator, flushMs } };
}

/**
 * Starts the fabric and the machines, connects to them, and sets their clocks and random seeds. If that
 * fails, everything is stopped again. Also removes the rules that a killed command left in the fabric.
 */
async function startAll(place: LabPlace, signal: AbortSignal, start: () => Promise<void>): Promise<Lab> {
  let lab: Lab | undefined;
  using cleanup = new DisposableStack();
  try {
    await prepareRuntime(place);
    await cleanup.use(await connectFabric(place.runtime)).takePart(); // Join the virtual clock, if there is one.
    await start();
    const opened = await openLab(place, { watch: true });
    lab = opened;
    for (const rule of (await opened.fabric?.rules()) ?? []) await opened.fabric?.removeRule(rule.id);
    const { nodes } = place.topology;
    await together(
      nodes.map((node) => (inner) => opened.reachable(node.name, 120_000, inner)),
      signal,
    );
    return opened;
  } catch (error) {
    lab?.close();
    await endRuntime(place.runtime);
    throw error;
  }
}

async function cloneFromBase(
  home: string,
  { image, otherImages, accelerator, bases }: Prepared,
  request: LabRequest,
  progress: Progress,
  signal: AbortSignal,
): Promise<Lab> {
  const state = join(home, request.name);
  await rm(join(state, 'nodes'), { recursive: true, force: true });
  await rm(join(state, 'snapshots'), { recursive: true, force: true });
  await makeFolder(state, { mode: 0o700 });
  const key = deriveKeyPair(image.privateKey, `lab ${request.name}`);
  const { nodes } = request.topology;
  const hostKeyOf = (node: string) => deriveKeyPair(image.privateKey, `${node} of ${request.name}`);
  const otherBootFiles = [...otherImages].map(
    ([node, { kernel, initrd }]) => [node, { kernel, initrd }] as const,
  );
  const machines: Machines = {
    stateVersion: await savedStateFormat(accelerator),
    kernel: image.kernel,
    initrd: image.initrd,
    ...(otherBootFiles.length > 0 && { otherBootFiles: Object.fromEntries(otherBootFiles) }),
    accelerator,
    privateKey: key.privateKey,
    publicKey: key.publicKey,
    hostKeys: Object.fromEntries(nodes.map(({ name }) => [name, hostKeyOf(name).publicKey])),
  };
  await writeMachines(state, machines);
  const place = await placeOf(home, request, machines);
  return await progress.step('clone the nodes', async () => {
    await endRuntime(place.runtime);
    return await startAll(place, signal, async () => {
      await together(
        nodes.map((node) => async (inner) => {
          const base = bases.get(node.name);
          if (base === undefined) throw new InfrastructureError(`no base machine for ${node.name}`);
          const files = nodeFiles(state, node.name);
          await makeFolder(files.directory);
          await createOverlay(files.disk, base.disk, 'qcow2');
          const qmp = await startMachine(machineSpec(place, node.name), base.memory);
          await continueLoaded(qmp);
          await giveIdentity(place, node, hostKeyOf(node.name).privateKey, inner);
          qmp.close();
        }),
        signal,
      );
    });
  });
}
