import { spawn, type ChildProcess, type SpawnOptions } from 'node:child_process';
import { nodeArguments } from '../util/programs/node-arguments.ts';

/** Starts a program of lab in a process that can outlive this one. */
export function spawnDetached(main: URL, argument: string, options: SpawnOptions): ChildProcess {
  const { NODE_OPTIONS: _, ...env } = process.env;
  const args = [...nodeArguments(main), argument];
  return spawn(process.execPath, args, { ...options, detached: true, windowsHide: true, env });
}
