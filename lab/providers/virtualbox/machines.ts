import { setTimeout as sleep } from 'node:timers/promises';
import { LabError, InfrastructureError, messageOf } from '../../util/errors.ts';
import { waitFor } from '../../util/time/wait.ts';
import { parseMachineInfo, settledState, type MachineInfo, type SettledState } from './machine-info.ts';
import { VBoxManageRefusal } from './refusal.ts';
import type { VirtualBoxTools } from './tools.ts';

/**
 * How long to wait for a transitional state (starting, saving, restoring) to end. Loading a lot of memory is
 * slow.
 */
const settleTimeoutMs = 120_000;
const startTimeoutMs = 180_000;
/** A lock held by an exiting process or by another command is usually released within a second. */
const unlockTimeoutMs = 15_000;
const checkEveryMs = 50;

/** Undefined for a machine that VirtualBox does not know. */
export async function infoOf(tools: VirtualBoxTools, id: string): Promise<MachineInfo | undefined> {
  try {
    return await requireInfo(tools, id);
  } catch (error) {
    if (error instanceof VBoxManageRefusal && error.what === 'no such machine') return undefined;
    throw error;
  }
}

/** @throws VBoxManageRefusal (`no such machine`) */
export async function requireInfo(tools: VirtualBoxTools, id: string): Promise<MachineInfo> {
  return parseMachineInfo(
    await retryWhileRefused('busy', () => tools.manage(['showvminfo', id, '--machinereadable'])),
  );
}

/**
 * Repeats a command for up to `unlockTimeoutMs` while VirtualBox is busy; with 'locked', also while another
 * process holds the machine's session lock. Polling first would not be enough, because VirtualBox reports the
 * lock as free slightly too early.
 */
export async function retryWhileRefused<T>(
  temporaryReason: 'busy' | 'locked',
  command: () => Promise<T>,
): Promise<T> {
  let deadline: number | undefined;
  for (;;) {
    try {
      return await command();
    } catch (error) {
      if (!(error instanceof VBoxManageRefusal) || (error.what !== 'busy' && error.what !== temporaryReason))
        throw error;
      deadline ??= performance.now() + unlockTimeoutMs;
      if (performance.now() > deadline) throw error;
      await sleep(checkEveryMs);
    }
  }
}

/**
 * Returns the state of a machine, after waiting for any transitional state to end.
 * @throws InfrastructureError for a machine that hangs in VirtualBox's guru meditation
 */
export async function stateOf(tools: VirtualBoxTools, id: string): Promise<SettledState | 'missing'> {
  const seen = await waitForInfo(tools, id, 'in a stable state', isSettled);
  if (seen === undefined) return 'missing';
  const state = settledState(seen.state);
  if (state === undefined)
    throw new InfrastructureError(
      `VirtualBox stopped ${seen.name} with an error (${seen.state})`,
      `run VBoxManage showvminfo ${id} --log 0 to see why, then VBoxManage controlvm ${id} poweroff`,
    );
  return state;
}

function isSettled(info: MachineInfo | undefined): boolean {
  return info === undefined || info.state === 'gurumeditation' || settledState(info.state) !== undefined;
}

/**
 * Cuts the power and waits until no process uses the machine; discards saved memory. Does nothing if it is
 * off or missing.
 */
export async function powerOff(tools: VirtualBoxTools, id: string): Promise<void> {
  const info = await waitForInfo(tools, id, 'ready to power off', isSettled);
  if (info === undefined) return;
  const state = settledState(info.state);
  if (state === 'saved') await retryWhileRefused('locked', () => tools.manage(['discardstate', id]));
  else if (state !== 'off')
    await changeState(tools, id, 'off', () => tools.manage(['controlvm', id, 'poweroff']));
  const isOffOrMissing = (seen: MachineInfo | undefined): boolean =>
    seen === undefined || (settledState(seen.state) === 'off' && !seen.locked);
  await waitForInfo(tools, id, 'powered off', isOffOrMissing);
}

