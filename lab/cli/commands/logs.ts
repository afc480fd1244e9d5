import { messageOf } from '../../util/errors.ts';
import type { Lab } from '../../provider.ts';
import { shellQuote } from '../../util/shell-quote.ts';
import { attach } from '../../run/run.ts';
import type { CliContext, Examples, Subcommand } from '../program.ts';
import { countOf } from '../options.ts';
import { print, printJson } from '../output.ts';
import { ensureNodeExists, existingLab, specOf } from '../labs/request.ts';

interface LogPart {
  node: string;
  /** `console`, or the path of a file of the node. */
  source: string;
  text: string;
}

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
      const spec = await specOf(await existingLab(context, options), context);
      if (node !== undefined) ensureNodeExists(spec, node);
      using lab = await attach(spec, context.signal);
      const nodes = node === undefined ? lab.topology.nodes.map((each) => each.name) : [node];
      const files = options.console === true ? [] : spec.stack.logFiles;
      const reading = nodes.map((each) => readLogs(lab, each, files, lines, context.signal));
      const parts = (await Promise.all(reading)).flat();
      if (options.json === true) printJson(context, parts);
      else
        for (const part of parts)
          print(context, `==> ${part.node}: ${part.source} <==\n${part.text.trimEnd()}\n`);
    });
}

/** Returns the last lines of a node's console and log files. The console is available even if the node does not respond. */
async function readLogs(
  lab: Lab,
  node: string,
  files: readonly string[],
  lines: number,
  signal: AbortSignal,
): Promise<LogPart[]> {
  const parts: LogPart[] = [{ node, source: 'console', text: await lab.console(node, lines) }];
  for (const file of files) {
    try {
      const { stdout, status } = await lab.machine(node).exec(`tail -n ${lines} ${shellQuote(file)}`, {
        allowFailure: true,
        timeoutMs: 20_000,
        signal,
      });
      if (status === 0) parts.push({ node, source: file, text: stdout });
    } catch (error) {
      if (signal.aborted) throw error;
      parts.push({ node, source: file, text: `(not available: ${messageOf(error)})` });
      break;
    }
  }
  return parts;
}
