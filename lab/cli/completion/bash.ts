import {
  flagsOf,
  globalsWithValue,
  optionsWithValue,
  quotedWords,
  type CompletionModel,
  type Values,
} from './model.ts';

/**
 * Returns the completion script for bash (see Programmable Completion in bash(1)). It also works with bash 3.2, which macOS ships. Folder
 * names are untrusted, so the script never passes them to `compgen -W`, which would expand `$(...)` in them. It also skips names with
 * special characters, because the shell would evaluate them when the user presses Enter. If nothing matches, bash offers files.
 */
export function renderBash(model: CompletionModel): string {
  const withValue = optionsWithValue(model);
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
${withValue.map(({ flags, values }) => `    ${flags.join('|')}) ${completionCommand(values)}; return ;;`).join('\n')}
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
${model.commands.map((command) => `    ${command.name}) ${completionCommand(command.operands)} ;;`).join('\n')}
  esac
}

complete -o default -F _lab lab
`;
}

function completionCommand(values: Values | null): string {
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
