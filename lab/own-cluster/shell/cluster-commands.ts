import { basename } from 'node:path/posix';
import { argumentsOf, textsOf, type ShellCommand } from '../model/shell-command.ts';

const changingCommands = [
  /pcs +(?:-\S+ +(?:\S+ +)?)*(?:"?\$|(?:resource|stonith|constraint|property|cluster|node|quorum|tag) )/,
  /crm (?:-\S+ )*(?:configure|resource|node|-f |--file)/,
  /cibadmin .*-(?:[CMRDPE]|-create|-modify|-replace|-delete|-patch|-erase)/,
  /crm_(?:attribute|resource|standby|shadow) /,
];
const changingCommand = new RegExp(
  String.raw`(?<![\w-])(?:${changingCommands.map(({ source }) => source).join('|')})`,
);

/** Returns a pattern for the arguments that begin with one of these commands. */
const oneOfCommands = (...commands: RegExp[]): RegExp =>
  new RegExp(`^(?:${commands.map(({ source }) => source).join('|')})(?: |$)`);

/** The commands of pcs that only print, that act once, or that set what has no part in a failover. */
const pcsWithoutChange = oneOfCommands(
  /\w*$|status|config(?! (?:checkpoint )?restore)|host|client|pcsd|qdevice|alert|acl/,
  /cluster (?:auth|cib|start|stop|enable|disable|destroy|sync|reload|verify|report|corosync|pcsd-status)/,
  /cluster config(?: show|$)/,
  /(?!cluster config)\w+ (?:show|list|config|status|describe|agents|providers|standards|relations|ref)/,
  /(?:resource|stonith) (?:cleanup|refresh|restart|failcount|debug-\w+|history|fence|confirm)/,
  /resource (?:op )?defaults(?: config|$)|property defaults|node (?:attribute|utilization)(?: [^\s=]+)?$/,
  /constraint (?:location|order|colocation|ticket)(?: show| config|$)/,
  /stonith level(?: config| verify|$)|stonith sbd (?:status|config|watchdog list)/,
  /quorum (?:device status|expected-votes|unblock)/,
);
const crmWithoutChange = oneOfCommands(
  /status|help/,
  /(?:configure|resource|node) (?:show|status|list|verify|cleanup|refresh|save|help)/,
  /resource (?:restart|reprobe|failcount|locate|scores|constraints|operations)/,
  /configure (?:get[_-]property|graph|ptest|simulate)|node (?:server|fence)/,
);
/** The options with which Pacemaker's own tools leave the configuration as it is. */
const toolsWithoutChange = new Map([
  [
    'crm_resource',
    /^(?:-[LlWYCRPqgaA]|--(?:list\S*|locate|why|cleanup|refresh|wait|restart|query-xml|get-\S+))$/,
  ],
  ['crm_attribute', /^(?:-G|--query|--get-value)$/],
  ['crm_standby', /^(?:-G|--query|--get-value)$/],
]);

/** The programs that only print their arguments or their input. */
const printers = ['echo', 'printf', 'logger', 'cat', ':'];
/** The programs to which `pcs` is the name of a package. */
const installers = ['yum', 'dnf', 'apt', 'apt-get', 'zypper', 'rpm', 'dpkg'];
/** The programs that run the command which follows their own arguments. */
const runners = ['timeout', 'watch', 'nice', 'time'];

/** Returns true if a text contains what looks like a command that changes Pacemaker's configuration. */
export const mentionsClusterChange = (text: string): boolean => changingCommand.test(text);

/** Returns the arguments of pcs, without `-f file` and the options that do not affect the result. */
export function pcsWordsOf<Word extends { text: string }>({ words }: { words: Word[] }): Word[] {
  return words.filter(
    ({ text }, n) => n > 0 && words[n - 1]?.text !== '-f' && !/^(?:-f$|--wait|--force)/.test(text),
  );
}

export const pcsArgumentsOf = (command: ShellCommand): string[] => textsOf(pcsWordsOf(command));

/** Returns the arguments of crm after its own options. */
export function crmWordsOf<Word extends { text: string }>({ words }: { words: Word[] }): Word[] {
  const first = words.findIndex(({ text }, n) => n > 0 && !text.startsWith('-'));
  return first < 0 ? [] : words.slice(first);
}

/**
 * Returns true if a command may change Pacemaker's configuration, itself or through a command that it is
 * given.
 */
export function changesCluster(command: ShellCommand): boolean {
  const { program, words, input, isPiped } = command;
  if (program === 'pcs') return pcsChangesCluster(command);
  const text = textsOf(words).join(' ');
  if (program === 'crm') {
    const statement = textsOf(crmWordsOf(command)).join(' ');
    if (crmWithoutChange.test(statement)) return false;
    return input !== undefined || mentionsClusterChange(text);
  }
  const inner = runners.includes(program) ? innerToolOf(command) : undefined;
  if (inner !== undefined) return changesCluster(inner);
  const harmlessOption = toolsWithoutChange.get(program);
  if (harmlessOption !== undefined && argumentsOf(command).some((word) => harmlessOption.test(word)))
    return false;
  const onlyPrints = printers.includes(program) && !isPiped && !text.includes('\n');
  if (onlyPrints || installers.includes(program)) return false;
  // What cat and tee pass on is judged where it arrives.
  const given = ['cat', 'tee'].includes(program) ? [] : textsOf(input?.lines ?? []);
  return [text, ...given].some(mentionsClusterChange);
}

function pcsChangesCluster(command: ShellCommand): boolean {
  const given = pcsArgumentsOf(command);
  if (given.includes('--help') || given.includes('-h')) return false;
  return !pcsWithoutChange.test(given.filter((word) => !word.startsWith('--')).join(' '));
}

/** Returns the call of a cluster tool among the arguments of a command. */
function innerToolOf(command: ShellCommand): ShellCommand | undefined {
  const first = command.words.findIndex(({ text }) => /^(?:\S*\/)?(?:pcs|crm|crm_\w+)$/.test(text));
  if (first < 0) return undefined;
  const words = command.words.slice(first);
  return { ...command, program: basename(words[0]?.text ?? ''), words };
}
