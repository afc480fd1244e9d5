import type { CompletionModel, OptionModel, Values } from './model.ts';

/** Returns the completion script for fish; see complete(1). */
export function renderFish(model: CompletionModel): string {
  return [
    '# Completion of lab for fish:  lab completion fish | source',
    `complete -c lab -f -n 'not string match -q -- "*/*" (commandline -ct)'`,
    ...model.commands.map(
      (command) =>
        `complete -c lab -n __fish_use_subcommand -a ${command.name} -d ${quoted(command.summary)}`,
    ),
    ...model.globals.map((option) => `complete -c lab ${optionWords(option)}`),
    ...model.commands.flatMap((command) => {
      const after = `complete -c lab -n ${quoted(`__fish_seen_subcommand_from ${command.name}`)}`;
      const operands = command.operands === null ? [] : [`${after} ${valueWords(command.operands)}`];
      return [...operands, ...command.options.map((option) => `${after} ${optionWords(option)}`)];
    }),
    '',
  ].join('\n');
}

function optionWords({ flags, description, values }: OptionModel): string {
  const names = flags.map((flag) => (flag.startsWith('--') ? `-l ${flag.slice(2)}` : `-s ${flag.slice(1)}`));
  const value = values === null ? [] : ['-r', valueWords(values)];
  return [...names, `-d ${quoted(description)}`, ...value].join(' ');
}

function valueWords(values: Values): string {
  switch (values.kind) {
    case 'words':
      return `-a ${quoted(values.words.join(' '))}`;
    case 'folders-in':
      return `-a ${quoted(`(for folder in ${values.folder}/*/; basename $folder; end)`)}`;
    case 'folder':
      return `-a '(__fish_complete_directories)'`;
    case 'anything':
      return '';
  }
}

function quoted(text: string): string {
  return `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
}
