import { refusalOf, type NamespaceRefusal } from '../../providers/qemu/namespaces.ts';
import { HostError } from '../../util/errors.ts';
import { guestProgram } from '../../util/programs/guest-program.ts';
import { diesWithParent, lastLines, runProgram } from '../../util/programs/run-program.ts';

/** Runs one of the Python scripts in this folder in the sandbox. The request and the answer are JSON. */
export type Tools = (
  program:
    | 'read-drbd.py'
    | 'read-cib.py'
    | 'ask-agents.py'
    | 'ask-scheduler.py'
    | 'ask-corosync.py'
    | 'ask-keepalived.py',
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

const namespaces = ['--mount', '--net', '--ipc', '--uts', '--pid', '--kill-child'];

const machineHint = 'with Vagrant, LAB_AUDIT_MACHINE=on uses a virtual machine instead';

function unshareAs(isRoot: boolean): string[] {
  return isRoot ? ['unshare'] : ['unshare', '--map-root-user'];
}

/** Returns why this user may not create the sandbox, and a remedy; undefined if they may. */
export async function sandboxRefusal(host: {
  path: string;
  root: boolean;
}): Promise<NamespaceRefusal | undefined> {
  return await refusalOf([...unshareAs(host.root), ...namespaces], host);
}

/**
 * Returns the arguments with which unshare runs a command in the sandbox, whose root is the folder of the
 * unpacked tools.
 */
export function inNamespaces(root: string, command: string[]): string[] {
  return [...namespaces, 'sh', '-c', programText('sandbox.sh'), 'sandbox', root, ...command];
}

/** Runs a command in the sandbox, and returns its output. */
export async function inSandbox(
  root: string,
  command: string[],
  input: string,
  signal: AbortSignal,
): Promise<string> {
  const host = { path: `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`, root: process.getuid?.() === 0 };
  const [file = '', ...args] = [
    ...diesWithParent('KILL'),
    ...unshareAs(host.root),
    ...inNamespaces(root, command),
  ];
  const env = { PATH: host.path };
  // Keep the grace period before SIGKILL short, because unshare ignores SIGTERM while it waits for its child.
  const end = await runProgram(file, args, { env, input, timeoutMs: 300_000, graceMs: 100, signal });
  if (end.succeeded) return end.stdout;
  if (end.timedOut)
    throw new HostError(
      `the tools that read configuration files ${end.how}`,
      "try again when the host is less busy; instead of a long script of pcs, give the output of 'pcs cluster cib'",
    );
  const refusal = await sandboxRefusal(host);
  if (refusal !== undefined)
    throw new HostError(
      `the audit and twins read configuration files in a sandbox, which needs namespaces: ${refusal.why}`,
      `${refusal.remedy}\nhint: ${machineHint}`,
    );
  throw new HostError(
    `the sandbox that reads configuration files ${end.how}:\n${lastLines(end.stderr, 8)}`,
    `it needs Linux namespaces, which lab doctor checks; ${machineHint}`,
  );
}
