import { HostError } from '../../util/errors.ts';
import { guestProgram } from '../../util/guest-program.ts';
import { diesWithParent, lastLines, runProgram } from '../../util/run-program.ts';

/** Runs one of the Python scripts in this folder in the sandbox. The request and the answer are JSON. */
export type Tools = (
  program: 'read-drbd.py' | 'read-cib.py' | 'ask-agents.py' | 'ask-scheduler.py' | 'ask-corosync.py',
  request: unknown,
) => Promise<unknown>;

const programText = (name: string): string => guestProgram(new URL(name, import.meta.url));

/** @param run runs a command in a sandbox, and returns its output */
export function toolsThrough(run: (command: string[], input: string) => Promise<string>): Tools {
  return async (program, request) => {
    const command = ['python3', '-c', programText('common.py') + programText(program)];
    return JSON.parse(await run(command, JSON.stringify(request))) as unknown;
  };
}

/** @param root the folder with the tools */
export function toolsIn(root: string, signal: AbortSignal): Tools {
  return toolsThrough((command, input) => inSandbox(root, command, input, signal));
}

/** Returns the arguments with which unshare runs a command in the sandbox, whose root is the folder of the unpacked tools. */
export function inNamespaces(root: string, command: string[]): string[] {
  return [
    ...['--mount', '--net', '--ipc', '--uts', '--pid', '--kill-child'],
    ...['sh', '-c', programText('sandbox.sh'), 'sandbox', root, ...command],
  ];
}

/** Runs a command in the sandbox, and returns its output. */
export async function inSandbox(
  root: string,
  command: string[],
  input: string,
  signal: AbortSignal,
): Promise<string> {
  const [file = '', ...args] = [
    ...diesWithParent('KILL'),
    'unshare',
    ...(process.getuid?.() === 0 ? [] : ['--map-root-user']),
    ...inNamespaces(root, command),
  ];
  const env = { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin` };
  // Keep the grace period before SIGKILL short, because unshare ignores SIGTERM while it waits for its child.
  const end = await runProgram(file, args, { env, input, timeoutMs: 300_000, graceMs: 100, signal });
  if (!end.succeeded)
    throw new HostError(
      `the sandbox that reads configuration files ${end.how}:\n${lastLines(end.stderr, 8)}`,
      'it needs Linux namespaces, which lab doctor checks; with Vagrant, LAB_AUDIT_MACHINE=on uses a virtual machine instead',
    );
  return end.stdout;
}
