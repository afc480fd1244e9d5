import { subcommandOf, type CliContext, type Program, type Examples, type Subcommand } from './program.ts';
import { commandGroups, examplesText } from './help.ts';

type CommandName = (typeof commandGroups)[number]['commands'][number]['name'];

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

/** A command's module is loaded only when it is asked for, so that lab starts fast. */
const loaders: Record<CommandName, () => Promise<CommandModule>> = {
  audit: () => import('./commands/audit.ts'),
  baseline: () => import('./commands/baseline.ts'),
  collect: () => import('./commands/collect.ts'),
  compare: () => import('./commands/compare.ts'),
  completion: () => import('./commands/completion.ts'),
  doctor: () => import('./commands/doctor.ts'),
  down: () => import('./commands/down.ts'),
  explain: () => import('./commands/explain.ts'),
  heal: () => import('./commands/heal.ts'),
  hunt: () => import('./commands/hunt.ts'),
  image: () => import('./commands/image.ts'),
  inject: () => import('./commands/inject.ts'),
  list: () => import('./commands/list.ts'),
  logs: () => import('./commands/logs.ts'),
  nightly: () => import('./commands/nightly.ts'),
  plan: () => import('./commands/plan.ts'),
  prune: () => import('./commands/prune.ts'),
  replay: () => import('./commands/replay.ts'),
  report: () => import('./commands/report.ts'),
  scenario: () => import('./commands/scenario.ts'),
  ssh: () => import('./commands/ssh.ts'),
  status: () => import('./commands/status.ts'),
  sweep: () => import('./commands/sweep.ts'),
  up: () => import('./commands/up.ts'),
  vagrantfile: () => import('./commands/vagrantfile.ts'),
};

export const knownCommands: KnownCommand[] = commandGroups.flatMap((group) =>
  group.commands.map(({ name, summary }) => ({
    name,
    summary,
    addTo: async (program, context) => {
      const { define, examples } = await loaders[name]();
      define(
        subcommandOf(program, name).addHelpText('after', examplesText(examples)),
        context,
        knownCommands,
      );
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
