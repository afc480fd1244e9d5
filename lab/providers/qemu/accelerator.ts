import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { cpus, release } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { kvmDevice } from '../../machines/host/capacity.ts';
import { kvmChoice } from '../../machines/host/kvm.ts';
import { hasVirtualisation } from '../../machines/host/processor.ts';
import { hostClock } from '../../util/time/lab-clock.ts';
import { InterruptedError, messageOf } from '../../util/errors.ts';
import { diesWithParent } from '../../util/programs/run-program.ts';
import { cpuModels, RealTimeAccelerator } from './arguments.ts';
import { cacheDirectory, makePrivateFolder } from './paths.ts';
import { qemuProgram, qemuVersion } from '../../machines/host/qemu-versions.ts';
import { readJson } from '../../util/input/strict-schema.ts';

export interface DetectedAccelerator extends RealTimeAccelerator {
  /** The outcome of the boot test, e.g. "a kernel booted under KVM in 0.8 s". */
  why: string;
}

const CachedResult = RealTimeAccelerator.pick({ name: true, threads: true }).extend({
  host: z.string(),
  why: z.string(),
});

const bootLimitMs = 15_000;
/**
 * Emulation always works, but is slow on a busy host. The limit is generous, so that a timeout is not
 * mistaken for a failure.
 */
const emulatedBootLimitMs = 60_000;

/**
 * Finds out which accelerator can boot this kernel here. A kernel may fail under KVM even though /dev/kvm
 * opens. So the kernel is booted without a root file system, under KVM and emulated at the same time; a panic
 * about the missing root counts as success. The result is cached per host, kernel and QEMU version.
 * @param again true ignores the cached result
 * @throws InterruptedError
 */
export async function detectAccelerator(
  kernel: string,
  { again = false, signal }: { again?: boolean; signal?: AbortSignal | undefined } = {},
): Promise<DetectedAccelerator> {
  const processor = cpus()[0]?.model ?? '';
  const { number: qemu } = await qemuVersion();
  // Key the cache on the kernel's content, not its path, so that images with the same kernel share one test.
  const hash = createHash('sha256').update(await readFile(kernel).catch(() => kernel));
  const hasKvm = await mayUseKvm();
  const isSwitchedOff = kvmChoice() === 'off';
  const host = [release(), processor, qemu, hash.digest('hex'), isSwitchedOff ? 'off' : hasKvm].join(' | ');
  const cached = again ? undefined : await cachedResult();
  if (cached?.host === host) return { name: cached.name, threads: cached.threads, why: cached.why };
  const result = await compareBoots(
    hasKvm ? startBoot(kernel, 'kvm', cpuModels.kvm, bootLimitMs, signal) : undefined,
    startBoot(kernel, 'tcg,thread=multi', cpuModels.tcg, emulatedBootLimitMs, signal),
    isSwitchedOff ? 'LAB_KVM is off' : undefined,
  );
  // An interrupted boot looks like a failed one, and must not be cached.
  if (signal?.aborted === true) throw new InterruptedError();
  await makePrivateFolder(cacheDirectory());
  await writeFile(cacheFile(), JSON.stringify({ host, ...result }));
  return result;
}

/** True if /dev/kvm opens and LAB_KVM does not forbid it. */
export async function mayUseKvm(): Promise<boolean> {
  return kvmChoice() !== 'off' && (await kvmDevice()) === 'usable';
}

/** Returns the accelerator that the last boot test chose, or undefined if the test must be run (again). */
export async function knownAccelerator(): Promise<RealTimeAccelerator['name'] | undefined> {
  return (await cachedResult())?.name;
}

function cacheFile(): string {
  return join(cacheDirectory(), 'accelerator.json');
}

/**
 * Returns true if a boot test gave the best result possible on this host, and so need not be repeated. A
 * worse result may be temporary: the host was busy, or VirtualBox was using the CPU's virtualisation.
 */