/**
 * Starts a machine that is off, continues a saved machine from its saved state, or resumes a paused machine.
 */
export async function powerOn(tools: VirtualBoxTools, id: string): Promise<void> {
  const state = await stateOf(tools, id);
  if (state === 'paused') return resume(tools, id);
  const start = (): Promise<string> => tools.manage(['startvm', id, '--type', 'headless'], startTimeoutMs);
  if (state !== 'running') await changeState(tools, id, 'running', () => retryWhileRefused('locked', start));
  const { serial } = (await waitForState(tools, id, 'running')) ?? {};
  if (state !== 'running' && serial?.end === 'server') await reconnectSerialClient(tools, serial.path);
}

/**
 * VirtualBox connects the client end of a serial cable only once, so the line would stay dead after a power
 * cut of the server end.
 */
async function reconnectSerialClient(tools: VirtualBoxTools, path: string): Promise<void> {
  for (const [, id = ''] of (await tools.manage(['list', 'runningvms'])).matchAll(/\{([\w-]+)\}\r?$/gm)) {
    const { serial } = (await infoOf(tools, id)) ?? {};
    if (serial?.end !== 'client' || serial.path !== path) continue;
    const command = ['controlvm', id, `changeuartmode${serial.uart}`, 'client', path];
    await retryWhileRefused('locked', () => tools.manage(command));
  }
}

export async function pause(tools: VirtualBoxTools, id: string): Promise<void> {
  if ((await stateOf(tools, id)) === 'paused') return;
  await changeState(tools, id, 'paused', () => tools.manage(['controlvm', id, 'pause']));
  await waitForState(tools, id, 'paused');
}

export async function resume(tools: VirtualBoxTools, id: string): Promise<void> {
  if ((await stateOf(tools, id)) === 'running') return;
  await changeState(tools, id, 'running', () => tools.manage(['controlvm', id, 'resume']));
  await waitForState(tools, id, 'running');
}

/** Waits until the machine is in this state. @throws TimeoutError with the last state seen */
export async function waitForState(
  tools: VirtualBoxTools,
  id: string,
  wanted: SettledState,
  signal?: AbortSignal,
): Promise<MachineInfo | undefined> {
  return await waitForInfo(tools, id, wanted, (info) => settledState(info?.state ?? '') === wanted, signal);
}

/**
 * Polls a machine until `isDone`.
 * @throws TimeoutError with the last state seen; a VBoxManage error ends the wait at once
 */
async function waitForInfo(
  tools: VirtualBoxTools,
  id: string,
  awaited: string,
  isDone: (info: MachineInfo | undefined) => boolean,
  signal?: AbortSignal,
): Promise<MachineInfo | undefined> {
  const seen = await waitFor<MachineInfo | undefined | LabError>(
    `${id} to be ${awaited}`,
    async () => {
      try {
        const info = await infoOf(tools, id);
        if (isDone(info)) return { done: true, value: info };
        const state = info === undefined ? 'missing' : `${info.state}${info.locked ? ', locked' : ''}`;
        return { done: false, state };
      } catch (error) {
        if (error instanceof LabError) return { done: true, value: error };
        throw error;
      }
    },
    { timeoutMs: settleTimeoutMs, everyMs: checkEveryMs, signal },
  );
  if (seen instanceof LabError) throw seen;
  return seen;
}

/**
 * Runs a command. VirtualBox refuses it if the machine has already reached the wanted state, and that refusal
 * is ignored.
 */
async function changeState(
  tools: VirtualBoxTools,
  id: string,
  wanted: SettledState,
  command: () => Promise<unknown>,
): Promise<void> {
  try {
    await command();
  } catch (error) {
    if (!(error instanceof VBoxManageRefusal) || error.what !== 'wrong state') throw error;
    const state = await stateOf(tools, id).catch((second: unknown) => {
      throw new InfrastructureError(`${error.message}; then: ${messageOf(second)}`, error.hint, error);
    });
    if (state !== wanted) throw error;
  }
}
