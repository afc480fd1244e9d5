import { labsHome } from '../../run/cluster/lab-folder.ts';
import { messageOf, UsageError } from '../../util/errors.ts';
import type { Lab } from '../../provider.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { attach } from '../../run/cluster/life-cycle.ts';
import type { CliContext, Examples, GlobalOptions, Subcommand } from '../program.ts';
import { choiceOf, countOf } from '../options.ts';
import { print, printJson, printNote } from '../output.ts';
import { labToInspect } from '../labs/existing-lab.ts';
import { ensureNodeExists, specOf } from '../labs/request.ts';
import { RemovedLabError, savedLogs, type LogPart } from '../labs/saved-logs.ts';

export const examples: Examples = [
  ['lab logs nfs01', 'console and log files of one node'],
  ['lab logs --console -n 200', 'kernel messages of all nodes'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description('Show the last lines of the serial consoles and log files.')
    .argument('[node]', 'name of a node (default: all nodes)')
    .option('-n, --lines <n>', 'number of lines from each console and log file', '40')
    .option('--console', 'only the serial consoles; works even if a node does not respond')
    .action(async (node, _options, command) => {
      const options = command.optsWithGlobals();
      const lines = countOf('--lines', options.lines, 1, 100_000);
      const wanted = { node, lines, onlyConsoles: options.console === true };
      const parts = await logsOfRunningLab(context, options, wanted).catch((error: unknown) =>
        logsOfFailedStart(context, wanted, error),
      );
      if (options.json === true) printJson(context, parts);
      else
        for (const part of parts)
          print(context, `==> ${part.node}: ${part.source} <==\n${part.text.trimEnd()}\n`);
    });
}

interface WantedLogs {
  node: string | undefined;
  lines: number;
  onlyConsoles: boolean;
}

async function logsOfRunningLab(
  context: CliContext,
  options: GlobalOptions,
  { node, lines, onlyConsoles }: WantedLogs,
): Promise<LogPart[]> {
  const spec = await specOf(await labToInspect(context, options), context);
  if (node !== undefined) ensureNodeExists(spec, node);
  const isProject = spec.stack.project !== undefined;
  if (isProject && onlyConsoles)
    throw new UsageError('lab does not record the consoles of a Vagrant project', 'leave out --console');
  using lab = await attach(spec, context.signal);
  const nodes = node === undefined ? lab.topology.nodes.map((each) => each.name) : [node];
  const files = onlyConsoles ? [] : spec.stack.logFiles;
  const commands = new Map(files.map((file) => [file, `tail -n ${lines} ${shellQuote(file)}`]));
  if (isProject) commands.set('journal', `journalctl --no-pager -n ${lines}`);
  const reading = nodes.map(async (each) => [
    // The console is available even if the node does not respond.
    ...(isProject ? [] : [{ node: each, source: 'console', text: await lab.console(each, lines) }]),
    ...(await readLogs(lab, each, commands, context.signal)),
  ]);
  return (await Promise.all(reading)).flat();
}

/** Returns the logs that a failed start has left, if its machines are gone. Otherwise throws `error`. */
async function logsOfFailedStart(
  context: CliContext,
  { node, lines, onlyConsoles }: WantedLogs,
  error: unknown,
): Promise<LogPart[]> {
  if (!(error instanceof RemovedLabError)) throw error;
  const name = error.lab;
  const parts = await savedLogs(labsHome(context.cwd), name, lines);
  if (node !== undefined) choiceOf([...new Set(parts.map((part) => part.node))], node, `${name} has no node`);
  printNote(context, `note: these logs were saved when the start of ${name} failed`);
  return parts.filter(
    (part) => part.node === (node ?? part.node) && (!onlyConsoles || part.source === 'console'),
  );
}

/** @param commands for each log, the command that prints its last lines */
async function readLogs(
  lab: Lab,
  node: string,
  commands: ReadonlyMap<string, string>,
  signal: AbortSignal,
): Promise<LogPart[]> {
  const parts: LogPart[] = [];
  for (const [source, command] of commands) {
    try {
      const { stdout, status } = await lab.machine(node).exec(command, {
        allowFailure: true,
        timeoutMs: 20_000,
        signal,
      });
      if (status === 0) parts.push({ node, source, text: stdout });
    } catch (error) {
      if (signal.aborted) throw error;
      parts.push({ node, source, text: `(not available: ${messageOf(error)})` });
      break;
    }
  }
  return parts;
}
