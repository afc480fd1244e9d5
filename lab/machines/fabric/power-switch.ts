import { hostClock, labClock } from '../../util/time/lab-clock.ts';
import { InfrastructureError } from '../../util/errors.ts';
import type { SwitchPower } from './fence-channel.ts';
import { connectQmp, runState, type Qmp } from '../qmp.ts';
import { pause } from '../../util/time/wait.ts';

/** How long to retry the monitor of a QEMU process that may be exiting. */
const exitTimeoutMs = 5000;

/**
 * Switches a machine off or on. Its QEMU process keeps running, so that fencing is not mistaken for a crash:
 * "off" means that the machine is stopped and reset. It loses its memory and keeps its disk. A machine
 * without a process is off and stays off, because only `lab` starts processes.
 * @throws InfrastructureError or TimeoutError if the action failed, or its result is unknown
 */
export async function pressPower(
  monitor: string,
  ...[node, action]: Parameters<SwitchPower>
): ReturnType<SwitchPower> {
  using qmp = await monitorOf(monitor, node);
  if (qmp === undefined) {
    if (action === 'on') throw new InfrastructureError(`${node} has no machine that could be switched on`);
    return { state: 'off', atMs: labClock.nowMs() };
  }
  if (action === 'off' || action === 'reboot') {
    await qmp.command('stop');
    await reset(qmp);
  }
  if (action === 'on' || action === 'reboot') await powerOn(qmp);
  // `prelaunch` is the state of a machine that was reset while stopped (qapi/run-state.json). A paused
  // machine still has power.
  const state = ['prelaunch', 'shutdown'].includes(await runState(qmp)) ? 'off' : 'on';
  const atMs = labClock.nowMs();
  if (action !== 'status' && state !== (action === 'off' ? 'off' : 'on'))
    throw new InfrastructureError(`${node} is ${state} after ${action}`);
  return { state, atMs };
}

async function reset(qmp: Qmp): Promise<void> {
  await Promise.all([qmp.event('RESET'), qmp.command('system_reset')]);
}

async function powerOn(qmp: Qmp): Promise<void> {
  const status = await runState(qmp);
  if (status === 'shutdown') await reset(qmp);
  if (status !== 'running') await qmp.command('cont');
}

/**
 * Connects to the monitor; returns undefined if no process listens there. A QEMU that is exiting closes
 * connections before its greeting, so that case is retried.
 */
async function monitorOf(monitor: string, node: string): Promise<Qmp | undefined> {
  const deadline = hostClock.nowMs() + exitTimeoutMs;
  for (;;) {
    try {
      return await connectQmp(monitor, node);
    } catch (error) {
      if (!(error instanceof InfrastructureError)) throw error;
      const code = error.cause instanceof Error && 'code' in error.cause ? error.cause.code : undefined;
      if (code === 'ENOENT' || code === 'ECONNREFUSED') return undefined;
      const mayBeDying = code === undefined || code === 'ECONNRESET';
      if (!mayBeDying || hostClock.nowMs() > deadline) throw error;
      await pause(50, undefined, hostClock);
    }
  }
}
