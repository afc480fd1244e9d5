import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { runningFabric } from '../../machines/fabric/identity.ts';
import { machineSockets, runtimeDirectory } from './paths.ts';
import { runningPid } from './process.ts';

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
