import type { CommandUnknownOpts, Help, Option } from '@commander-js/extra-typings';
import type { Examples } from './program.ts';

/** Every command, as `lab --help` shows them. */
export const commandGroups = [
  {
    title: 'Clusters',
    commands: [
      { name: 'collect', summary: 'copy the files of your own cluster from its servers' },
      { name: 'audit', summary: 'find problems in the files of your own cluster' },
      { name: 'up', summary: 'start a cluster' },
      { name: 'down', summary: 'stop a cluster' },
      { name: 'status', summary: 'show running clusters and their health' },
      { name: 'ssh', summary: 'open a shell on a node, or run a command' },
      { name: 'logs', summary: 'show consoles and logs' },
    ],
  },
  {
    title: 'Experiments',
    commands: [
      { name: 'scenario', summary: 'run a failure scenario and measure the clients' },
      { name: 'hunt', summary: 'search for faults that lose data or the service' },
      { name: 'replay', summary: 'repeat a run in virtual time, to the end or to a moment' },
      { name: 'inject', summary: 'break something by hand' },
      { name: 'heal', summary: 'undo what is broken' },
      { name: 'sweep', summary: 'run a scenario with different settings and plot the stall' },
      { name: 'nightly', summary: 'run everything unattended and report regressions' },
    ],
  },
  {
    title: 'Results',
    commands: [
      { name: 'explain', summary: 'show where the time went' },
      { name: 'compare', summary: 'compare two runs or two nights' },
      { name: 'report', summary: 'redraw or merge reports' },
      { name: 'baseline', summary: 'show or change what nights are compared with' },
      { name: 'prune', summary: 'delete old runs, images and frozen clusters' },
    ],
  },
  {
    title: 'Files',
    commands: [
      { name: 'vagrantfile', summary: 'write a Vagrantfile for a cluster' },
      { name: 'plan', summary: 'print the provisioning steps as a runbook or shell scripts' },
      { name: 'image', summary: 'build the system image, or a Vagrant box from it' },
    ],
  },
  {
    title: '',
    commands: [
      { name: 'list', summary: 'list stacks, scenarios, faults, settings, providers, labs, runs' },
      { name: 'doctor', summary: 'check what this host can run' },
      { name: 'completion', summary: 'print a completion script for bash, zsh or fish' },
    ],
  },
] as const;

export function examplesText(examples: Examples): string {
  return `\nExamples:\n${columns(examples)}`;
}

/** Replaces commander's layout: description first, and the global options as one line instead of a list. */
export const helpLayout: Partial<Help> = {
  formatHelp: (command, help) => (command.parent === null ? overview(command) : details(command, help)),
  commandUsage: (command) =>
    `${pathOf(command)} ${command.usage().replace(/^\[options\] (.*)$/, '$1 [options]')}`,
  optionDescription: ({ description, defaultValue, defaultValueDescription, envVar }) => {
    const notes: string[] = [];
    if (defaultValueDescription !== undefined || typeof defaultValue === 'string')
      notes.push(`default: ${defaultValueDescription ?? String(defaultValue)}`);
    if (envVar !== undefined) notes.push(`env: ${envVar}`);
    if (notes.length === 0) return description;
    return /\(default: [^()]*\)$/.test(description)
      ? `${description.slice(0, -1)}; ${notes.join(', ')})`
      : `${description} (${notes.join(', ')})`;
  },
};

function overview(program: CommandUnknownOpts): string {
  const groups = commandGroups.map(({ title, commands }) =>
    [
      ...(title === '' ? [] : [title]),
      columns(commands.map(({ name, summary }) => [name.padEnd(12), summary])),
    ].join('\n'),
  );
  return [
    program.description(),
    `Usage: lab ${program.usage()}`,
    '  lab scenario hard-halt --stack heartbeat-sarge     start here',
    ...groups,
    `Options: ${flagsOf(program.options)}  --help\n`,
  ].join('\n\n');
}

function details(command: CommandUnknownOpts, help: Help): string {
  const width = help.padWidth(command, help);
  const section = (title: string, items: readonly (readonly [string, string])[]): string[] =>
    items.length === 0
      ? []
      : [[title, ...items.map(([term, text]) => help.formatItem(term, width, text, help))].join('\n')];
  const { options = [] } = command.parent?.parent ?? command.parent ?? {};
  return [
    help.boxWrap(command.description(), help.helpWidth ?? 80),
    `Usage: ${help.commandUsage(command)}`,
    ...section(
      'Arguments:',
      help.visibleArguments(command).map((each) => [help.argumentTerm(each), each.description]),
    ),
    ...section(
      'Options:',
      command.options.map((each) => [help.optionTerm(each), help.optionDescription(each)]),
    ),
    ...section(
      'Commands:',
      command.commands.map((each) => [each.name(), help.subcommandDescription(each)]),
    ),
    `Global options: ${flagsOf(options.filter(({ long }) => long !== '--version'))}\n`,
  ].join('\n\n');
}

function flagsOf(options: readonly Option[]): string {
  return options.map(({ long, flags }) => `${long ?? ''}${/ <.*>$/.exec(flags)?.[0] ?? ''}`).join('  ');
}

/** Returns the full name of a command, e.g. `lab report merge`. */
function pathOf(command: CommandUnknownOpts): string {
  return command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;
}

/** Formats [term, description] pairs as two aligned columns. */
export function columns(lines: readonly (readonly [string, string])[]): string {
  const width = Math.max(...lines.map(([term]) => term.length));
  return lines.map(([term, text]) => `  ${term.padEnd(width)}  ${text}`.trimEnd()).join('\n');
}
