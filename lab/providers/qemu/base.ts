import { existsSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { InfrastructureError, messageOf } from '../../util/errors.ts';
import { cachedBuild } from '../../util/files/cached-build.ts';
import { connectFabric } from '../../machines/fabric/client.ts';
import { shortLivedFabricSettings } from '../../machines/fabric/config.ts';
import { startFabric, stopFabric } from '../../machines/fabric/start.ts';
import { processorId } from '../../machines/host/processor.ts';
import { commandMachine } from '../../machines/commands/client.ts';
import type { Progress } from '../../util/progress.ts';
import { gateOf, guestBootDate, timeKindOf } from './arguments.ts';
import type { Accelerator, Hardware, MachineSpec } from './arguments.ts';
import type { Image } from './image.ts';
import { createOverlay, quitMachine, saveState, startMachine } from './machine.ts';
import { cacheDirectory, fabricSockets, machineSockets, makePrivateFolder, runtimeRoot } from './paths.ts';
import { endMachine } from './process.ts';
import { qemuVersion, savedStateVersion } from '../../machines/host/qemu-versions.ts';
import { untilTakesCommands } from '../../machines/wake.ts';
import { lastConsoleLines } from '../../machines/console-file.ts';
import { shortHash } from '../../util/ids/short-hash.ts';

/**
 * The files of a base machine, which was booted once and then saved. Every node is a clone of such a machine.
 */
export interface Base {
  disk: string;
  memory: string;
}

export async function ensureBase(
  image: Image,
  hardware: Hardware,
  accelerator: Accelerator,
  progress: Progress,
  signal: AbortSignal,
): Promise<Base> {
  const { build: qemuId } = await qemuVersion();
  // The id of a base machine is a hash of all that its saved state depends on. In virtual time, that includes
  // the date of its boot. `flushMs` is always hashed as 0, so that clusters with different disk speeds share
  // one base machine.
  const time = timeKindOf(accelerator) === 'real' ? {} : { firstDate: guestBootDate, flushMs: 0 };
  // With KVM, the saved state depends on the host's CPU.
  const host = accelerator.name === 'kvm' ? [processorId()] : [];
  const definition = [savedStateVersion, image.id, hardware, { ...accelerator, ...time }, qemuId, ...host];
  const id = shortHash(JSON.stringify(definition), 16);
  const booting = accelerator.gateVersion === undefined ? accelerator : { ...accelerator, flushMs: 0 };
  const bases = join(cacheDirectory(), 'bases');
  await makePrivateFolder(bases);
  const base = { disk: join(bases, id, 'disk.qcow2'), memory: join(bases, id, 'memory') };
  return await cachedBuild(
    {
      folder: bases,
      id,
      target: id,
      activity: 'booting',
      what: 'a base machine',
      title: 'boot the base machine',
      waitMs: 10 * 60_000,
      find: () => Promise.resolve(existsSync(base.memory) ? base : undefined),
      build: ({ out }) => bootAndFreeze(image, hardware, booting, out, signal),
    },
    progress,
    signal,
  );
}

async function bootAndFreeze(
  image: Image,
  hardware: Hardware,
  accelerator: Accelerator,
  folder: string,
  signal: AbortSignal,
): Promise<void> {
  await makePrivateFolder(runtimeRoot());
  await using cleanup = new AsyncDisposableStack();
  const runtime = cleanup.use(await mkdtempDisposable(join(runtimeRoot(), 'base-'))).path;
  cleanup.defer(() => endMachine(machineSockets(runtime, 'base')));
  const disk = join(folder, 'disk.qcow2');
  await createOverlay(disk, image.disk, 'raw');
  const spec: MachineSpec = {
    name: 'base',
    hardware,
    accelerator,
    files: {
      kernel: image.kernel,
      initrd: image.initrd,
      disk,
      console: join(folder, 'console.log'),
      saved: join(folder, 'memory'),
      ...machineSockets(runtime, 'base'),
    },
    nicMacs: Array.from({ length: hardware.nics }, (_, index) => `52:54:00:00:01:0${index}`),
    nicSockets: [],
    commandSocket: fabricSockets(runtime, 'base').commands.guest,
    ...(timeKindOf(accelerator) === 'virtual' ? { gateSocket: fabricSockets(runtime, 'base').gate } : {}),
  };
  await startBaseFabric(runtime, spec);
  cleanup.defer(() => stopFabric(runtime));
  await cleanup.use(await connectFabric(runtime)).takePart(); // Join the virtual clock, if there is one.
  const qmp = await startMachine(spec);
  cleanup.defer(() => quitMachine(qmp, spec.files));
  await finishBoot(runtime, spec, signal);
  await qmp.command('stop');
  await saveState(qmp, 'base');
}

/** Starts a fabric for the base machine alone. */
async function startBaseFabric(runtime: string, spec: MachineSpec): Promise<void> {
  // Without a folder, because the fabric takes bare file names.
  const sockets = fabricSockets('', 'base').commands;
  await startFabric({
    directory: runtime,
    networks: ['unused'], // A fabric needs at least one network, but the base machine is on none.
    ports: [],
    commands: [{ node: 'base', ...sockets }],
    ...(spec.gateSocket === undefined ? {} : { gates: [gateOf(spec, 'base')] }),
    controlSocket: 'fabric.sock',
    ...shortLivedFabricSettings,
  });
}

/**
 * Waits until the boot is complete, and loads the programs that provisioning uses into the page cache, which
 * the clones inherit.
 */
async function finishBoot(runtime: string, spec: MachineSpec, signal: AbortSignal): Promise<void> {
  using machine = commandMachine('base', fabricSockets(runtime, 'base').commands.clients);
  try {
    await untilTakesCommands(machine, 'the base machine', { timeoutMs: 240_000, everyMs: 500, signal });
    await machine.exec('systemctl is-system-running --wait', {
      timeoutMs: 120_000,
      allowFailure: true,
      signal,
    });
    await machine.exec(
      'systemctl --failed --no-legend --plain; for p in perl drbdadm drbdsetup mke2fs mount.nfs exportfs rpcbind; do command -v $p | xargs -r cat; done >/dev/null; perl -MTime::HiRes -MIO::Handle -e 1; sync',
      { allowFailure: true, signal },
    );
  } catch (error) {
    const consoleTail = await lastConsoleLines(spec.files.console, 15);
    throw new InfrastructureError(
      `the base machine did not boot: ${messageOf(error)}\nlast lines of ${basename(spec.files.console)}:\n${consoleTail}`,
      undefined,
      error,
    );
  }
}
