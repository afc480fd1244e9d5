import { z } from 'zod';
import { hostClock, labClock } from '../../util/lab-clock.ts';
import { InfrastructureError } from '../../util/errors.ts';
import type { PressPower } from './fence-channel.ts';
import type { PowerState } from './fencing.ts';
import { connectQmp, type Qmp } from '../qmp.ts';
import { pause } from '../../util/wait.ts';

/** Time limit for a killed process to end. */
const dyingMs = 5000;

const Status = z.looseObject({ status: z.string() });

/**
 * The process of a machine outlives its power here, so that nobody takes it for one that crashed: off is a machine that was
 * stopped and reset and stands at its reset vector. What was in memory is gone, the disk stays. A machine that has no process is
 * off, and stays so: only `lab` starts one.
 * @throws InfrastructureError or TimeoutError when it was not done, or is not known to be done
 */
export async function pressPower(
  monitor: string,
  ...[node, action]: Parameters<PressPower>
): ReturnType<PressPower> {
  const qmp = await monitorOf(monitor, node);
  if (qmp === undefined) {
    if (action === 'on') throw new InfrastructureError(`${node} has no machine that could be switched on`);
    return { state: 'off', atMs: labClock.nowMs() };
  }
  try {
    switch (action) {
      case 'status':
        break;
      case 'off':
        await qmp.command('stop');
        await reset(qmp);
        break;
      case 'on':
        await letRun(qmp);
        break;
      case 'reboot':
        await qmp.command('stop');
        await reset(qmp);
        await letRun(qmp);
    }
    const state = await powerOf(qmp);
    const atMs = labClock.nowMs();
    if (action !== 'status' && state !== (action === 'off' ? 'off' : 'on'))
      throw new InfrastructureError(`${node} is ${state} after ${action}`);
    return { state, atMs };
  } finally {
    qmp.close();
  }
}

async function reset(qmp: Qmp): Promise<void> {
  await Promise.all([qmp.event('RESET'), qmp.command('system_reset')]);
}

async function letRun(qmp: Qmp): Promise<void> {
  const status = await statusOf(qmp);
  if (status === 'shutdown') await reset(qmp);
  if (status !== 'running') await qmp.command('cont');
}

/** `prelaunch` is what a machine is called that was reset while it stood still (qapi/run-state.json); a frozen one has power. */
async function powerOf(qmp: Qmp): Promise<PowerState> {
  return ['prelaunch', 'shutdown'].includes(await statusOf(qmp)) ? 'off' : 'on';
}

async function statusOf(qmp: Qmp): Promise<string> {
  return Status.parse(await qmp.command('query-status')).status;
}

/**
 * Undefined when no process listens there: the socket of a living QEMU accepts, or is slow to. One that is just dying closes
 * connections before it greets, so that is not the last word.
 */
async function monitorOf(monitor: string, node: string): Promise<Qmp | undefined> {
  const deadline = hostClock.nowMs() + dyingMs;
  for (;;) {
    try {
      return await connectQmp(monitor, node);
    } catch (error) {
      if (!(error instanceof InfrastructureError)) throw error;
      const code = codeOf(error.cause);
      if (code === 'ENOENT' || code === 'ECONNREFUSED') return undefined;
      const mayBeDying = code === undefined || code === 'ECONNRESET';
      if (!mayBeDying || hostClock.nowMs() > deadline) throw error;
      await pause(50, undefined, hostClock);
    }
  }
}

function codeOf(cause: unknown): unknown {
  return cause instanceof Error && 'code' in cause ? cause.code : undefined;
}
