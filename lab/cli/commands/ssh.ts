import { execa } from 'execa';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { HostError, exitCode } from '../../util/errors.ts';
import { findProgram } from '../../machines/host/programs.ts';
import type { ExecResult, Machine } from '../../machines/machine.ts';
import type { ShellAccess } from '../../provider.ts';
import { atHostPace } from '../../util/time/lab-clock.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { attach } from '../../run/cluster/life-cycle.ts';
import { beginVisit, readAgain } from '../../run/cluster/hand-edits/visits.ts';
import { labDirectory } from '../../run/cluster/lab-folder.ts';
import { isOfProject, type LabSpec } from '../../run/cluster/spec.ts';
import type { CliContext, Examples, GlobalOptions, Subcommand } from '../program.ts';
import { printJson, printNote } from '../output.ts';
import { labToInspect } from '../labs/existing-lab.ts';
import { ensureNodeExists, specOf } from '../labs/request.ts';
import { durationSeconds } from '../../util/time/duration.ts';

export const examples: Examples = [
  ['lab ssh nfs01', 'open a shell'],
  ['lab ssh nfs01 -- cat /proc/drbd', 'run a command'],
  ["lab ssh nfs01 -- 'mount | grep drbd'", 'quote pipes and redirections'],
  ["lab ssh nfs01 -- 'cat > /tmp/notes' < notes", 'copy a file to the node'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description(
      'Open a root shell on a node, or run a command there. The exit status is that of the command.',
    )
    .argument('<node>', 'name of the node, e.g. nfs01')
    .argument('[command...]', 'command with its arguments, after --')
    .option('--timeout <time>', 'time limit for the command', '3600')
    .option('-n, --no-input', 'do not read standard input; needed in "while read" loops')
    .action(async (node, words, _options, command) => {
      const options = command.optsWithGlobals();
      const timeoutMs = 1000 * durationSeconds(options.timeout, '--timeout');
      const spec = await specOf(await labToInspect(context, options), context);
      ensureNodeExists(spec, node);
      using lab = await attach(spec, context.signal);
      const machine = lab.machine(node);
      // A run on a Vagrant project starts from the machines as they are, so it discards nothing.
      const isWatched = !isOfProject(spec) && (await watch(context, options, spec, machine));
      let status: number | null;
      if (words.length === 0) {
        if (lab.shellAccess === undefined)
          throw new HostError(
            `provider ${spec.provider.name} has no interactive shell`,
            `run single commands with 'lab ssh ${node} -- <command>'`,
          );
        status = await atHostPace(openShell(await lab.shellAccess(node), context));
      } else {
        const result = await runOnNode(machine, commandLine(words), context, {
          timeoutMs,
          input: options.input && context.stdin.isTTY !== true ? context.stdin : undefined,
          keepOutput: options.json === true,
        });
        if (options.json === true) printJson(context, { node, ...result });
        status = result.status;
      }
      if (isWatched) await readAgain(labDirectory(spec.home, spec.name), machine, context.signal);
      context.exitWith(status ?? exitCode.unknown);
    });
}

/** Returns true if edits on the node will be noticed. Otherwise it says why not. */
async function watch(
  context: CliContext,
  { quiet }: GlobalOptions,
  spec: LabSpec,
  machine: Machine,
): Promise<boolean> {
  const obstacle = await beginVisit(spec, machine, context.signal);
  if (obstacle !== undefined && quiet !== true)
    printNote(context, `note: edits that you make now will not be saved, because ${obstacle}`);
  return obstacle === undefined;
}

/** Runs a command, and prints its output as it arrives unless it is kept for --json. */
async function runOnNode(
  machine: Machine,
  command: string,
  context: CliContext,
  { timeoutMs, input, keepOutput }: { timeoutMs: number; input: Readable | undefined; keepOutput: boolean },
): Promise<ExecResult> {
  const { stdout, signal } = context;
  const stdoutClosed = new AbortController();
  const stop = (): void => {
    stdoutClosed.abort();
  };
  stdout.once('error', stop);
  try {
    const running = machine.exec(command, {
      allowFailure: true,
      timeoutMs,
      signal: AbortSignal.any([signal, stdoutClosed.signal]),
      input,
      onOutput: keepOutput ? undefined : (from, chunk) => context[from].write(chunk),
    });
    return await (input === undefined ? running : atHostPace(running));
  } catch (error) {
    if (!stdoutClosed.signal.aborted || signal.aborted) throw error;
    return { stdout: '', stderr: '', status: null };
  } finally {
    stdout.off('error', stop);
  }
}

/**
 * Passes a single argument to the node's shell unquoted, so that pipes work. Quotes each argument if there
 * are several.
 */
export function commandLine(words: readonly string[]): string {
  const [only = ''] = words;
  return words.length === 1 ? only : words.map(shellQuote).join(' ');
}

/** Runs the host's SSH client, with the key in a private temporary folder. */
async function openShell(access: ShellAccess, context: CliContext): Promise<number> {
  const client = findProgram('ssh', context.env['PATH'] ?? '');
  if (client === undefined)
    throw new HostError(
      'an interactive shell needs ssh, which is not installed',
      "install it with 'apt-get install openssh-client', or give a command after --",
    );
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lab-ssh-'));
  const key = join(folder.path, 'key');
  const knownHosts = join(folder.path, 'known_hosts');
  await writeFile(key, access.privateKey, { mode: 0o600 });
  await writeFile(knownHosts, `[${access.host}]:${access.port} ${access.hostKey}\n`);
  const { exitCode: status } = await execa(
    client,
    [
      ...['-F', 'none', '-i', key, '-p', String(access.port)],
      ...['-o', `UserKnownHostsFile="${knownHosts}"`, '-o', 'StrictHostKeyChecking=yes'],
      ...['-o', 'IdentitiesOnly=yes', '-o', 'LogLevel=ERROR'],
      `${access.user}@${access.host}`,
      ...(access.viaSudo === true ? ['-t', 'sudo -n -i'] : []),
    ],
    { stdio: 'inherit', reject: false },
  );
  return status ?? exitCode.unknown;
}
