import type { Option } from '@commander-js/extra-typings';
import { renderBash, renderZsh } from '../completion/bash-zsh.ts';
import { renderFish } from '../completion/fish.ts';
import { createProgram, type CliContext, type Examples, type Subcommand } from '../program.ts';
import { printResult } from '../output.ts';
import { choiceOf } from '../options.ts';
import { baselineActions } from './baseline.ts';
import { platformNames, products } from './image.ts';
import { topics } from './list.ts';
import { namedFaults } from '../../faults/parts/catalogue.ts';
import { listFormats } from '../nights/night-options.ts';
import { stacks } from '../registry/stacks.ts';
import { providers } from '../registry/providers.ts';
import { scenarios } from '../registry/scenarios.ts';
import { editions } from '../../stack/editions.ts';
import { knownCommands } from '../load-commands.ts';
import type { CommandModel, CompletionModel, OptionModel, Values } from '../completion/model.ts';

const renderers = { bash: renderBash, zsh: renderZsh, fish: renderFish };
const shells = ['bash', 'zsh', 'fish'] as const;

export const examples: Examples = [
  ['source <(lab completion bash)', 'bash; add this line to ~/.bashrc'],
  ['source <(lab completion zsh)', 'zsh; add this line to ~/.zshrc, after compinit'],
  ['lab completion fish | source', 'fish; add this line to ~/.config/fish/config.fish'],
];

export function define(subcommand: Subcommand, context: CliContext): void {
  subcommand
    .description('Print a script that makes the Tab key complete commands, options and names.')
    .argument('<shell>', 'bash, zsh or fish')
    .action(async (shell, _options, command) => {
      const render = renderers[choiceOf(shells, shell, 'unknown shell')];
      const model = await collectModel(context);
      printResult(context, command.optsWithGlobals(), model, render(model));
    });
}

async function collectModel(context: CliContext): Promise<CompletionModel> {
  const program = createProgram();
  const commands: CommandModel[] = [];
  for (const { name, summary, addTo } of knownCommands) {
    const command = await addTo(program, context);
    const operands = valuesByName[command.registeredArguments[0]?.name() ?? ''] ?? null;
    commands.push({ name, summary, options: command.options.map(optionModel), operands });
  }
  const operands = words(knownCommands.map(({ name }) => name));
  commands.push({ name: 'help', summary: 'print the help of a command', options: [], operands });
  return { globals: program.options.map(optionModel), commands };
}

function optionModel(option: Option): OptionModel {
  const flags = [option.long, option.short].filter((flag) => flag !== undefined);
  const takesValue = option.required || option.optional;
  return {
    flags,
    description: option.description,
    values: takesValue ? (valuesByName[option.attributeName()] ?? { kind: 'anything' }) : null,
  };
}

function words(list: readonly string[]): Values {
  return { kind: 'words', words: [...new Set(list)] };
}

/**
 * The completions for each operand or option, by its name. A name gets the same completions in every command.
 */
const valuesByName: Readonly<Record<string, Values>> = {
  stack: words(stacks.map((stack) => stack.name)),
  fault: words(namedFaults.map((fault) => fault.name)),
  scenario: words(scenarios.map((scenario) => scenario.name)),
  provider: words(providers.map((provider) => provider.name)),
  product: words(products),
  platform: words(platformNames),
  edition: words(editions),
  // The formats of `plan`, `audit` and `nightly`, because a flag has the same completions in every command.
  format: words(['md', 'sh', 'json', 'sarif', ...listFormats]),
  set: words(stacks.flatMap((stack) => stack.settings.map((setting) => `${setting.name}=`))),
  node: words(stacks.flatMap((stack) => stack.topology().nodes.map((node) => node.name))),
  topic: words(topics),
  action: words(baselineActions),
  shell: words(shells),
  cluster: { kind: 'folders-in', folder: '.lab' },
  name: { kind: 'folders-in', folder: '.lab' },
  run: { kind: 'folders-in', folder: 'lab-results' },
  stacks: words(stacks.map((stack) => stack.name)),
  scenarios: words(scenarios.map((scenario) => scenario.name)),
  resume: { kind: 'folders-in', folder: 'lab-results/nights' },
  night: { kind: 'folders-in', folder: 'lab-results/nights' },
  out: { kind: 'folder' },
  path: { kind: 'folder' },
};
