import { kvmDevice } from '../../machines/host/capacity.ts';
import { kvmChoice, kvmProblem } from '../../machines/host/kvm.ts';
import type { LabRequest, LabTime } from '../../provider.ts';
import { HostError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { knownAccelerator, detectAccelerator, mayUseKvm } from './accelerator.ts';
import { acceleratorName, type Accelerator } from './arguments.ts';
import { readMachines, suitsKvmChoice, type WantedMachines } from './kept-machines.ts';
import { withoutFlushDelay } from './virtual-time/flush-delay.ts';
import { defaultHardware, withWanted } from './virtual-time/hardware.ts';
import { ensureCompiler, lacksCompiler } from './virtual-time/plugin.ts';
import { testClockPlugin, type WorkingPlugin } from './virtual-time/prove.ts';
import { qemuVersion } from '../../machines/host/qemu-versions.ts';

/**
 * Chooses how new machines run. By default, they use KVM in real time; without KVM, they are emulated, in
 * virtual time if possible.
 * @param time real or virtual, if the user chose one
 * @throws HostError if virtual time, a delay of flushes or KVM was asked for and is not possible
 */
export async function chooseAccelerator(
  { time, virtualTime }: Pick<WantedMachines, 'time' | 'virtualTime'>,
  kernel: string,
  progress: Progress,
  signal: AbortSignal = new AbortController().signal,
): Promise<Accelerator> {
  const virtualTimeAccelerator = ({ version, delaysFlushes }: WorkingPlugin): Accelerator => {
    const hardware = withWanted(defaultHardware, virtualTime);
    const flushMs = delaysFlushes ? hardware.flushMs : withoutFlushDelay(virtualTime?.flushMs, progress);
    return { name: 'tcg', threads: 'single', gateVersion: version, ...hardware, flushMs };
  };
  if (time === 'virtual') {
    const plugin = await prepareClockPlugin(progress, signal);
    if ('version' in plugin) return virtualTimeAccelerator(plugin);
    throw new HostError(`virtual time is not possible here: ${plugin.why}`, 'use --time real');
  }
  const { why, ...detected } = await detectAccelerator(kernel, { signal });
  if (kvmChoice() === 'on' && detected.name !== 'kvm') throw await noKvmError(why);
  progress.note(why);
  if (time === 'real' || detected.name === 'kvm') return detected;
  const plugin = await prepareClockPlugin(progress, signal);
  if ('version' in plugin) return virtualTimeAccelerator(plugin);
  progress.note(`the machines run in real time, because virtual time is not possible here: ${plugin.why}`);
  return detected;
}

async function noKvmError(why: string): Promise<HostError> {
  const device = await kvmDevice();
  const problem = device === 'usable' ? { why, hint: 'run lab doctor' } : kvmProblem(device);
  return new HostError(`LAB_KVM is on, but KVM does not work: ${problem.why}`, problem.hint);
}

async function prepareClockPlugin(
  progress: Progress,
  signal: AbortSignal,
): ReturnType<typeof testClockPlugin> {
  try {
    await ensureCompiler(progress, signal);
  } catch (error) {
    if (!(error instanceof HostError)) throw error;
    return { why: `its plugin needs a C compiler (${error.hint ?? error.message})` };
  }
  return await testClockPlugin();
}

/**
 * Predicts whether new machines will run in real or virtual time by default, without booting a kernel.
 * Returns undefined if QEMU or a needed compiler is not installed yet, or if KVM has not been tested yet.
 */
export async function expectedTime(): Promise<LabTime | undefined> {
  const qemu = await qemuVersion().catch(() => undefined);
  if (qemu === undefined) return undefined;
  if (kvmChoice() === 'on') return 'real';
  const accelerator = (await mayUseKvm()) ? await knownAccelerator() : 'tcg';
  if (accelerator === undefined || (accelerator === 'tcg' && (await lacksCompiler()))) return undefined;
  return accelerator === 'tcg' && 'version' in (await testClockPlugin()) ? 'virtual' : 'real';
}

/** Predicts which accelerator the cluster's next run will use, without starting it. */
export async function expectedAccelerator(
  wanted: WantedMachines,
  lab: Pick<LabRequest, 'name' | 'topology'>,
): Promise<string> {
  const machines = await readMachines(wanted, lab, { restores: true });
  if (machines !== undefined && suitsKvmChoice(machines.accelerator, wanted.time))
    return acceleratorName(machines.accelerator);
  const time = wanted.time ?? (await expectedTime());
  if (time === 'virtual') return time;
  if (await mayUseKvm()) return (await knownAccelerator()) ?? 'kvm';
  return time === 'real' ? 'tcg' : 'virtual';
}