export function isFinal({ name, threads }: RealTimeAccelerator, kvmShouldWork: boolean): boolean {
  return name === 'kvm' || (threads === 'multi' && !kvmShouldWork);
}

async function cachedResult(): Promise<z.infer<typeof CachedResult> | undefined> {
  const cached = await readJson(cacheFile(), CachedResult);
  if (cached === undefined) return undefined;
  return isFinal(cached, (await mayUseKvm()) && hasVirtualisation()) ? cached : undefined;
}

/**
 * Picks the fastest accelerator that passes its boot test.
 * @param kvm undefined if KVM is not tried, for the reason `whyNotTried`
 */
export async function compareBoots(
  kvm: Boot | undefined,
  emulated: Boot,
  whyNotTried = '/dev/kvm cannot be opened',
): Promise<DetectedAccelerator> {
  let whyNotKvm = whyNotTried;
  if (kvm !== undefined) {
    // Give up on KVM if its kernel has printed nothing by the time the much slower emulated kernel has
    // booted.
    void emulated.end.then(({ boots }) => {
      if (boots && kvm.output() === '') kvm.kill();
    });
    const { boots, seconds, seen: lastLine } = await kvm.end;
    if (boots) {
      emulated.kill();
      return { name: 'kvm', threads: 'multi', why: `a kernel booted under KVM in ${seconds} s` };
    }
    whyNotKvm = `/dev/kvm opens, but a kernel did not boot under it within ${seconds} s (${lastLine})`;
  }
  const { boots, seconds, seen: lastLine } = await emulated.end;
  if (boots)
    return { name: 'tcg', threads: 'multi', why: `${whyNotKvm}; software emulation booted in ${seconds} s` };
  return {
    name: 'tcg',
    threads: 'single',
    why: `${whyNotKvm}; multi-threaded emulation failed (${lastLine})`,
  };
}

/** A boot test in progress: QEMU with a kernel but no root file system. */
export interface Boot {
  /** `seconds` is the duration of the attempt, and `seen` is the last line of its output. */
  end: Promise<{ boots: boolean; seconds: string; seen: string }>;
  output(): string;
  kill(): void;
}

function startBoot(kernel: string, accel: string, cpu: string, limitMs: number, signal?: AbortSignal): Boot {
  const started = hostClock.nowMs();
  const [program, ...words] = [...diesWithParent('KILL'), qemuProgram()];
  const child = spawn(
    program,
    [
      ...words,
      ...['-machine', 'pc', '-accel', accel, '-cpu', cpu, '-m', '256', '-nodefaults', '-no-user-config'],
      ...['-display', 'none', '-no-reboot', '-serial', 'stdio'],
      ...['-kernel', kernel, '-append', 'console=ttyS0 panic=-1'],
    ],
    { stdio: ['ignore', 'pipe', 'pipe'], signal, killSignal: 'SIGKILL' },
  );
  let output = '';
  const end: Boot['end'] = new Promise((resolve) => {
    const finish = (boots: boolean): void => {
      clearTimeout(timer);
      child.kill('SIGKILL');
      const seconds = ((hostClock.nowMs() - started) / 1000).toFixed(1);
      const last = output.trim().split('\n').at(-1)?.slice(0, 120) ?? '';
      resolve({ boots, seconds, seen: last === '' ? 'no output' : last });
    };
    const timer = setTimeout(finish, limitMs, false);
    const read = (chunk: Buffer): void => {
      output += chunk.toString('latin1');
      // Only the panic about the missing root file system counts as a successful boot.
      if (/Kernel panic.*\r/.test(output)) finish(output.includes('Unable to mount root'));
    };
    child.stdout.on('data', read);
    child.stderr.on('data', read);
    child.on('error', (error) => {
      output += messageOf(error);
      finish(false);
    });
    child.on('close', () => {
      finish(false);
    });
  });
  return { end, output: () => output, kill: () => child.kill('SIGKILL') };
}
