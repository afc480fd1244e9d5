import type { CliContext } from './context.ts';
import type { Program } from './program.ts';
import { commandGroups } from './help.ts';

type CommandName = (typeof commandGroups)[number]['commands'][number]['name'];

/** Adds a command to the program. */
type DefineCommand = (program: Program, context: CliContext, all: readonly KnownCommand[]) => void;

export interface KnownCommand {
  name: string;
  summary: string;
  load: () => Promise<DefineCommand>;
}

/** A command's module is loaded only when it is asked for, so that lab starts fast. */
const loaders: Record<CommandName, () => Promise<DefineCommand>> = {
  audit: async () => (await import('./commands/audit.ts')).defineAudit,
  baseline: async () => (await import('./commands/baseline.ts')).defineBaseline,
  collect: async () => (await import('./commands/collect.ts')).defineCollect,
  compare: async () => (await import('./commands/compare.ts')).defineCompare,
  completion: async () => (await import('./commands/completion.ts')).defineCompletion,
  doctor: async () => (await import('./commands/doctor.ts')).defineDoctor,
  down: async () => (await import('./commands/down.ts')).defineDown,
  explain: async () => (await import('./commands/explain.ts')).defineExplain,
  heal: async () => (await import('./commands/heal.ts')).defineHeal,
  hunt: async () => (await import('./commands/hunt.ts')).defineHunt,
  image: async () => (await import('./commands/image.ts')).defineImage,
  inject: async () => (await import('./commands/inject.ts')).defineInject,
  list: async () => (await import('./commands/list.ts')).defineList,
  logs: async () => (await import('./commands/logs.ts')).defineLogs,
  nightly: async () => (await import('./commands/nightly.ts')).defineNightly,
  plan: async () => (await import('./commands/plan.ts')).definePlan,
  prune: async () => (await import('./commands/prune.ts')).definePrune,
  replay: async () => (await import('./commands/replay.ts')).defineReplay,
  report: async () => (await import('./commands/report.ts')).defineReport,
  scenario: async () => (await import('./commands/scenario.ts')).defineScenario,
  ssh: async () => (await import('./commands/ssh.ts')).defineSsh,
  status: async () => (await import('./commands/status.ts')).defineStatus,
  sweep: async () => (await import('./commands/sweep.ts')).defineSweep,
  up: async () => (await import('./commands/up.ts')).defineUp,
  vagrantfile: async () => (await import('./commands/vagrantfile.ts')).defineVagrantfile,
};

export const knownCommands: KnownCommand[] = commandGroups.flatMap((group) =>
  group.commands.map((command) => ({ ...command, load: loaders[command.name] })),
);

const optionsWithValue = new Set(['--name', '--provider']);

/** The first operand of the command line; undefined when there is none, as in `lab --help`. */
export function commandNameOf(argv: readonly string[]): string | undefined {
  const operands = argv.filter(
    (argument, i) => !argument.startsWith('-') && !optionsWithValue.has(argv[i - 1] ?? ''),
  );
  return operands[0] === 'help' ? operands[1] : operands[0];
}
