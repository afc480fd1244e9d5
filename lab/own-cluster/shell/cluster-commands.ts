import { argumentsOf, textsOf, type ShellCommand } from './command.ts';

const changingCommands = [
  /pcs +(?:-\S+ +(?:\S+ +)?)*(?:"?\$|(?:resource|stonith|constraint|property|cluster|node|quorum|tag) )/,
  /crm (?:-\S+ )*(?:configure|resource|node|-f |--file)/,
  /cibadmin .*-(?:[CMRDPE]|-create|-modify|-replace|-delete|-patch|-erase)/,
  /crm_(?:attribute|resource|standby|shadow) /,
];
const changingCommand = new RegExp(
  String.raw`(?<![\w-])(?:${changingCommands.map(({ source }) => source).join('|')})`,
);

const pcsWithoutChange =
  /^(?:cluster (?:auth|cib|start|enable|status|verify|sync|destroy|stop)|host auth|status|config|\w+ (?:show|list|config|status|cleanup|refresh|describe|restart|agents|providers|standards))(?: |$)|^\w*$/;
const crmWithoutChange =
  /^(?:status|help|(?:configure|resource|node) (?:show|status|list|verify|cleanup|refresh|save))(?: |$)/;

/** The programs that only print their arguments or their input. */
const printers = ['echo', 'printf', 'logger', 'cat', ':'];

/** Returns true if a text contains what looks like a command that changes Pacemaker's configuration. */
export const mentionsClusterChange = (text: string): boolean => changingCommand.test(text);

/** Returns the arguments of pcs, without `-f file` and the options that do not affect the result. */
export function pcsArgumentsOf(command: ShellCommand): string[] {
  const all = argumentsOf(command);
  return all.filter((word, n) => word !== '-f' && all[n - 1] !== '-f' && !/^--(?:wait|force)/.test(word));
}

/** Returns the arguments of crm after its own options. */
export function crmWordsOf({ words }: ShellCommand): ShellCommand['words'] {
  const first = words.findIndex(({ text }, n) => n > 0 && !text.startsWith('-'));
  return first < 0 ? [] : words.slice(first);
}

/**
 * Returns true if a command may change Pacemaker's configuration, itself or through a command that it is
 * given.
 */
export function changesCluster(command: ShellCommand): boolean {
  const { program, words, input, isPiped } = command;
  if (program === 'pcs') return !pcsWithoutChange.test(pcsArgumentsOf(command).join(' '));
  const text = textsOf(words).join(' ');
  if (program === 'crm') {
    const statement = textsOf(crmWordsOf(command)).join(' ');
    if (crmWithoutChange.test(statement)) return false;
    return input !== undefined || mentionsClusterChange(text);
  }
  const onlyPrints = printers.includes(program) && !isPiped && !text.includes('\n');
  if (onlyPrints) return false;
  // What cat and tee pass on is judged where it arrives.
  const given = ['cat', 'tee'].includes(program) ? [] : textsOf(input?.lines ?? []);
  return [text, ...given].some(mentionsClusterChange);
}
