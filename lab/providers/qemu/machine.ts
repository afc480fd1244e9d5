import { readFile, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { InfrastructureError } from '../../util/errors.ts';
import { runProgram } from '../../util/programs/run-program.ts';
import { hostClock } from '../../util/time/lab-clock.ts';
import { waitFor } from '../../util/time/wait.ts';
import { qemuArguments, type MachineSpec } from './arguments.ts';
import { errorLogOf, withLastErrors } from './error-log.ts';
import { endMachine, startQemu } from './process.ts';
import { connectQmp, runState, type Qmp } from '../../machines/qmp.ts';
import { hintForHostProblem } from '../../machines/host/problems.ts';
import { forwardedPort, savedState } from '../../machines/host/qemu-versions.ts';
import { gateEnvironment, pluginFolder } from './virtual-time/plugin.ts';
import type { MachineSockets } from './paths.ts';

/**
 * Starts QEMU and connects to its monitor. With `incoming`, loads that saved state instead of booting, and
 * leaves the machine paused.
 */
export async function startMachine(spec: MachineSpec, incoming?: string): Promise<Qmp> {
  const { files, name } = spec;
  await endMachine(files);
  const args = qemuArguments({ ...spec, loadsState: incoming !== undefined });
  const { gateVersion } = spec.accelerator;
  // In virtual time, QEMU loads the clock plugin, called the gate, from its working directory.
  const workingDirectory = gateVersion === undefined ? dirname(files.disk) : await pluginFolder();
  await rm(errorLogOf(files), { force: true });
  try {
    await startQemu(args, workingDirectory, name, {
      ...savedState.environment({ incoming, outgoing: files.saved }),
      ...gateEnvironment(gateVersion),
    });
    return await connectToStarted(spec, incoming !== undefined);
  } catch (error) {
    if (!(error instanceof InfrastructureError)) throw error;
    const message = withLastErrors(error.message, files);
    throw new InfrastructureError(message, hintForHostProblem(message) ?? error.hint, error);
  }
}

async function connectToStarted({ files, name }: MachineSpec, loadsState: boolean): Promise<Qmp> {
  const qmp = await connectQmp(files.qmp, name);
  try {
    const usernet = String(await qmp.command('human-monitor-command', { 'command-line': 'info usernet' }));
    const port = forwardedPort(usernet);
    if (port === undefined)
      throw new InfrastructureError(`${name}: QEMU forwards no port to its SSH server: ${usernet}`);
    await writeFile(portFile(files.qmp), String(port));
    if (loadsState) await untilLoaded(qmp, name);
    return qmp;
  } catch (error) {
    qmp.close();
    throw error;
  }
}

async function untilLoaded(qmp: Qmp, name: string): Promise<void> {
  let died = false;
  void qmp.ended.then(() => {
    died = true;
  });
  const alive = await waitFor(
    `${name} to load its saved state`,
    async () => {
      if (died) return { done: true, value: false };
      const status = await runState(qmp);
      return status === 'inmigrate' ? { done: false, state: status } : { done: true, value: true };
    },
    { timeoutMs: 60_000, everyMs: 25, clock: hostClock },
  );
  if (!alive) throw new InfrastructureError(`${name}: QEMU ended while loading the saved state`);
}

/**
 * Resumes a machine after its state was loaded. The time limit is long, because QEMU first reopens its disks,
 * which blocks while the host writes a snapshot to disk.
 */
export async function continueLoaded(qmp: Qmp): Promise<void> {
  await qmp.command('cont', {}, 120_000);
}

const Migration = z.looseObject({ status: z.string().optional(), 'error-desc': z.string().optional() });

/**
 * Writes memory and device state of a stopped machine to its `saved` file. The machine cannot resume
 * afterwards.
 */
export async function saveState(qmp: Qmp, name: string): Promise<void> {
  await qmp.command('migrate-set-parameters', { 'max-bandwidth': 1e12 });
  await qmp.command('migrate', { uri: savedState.saveTo });
  const end = await waitFor(
    `${name} to be saved`,
    async () => {
      const migration = Migration.parse(await qmp.command('query-migrate'));
      const { status } = migration;
      return status === 'completed' || status === 'failed' || status === 'cancelled'
        ? { done: true, value: migration }
        : { done: false, state: status ?? 'not begun' };
    },
    { timeoutMs: 120_000, everyMs: 25, clock: hostClock },
  );
  if (end.status !== 'completed')
    throw new InfrastructureError(`${name}: cannot save its state: ${end['error-desc'] ?? end.status ?? ''}`);
}

/** Shuts QEMU down cleanly, so that it writes out cached disk data. Kills it if that takes over 5 s. */
export async function quitMachine(qmp: Qmp, files: MachineSockets): Promise<void> {
  await qmp.command('quit').catch(() => undefined);
  await Promise.race([qmp.ended, sleep(5000, undefined, { ref: false })]);
  qmp.close();
  await endMachine(files);
  await rm(portFile(files.qmp), { force: true });
}

function portFile(qmpSocket: string): string {
  return qmpSocket.replace(/\.qmp$/, '.port');
}

/**
 * Returns the port on 127.0.0.1 that is forwarded to the machine's sshd, as recorded when the machine last
 * started.
 */
export async function sshPort(qmpSocket: string, name: string): Promise<number> {
  const port = Number(await readFile(portFile(qmpSocket), 'utf8').catch(() => ''));
  if (!Number.isInteger(port) || port <= 0) throw new InfrastructureError(`${name} is not running`);
  return port;
}

/** Creates an empty copy-on-write disk on top of `backing`, replacing `file` if it exists. */
export async function createOverlay(file: string, backing: string, format: 'raw' | 'qcow2'): Promise<void> {
  await rm(file, { force: true });
  const args = ['create', '-q', '-f', 'qcow2', '-F', format, '-b', backing, file];
  const end = await runProgram('qemu-img', args, { timeoutMs: 30_000 });
  if (!end.succeeded)
    throw new InfrastructureError(`cannot create ${file}: qemu-img ${end.how}: ${end.stderr}`);
}
