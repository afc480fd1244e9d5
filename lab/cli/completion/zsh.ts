import {
  flagsOf,
  globalsWithValue,
  optionsWithValue,
  quotedWords,
  type CompletionModel,
  type Values,
} from './model.ts';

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
${optionsWithValue(model)
  .map(({ flags, values }) => `    ${flags.join('|')}) ${completionCommand(values)}; return ;;`)
  .join('\n')}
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
${model.commands.map((command) => `    ${command.name}) ${completionCommand(command.operands)} ;;`).join('\n')}
  esac
}

if [[ \${funcstack[1]} == _lab ]]; then _lab "$@"; else compdef _lab lab; fi
`;
}

function completionCommand(values: Values | null): string {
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

/** Returns the `compadd` command for these words. If any ends in "=", a value must follow, so none gets a trailing space. */
function compadd(words: readonly string[]): string {
  const suffix = words.some((word) => word.endsWith('=')) ? "-S '' " : '';
  return `compadd ${suffix}-- ${words.map((word) => quotedWords([word])).join(' ')}`;
}
