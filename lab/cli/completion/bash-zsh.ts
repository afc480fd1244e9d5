import type { CommandModel, CompletionModel, Values } from './model.ts';

/**
 * Returns the completion script for bash (see Programmable Completion in bash(1)). It also works with bash
 * 3.2, which macOS ships. Folder names are untrusted, so the script never passes them to `compgen -W`, which
 * would expand `$(...)` in them. It also skips names with special characters, because the shell would
 * evaluate them when the user presses Enter. If nothing matches, bash offers files.
 */
export function renderBash(model: CompletionModel): string {
  return `# Completion of lab for bash:  source <(lab completion bash)
_lab_words() {
  COMPREPLY=($(compgen -W "$1" -- "$cur"))
  case \${COMPREPLY[0]-} in *=) compopt -o nospace 2>/dev/null ;; esac
}

_lab_folders_in() {
  local folder name
  for folder in "$1"/*/; do
    [ -d "$folder" ] || continue
    folder=\${folder%/}
    name=\${folder##*/}
    case $name in
      *[!A-Za-z0-9._+-]*) ;;
      "$cur"*) COMPREPLY+=("$name") ;;
    esac
  done
}

_lab_folder() {
  local name
  compopt -o filenames 2>/dev/null
  while IFS= read -r name; do
    case $name in
      *[\\\`\\$]*) ;;
      *) COMPREPLY+=("$name") ;;
    esac
  done < <(compgen -d -- "$cur")
}

_lab() {
  local cur=\${COMP_WORDS[COMP_CWORD]} prev=\${COMP_WORDS[COMP_CWORD-1]} subcommand='' i
  COMPREPLY=()
  for ((i = 1; i < COMP_CWORD; i++)); do
    case \${COMP_WORDS[i]} in
      --) return ;;
      ${globalsWithValue(model)}) i=$((i + 1)) ;;
      -*) ;;
      *) if [ -z "$subcommand" ]; then subcommand=\${COMP_WORDS[i]}; fi ;;
    esac
  done
  case $prev in
${valueCases(model, bashCommand)}
  esac
  if [ -z "$subcommand" ]; then
    case $cur in
      -*) _lab_words ${quotedWords(flagsOf(model, undefined))} ;;
      *) _lab_words ${quotedWords(model.commands.map((command) => command.name))} ;;
    esac
    return
  fi
  case $cur in
    -*)
      case $subcommand in
${model.commands.map((command) => `        ${command.name}) _lab_words ${quotedWords(flagsOf(model, command))} ;;`).join('\n')}
      esac
      return
      ;;
  esac
  case $subcommand in
${model.commands.map((command) => `    ${command.name}) ${bashCommand(command.operands)} ;;`).join('\n')}
  esac
}

complete -o default -F _lab lab
`;
}

function bashCommand(values: Values | null): string {
  switch (values?.kind) {
    case 'words':
      return `_lab_words ${quotedWords(values.words)}`;
    case 'folders-in':
      return `_lab_folders_in ${quotedWords([values.folder])}`;
    case 'folder':
      return '_lab_folder';
    default:
      return ':';
  }
}

/** Returns the completion script for zsh; see zshcompsys(1) and zshcompwid(1). */
export function renderZsh(model: CompletionModel): string {
  return `#compdef lab
# Completion of lab for zsh:  source <(lab completion zsh)
_lab() {
  local subcommand='' i
  for ((i = 2; i < CURRENT; i++)); do
    case $words[i] in
      --) return ;;
      ${globalsWithValue(model)}) i=$((i + 1)) ;;
      -*) ;;
      *) if [[ -z $subcommand ]]; then subcommand=$words[i]; fi ;;
    esac
  done
  if [[ $PREFIX == */* ]]; then _files; return; fi
  case $words[CURRENT-1] in
${valueCases(model, zshCommand)}
  esac
  if [[ -z $subcommand ]]; then
    if [[ $PREFIX == -* ]]; then
      ${compadd(flagsOf(model, undefined))}
    else
      local -a subcommands=(
${model.commands.map((command) => `        ${quotedWords([`${command.name}:${command.summary}`])}`).join('\n')}
      )
      _describe 'command' subcommands
    fi
    return
  fi
  if [[ $PREFIX == -* ]]; then
    case $subcommand in
${model.commands.map((command) => `      ${command.name}) ${compadd(flagsOf(model, command))} ;;`).join('\n')}
    esac
    return
  fi
  case $subcommand in
${model.commands.map((command) => `    ${command.name}) ${zshCommand(command.operands)} ;;`).join('\n')}
  esac
}

if [[ \${funcstack[1]} == _lab ]]; then _lab "$@"; else compdef _lab lab; fi
`;
}

function zshCommand(values: Values | null): string {
  switch (values?.kind) {
    case 'words':
      return compadd(values.words);
    case 'folders-in':
      return `compadd -- ${values.folder}/*(N/:t)`;
    case 'folder':
      return '_files -/';
    default:
      return ':';
  }
}

/**
 * Returns the `compadd` command for these words. If any ends in "=", a value must follow, so none gets a
 * trailing space.
 */
function compadd(words: readonly string[]): string {
  const suffix = words.some((word) => word.endsWith('=')) ? "-S '' " : '';
  return `compadd ${suffix}-- ${words.map((word) => quotedWords([word])).join(' ')}`;
}

/**
 * Returns a `case` branch for each option with a value. A flag is listed once, because it has the same
 * completions in every command.
 */
function valueCases(model: CompletionModel, commandOf: (values: Values) => string): string {
  const cases = new Map<string, string>();
  for (const { flags, values } of [...model.globals, ...model.commands.flatMap(({ options }) => options)])
    if (values !== null) cases.set(flags.join('|'), commandOf(values));
  return [...cases].map(([flags, command]) => `    ${flags}) ${command}; return ;;`).join('\n');
}

/**
 * Returns a `case` pattern for the global options that take a value, so that the value is not taken for a
 * command.
 */
function globalsWithValue({ globals }: CompletionModel): string {
  return globals.flatMap(({ flags, values }) => (values === null ? [] : flags)).join('|');
}

/** Flags that may be typed after a command. */
function flagsOf(model: CompletionModel, command: CommandModel | undefined): string[] {
  return [...(command?.options ?? []), ...model.globals].flatMap((option) => option.flags);
}

/** Joins words with spaces and puts them in single quotes for bash and zsh. */
function quotedWords(words: readonly string[]): string {
  return `'${words.join(' ').replaceAll("'", `'\\''`)}'`;
}
