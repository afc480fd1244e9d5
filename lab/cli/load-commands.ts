import { extname } from 'node:path';
import { subcommandOf, type CliContext, type Program, type Examples, type Subcommand } from './program.ts';
import { commandGroups, examplesText } from './help.ts';

interface CommandModule {
  define: (subcommand: Subcommand, context: CliContext, all: readonly KnownCommand[]) => void;
  examples: Examples;
}

export interface KnownCommand {
  name: string;
  summary: string;
  /** Loads the command and adds it to the program. */
  addTo: (program: Program, context: CliContext) => Promise<void>;
}

/** Imports a command's module on demand, so that lab starts fast. */
async function loadCommand(name: string): Promise<CommandModule> {
  // Use this file's extension: .ts when run from source, .js when compiled.
  const file = new URL(`commands/${name}${extname(import.meta.url)}`, import.meta.url);
  return (await import(file.href)) as CommandModule;
}

export const knownCommands: KnownCommand[] = commandGroups.flatMap((group) =>
  group.commands.map(({ name, summary }) => ({
    name,
    summary,
    addTo: async (program, context) => {
      const { define, examples } = await loadCommand(name);
      const subcommand = subcommandOf(program, name).addHelpText('after', examplesText(examples));
      define(subcommand, context, knownCommands);
    },
  })),
);

const optionsWithValue = new Set(['--name', '--provider', '--time']);

/** Returns the command to load: the first operand, or the one after `help`. Undefined if there is none, as in `lab --help`. */
export function commandNameOf(argv: readonly string[]): string | undefined {
  const operands = argv.filter(
    (argument, i) => !argument.startsWith('-') && !optionsWithValue.has(argv[i - 1] ?? ''),
  );
  return operands[0] === 'help' ? operands[1] : operands[0];
}
