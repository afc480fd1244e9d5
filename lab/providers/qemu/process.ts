import { readFile, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { InfrastructureError } from '../../util/errors.ts';
import { lastLines, runProgram } from '../../util/programs/run-program.ts';
import { hostClock } from '../../util/time/lab-clock.ts';
import { waitFor } from '../../util/time/wait.ts';
import { qemuProgram } from '../../machines/host/qemu-versions.ts';
import { runningFabric } from '../../machines/fabric/identity.ts';
import { machineSockets, runtimeDirectory, type MachineSockets } from './paths.ts';
import { processStat } from '../../util/programs/process-stat.ts';
import { findProcesses } from '../../util/programs/find-processes.ts';

/** Starts QEMU in the background. @throws InfrastructureError with its output when it does not start */
export async function startQemu(
  args: readonly string[],
  workingDirectory: string,
  name: string,
  env: Record<string, string>,
): Promise<void> {
  const result = await runProgram(qemuProgram(), args, {
    cwd: workingDirectory,
    env,
    timeoutMs: 60_000,
    detaches: true,
  });
  if (result.succeeded) return;
  const failure = `${name}: QEMU did not start; it ${result.how}`;
  const errors = lastLines(result.stderr, 10);
  throw new InfrastructureError(errors === '' ? failure : `${failure}: ${errors}`);
}

/**
 * Returns the pid in a pid file, if that process is running and has `mark` on its command line. The mark
 * guards against reused pids.
 */
export async function runningPid(pidFile: string, mark: string): Promise<number | undefined> {
  const pid = Number(await readFile(pidFile, 'utf8').catch(() => ''));
  if (!Number.isInteger(pid) || pid <= 1) return undefined;
  const commandLine = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
  return containsPath(commandLine, mark) ? pid : undefined;
}

/** Also looks for the path with its commas doubled, which is how QEMU's options escape them. */
function containsPath(commandLine: string, mark: string): boolean {
  return commandLine.includes(mark) || commandLine.includes(mark.replaceAll(',', ',,'));
}

/** Kills a process at once, and waits until it has closed its files, and so released the lock on its disk image. */
export async function killNow(pid: number): Promise<void> {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    return;
  }
  await waitFor(
    `process ${pid} to end`,
    () =>
      processStat(pid)?.hasClosedFiles === false
        ? { done: false, state: 'its files are still open' }
        : { done: true, value: true },
    { timeoutMs: 15_000, everyMs: 20, clock: hostClock },
  );
}

/** Returns every QEMU process of this user with the mark on its command line, even if it has no pid file. */
export function strayProcesses(mark: string): Promise<number[]> {
  return findProcesses((words) => {
    const program = words[0]?.split('/').at(-1) ?? '';
    return /^qemu-(?:system|kvm)/.test(program) && words.some((word) => containsPath(word, mark));
  });
}

/** Ends the machine of a pid file, if it is running, and removes its pid file and monitor sockets. */
export async function endMachine(files: MachineSockets): Promise<void> {
  const pid = await runningPid(files.pidFile, files.qmp);
  if (pid !== undefined) await killNow(pid);
  for (const file of [files.pidFile, files.qmp, files.switchQmp]) await rm(file, { force: true });
}

/** True when at least one machine of the lab is running. */
export async function runsOnQemu(home: string, name: string): Promise<boolean> {
  return (await machinePids(runtimeDirectory(join(home, name)))).length > 0;
}

/** Returns the pids of a lab's running machines and of its fabric. */
export async function processesIn(runtime: string): Promise<number[]> {
  const fabric = await runningFabric(runtime);
  return [...(await machinePids(runtime)), ...(fabric === undefined ? [] : [fabric.pid])];
}

/** Returns the nodes that have a pid file in a runtime folder. */
export async function nodesIn(runtime: string): Promise<string[]> {
  return (await readdir(runtime).catch(() => []))
    .filter((entry) => entry.endsWith('.pid') && entry !== 'fabric.pid')
    .map((entry) => entry.slice(0, -'.pid'.length));
}

export async function runningMachinePid(runtime: string, node: string): Promise<number | undefined> {
  const { pidFile, qmp } = machineSockets(runtime, node);
  return await runningPid(pidFile, qmp);
}

async function machinePids(runtime: string): Promise<number[]> {
  const pids = await Promise.all((await nodesIn(runtime)).map((node) => runningMachinePid(runtime, node)));
  return pids.filter((pid) => pid !== undefined);
}
