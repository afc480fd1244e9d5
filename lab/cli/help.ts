import type { CommandUnknownOpts, Help, Option } from '@commander-js/extra-typings';
import { aligned } from '../../reports/document/terminal/layout.ts';

/** The summary of every command, under the headings of `lab --help`. */
export const commandGroups: Readonly<Record<string, Record<string, string>>> = {
  Clusters: {
    up: 'start a cluster',
    down: 'stop a cluster',
    status: 'show running clusters and their health',
    ssh: 'open a shell on a node, or run a command',
    logs: 'show consoles and logs',
  },
  Experiments: {
    scenario: 'run a failure scenario and measure the clients',
    nightly: 'run everything unattended and report regressions',
    sweep: 'run a scenario with different settings and plot the stall',
    hunt: 'search for faults that lose data or the service',
    replay: 'repeat a run in virtual time, to the end or to a moment',
    inject: 'break something by hand',
    heal: 'undo what is broken',
  },
  'Your own cluster': {
    collect: 'copy the files of your own cluster from its servers',
    audit: 'find problems in the files of your own cluster',
    tune: 'find the changes that shorten the stall, and prove them',
    measure: 'measure the clients of a real cluster while you break it',
  },
  Results: {
    explain: 'show where the time went',
    compare: 'compare two runs or two nights',
    report: 'redraw or merge reports',
    baseline: 'show or change what nights are compared with',
    prune: 'delete old runs, images and frozen clusters',
  },
  Files: {
    vagrantfile: 'write a Vagrantfile for a cluster',
    plan: 'print the provisioning steps as a runbook or shell scripts',
    image: 'build the system image, or a Vagrant box from it',
  },
  '': {
    list: 'list stacks, scenarios, faults, settings, providers, labs, runs',
    doctor: 'check what this host can run',
    completion: 'print a completion script for bash, zsh or fish',
  },
};

export function examplesText(examples: readonly (readonly [command: string, meaning: string])[]): string {
  return `\nExamples:\n${columns(examples)}`;
}

/** Replaces commander's layout: description first, and the global options as one line instead of a list. */
export const helpLayout: Partial<Help> = {
  formatHelp: (command, help) => (command.parent === null ? overview(command) : details(command, help)),
  commandUsage: (command) =>
    `${pathOf(command)} ${command.usage().replace(/^\[options\] (.*)$/, '$1 [options]')}`,
  optionDescription: ({ description, defaultValue, envVar }) => {
    const notes: string[] = [];
    if (typeof defaultValue === 'string') notes.push(`default: ${defaultValue}`);
    if (envVar !== undefined) notes.push(`env: ${envVar}`);
    if (notes.length === 0) return description;
    return /\(default: [^()]*\)$/.test(description)
      ? `${description.slice(0, -1)}; ${notes.join(', ')})`
      : `${description} (${notes.join(', ')})`;
  },
};

function overview(program: CommandUnknownOpts): string {
  const groups = Object.entries(commandGroups).map(([title, summaries]) =>
    [...(title === '' ? [] : [title]), columns(Object.entries(summaries), 12)].join('\n'),
  );
  return [
    program.description(),
    `Usage: lab ${program.usage()}`,
    '  lab scenario hard-halt --stack heartbeat-sarge     start here',
    ...groups,
    `Options\n${columns(program.options.map(({ flags, description }) => [flags, description]))}\n`,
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
export function columns(lines: readonly (readonly [string, string])[], minWidth = 0): string {
  return aligned(lines, [{ minWidth }])
    .map((line) => `  ${line}`)
    .join('\n');
}
