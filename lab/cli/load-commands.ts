import { extname } from 'node:path';
import { subcommandOf, type CliContext, type Program, type Examples, type Subcommand } from './program.ts';
import { commandGroups, examplesText } from './help.ts';

interface CommandModule {
  define: (subcommand: Subcommand, context: CliContext) => void;
  examples: Examples;
}

export const knownCommands = Object.values(commandGroups).flatMap((summaries) =>
  Object.entries(summaries).map(([name, summary]) => ({
    name,
    summary,
    /** Adds the command to the program. Its module is imported only now, so that lab starts fast. */
    addTo: async (program: Program, context: CliContext): Promise<Subcommand> => {
      // Use this file's extension: .ts when run from source, .js when compiled.
      const file = new URL(`commands/${name}${extname(import.meta.url)}`, import.meta.url);
      const { define, examples } = (await import(file.href)) as CommandModule;
      const subcommand = subcommandOf(program, name).addHelpText('after', examplesText(examples));
      define(subcommand, context);
      return subcommand;
    },
  })),
);

const optionsWithValue = new Set(['--name', '--provider', '--time']);

/**
 * Returns the command to load: the first operand, or the one after `help`. Undefined if there is none, as in
 * `lab --help`.
 */
export function commandNameOf(argv: readonly string[]): string | undefined {
  const operands = argv.filter(
    (argument, i) => !argument.startsWith('-') && !optionsWithValue.has(argv[i - 1] ?? ''),
  );
  return operands[0] === 'help' ? operands[1] : operands[0];
}
