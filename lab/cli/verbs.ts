import type { CliContext } from './context.ts';
import type { Program } from './program.ts';

/** Adds a command to the program. */
export type DefineCommand = (program: Program, context: CliContext) => void;

export interface Verb {
  name: string;
  summary: string;
  load(): Promise<DefineCommand>;
}

/** Every command, as `lab --help` shows them. A command's module is loaded only when it is asked for, so that lab starts fast. */
export const verbGroups: readonly { title: string; verbs: readonly Verb[] }[] = [
  {
    title: 'Clusters',
    verbs: [
      {
        name: 'collect',
        summary: 'copy the files of your own cluster from its servers',
        load: async () => (await import('./commands/collect.ts')).defineCollect,
      },
      {
        name: 'audit',
        summary: 'find problems in the files of your own cluster',
        load: async () => (await import('./commands/audit.ts')).defineAudit,
      },
      {
        name: 'up',
        summary: 'start a cluster',
        load: async () => (await import('./commands/up.ts')).defineUp,
      },
      {
        name: 'down',
        summary: 'stop a cluster',
        load: async () => (await import('./commands/down.ts')).defineDown,
      },
      {
        name: 'status',
        summary: 'show running clusters and their health',
        load: async () => (await import('./commands/status.ts')).defineStatus,
      },
      {
        name: 'ssh',
        summary: 'open a shell on a node, or run a command',
        load: async () => (await import('./commands/ssh.ts')).defineSsh,
      },
      {
        name: 'logs',
        summary: 'show consoles and logs',
        load: async () => (await import('./commands/logs.ts')).defineLogs,
      },
    ],
  },
  {
    title: 'Experiments',
    verbs: [
      {
        name: 'scenario',
        summary: 'run a failure scenario and measure the clients',
        load: async () => (await import('./commands/scenario.ts')).defineScenario,
      },
      {
        name: 'hunt',
        summary: 'search for faults that lose data or the service',
        load: async () => (await import('./commands/hunt.ts')).defineHunt,
      },
      {
        name: 'replay',
        summary: 'repeat a run in virtual time, to the end or to a moment',
        load: async () => (await import('./commands/replay.ts')).defineReplay,
      },
      {
        name: 'inject',
        summary: 'break something by hand',
        load: async () => (await import('./commands/inject.ts')).defineInject,
      },
      {
        name: 'heal',
        summary: 'undo what is broken',
        load: async () => (await import('./commands/heal.ts')).defineHeal,
      },
      {
        name: 'sweep',
        summary: 'run a scenario with different settings and plot the stall',
        load: async () => (await import('./commands/sweep.ts')).defineSweep,
      },
      {
        name: 'nightly',
        summary: 'run everything unattended and report regressions',
        load: async () => (await import('./commands/nightly.ts')).defineNightly,
      },
    ],
  },
  {
    title: 'Results',
    verbs: [
      {
        name: 'explain',
        summary: 'show where the time went',
        load: async () => (await import('./commands/explain.ts')).defineExplain,
      },
      {
        name: 'compare',
        summary: 'compare two runs or two nights',
        load: async () => (await import('./commands/compare.ts')).defineCompare,
      },
      {
        name: 'report',
        summary: 'redraw or merge reports',
        load: async () => (await import('./commands/report.ts')).defineReport,
      },
      {
        name: 'baseline',
        summary: 'show or change what nights are compared with',
        load: async () => (await import('./commands/baseline.ts')).defineBaseline,
      },
      {
        name: 'prune',
        summary: 'delete old runs, images and frozen clusters',
        load: async () => (await import('./commands/prune.ts')).definePrune,
      },
    ],
  },
  {
    title: 'Files',
    verbs: [
      {
        name: 'vagrantfile',
        summary: 'write a Vagrantfile for a cluster',
        load: async () => (await import('./commands/vagrantfile.ts')).defineVagrantfile,
      },
      {
        name: 'plan',
        summary: 'print the provisioning steps as a runbook or shell scripts',
        load: async () => (await import('./commands/plan.ts')).definePlan,
      },
      {
        name: 'image',
        summary: 'build the system image, or a Vagrant box from it',
        load: async () => (await import('./commands/image.ts')).defineImage,
      },
    ],
  },
  {
    title: '',
    verbs: [
      {
        name: 'list',
        summary: 'list stacks, scenarios, faults, settings, providers, labs, runs',
        load: async () => (await import('./commands/list.ts')).defineList,
      },
      {
        name: 'doctor',
        summary: 'check what this host can run',
        load: async () => (await import('./commands/doctor.ts')).defineDoctor,
      },
      {
        name: 'completion',
        summary: 'print a completion script for bash, zsh or fish',
        load: async () => (await import('./commands/completion.ts')).defineCompletion,
      },
    ],
  },
];

export const verbs: readonly Verb[] = verbGroups.flatMap((group) => group.verbs);

const optionsWithValue = new Set(['--name', '--provider']);

/** The first operand of the command line; undefined when there is none, as in `lab --help`. */
export function verbOf(argv: readonly string[]): string | undefined {
  const operands = argv.filter(
    (argument, i) => !argument.startsWith('-') && !optionsWithValue.has(argv[i - 1] ?? ''),
  );
  return operands[0] === 'help' ? operands[1] : operands[0];
}
