// What becomes of a check that is written for a shell, or lacks its quotes. keepalived 2 starts the program
// itself, and passes all other words to it.
import { memoised } from '../../../util/memoised.ts';
import { commandOf, type Command } from '../../formats/keepalived/commands.ts';
import type { Call, Keepalived } from '../../model/keepalived.ts';
import { optionOf, type Place } from '../../source.ts';
import { usesShell, type Installed } from './release.ts';

export interface Defect {
  /** With `ignored`, keepalived finds no such program, and drops the check. */
  effect: 'fails' | 'fails-on-debian' | 'ignored' | 'unknown';
  /** A whole sentence. */
  reason: string;
  remedy: string;
  at: Place;
}

/** These fail if they get arguments such as `|` or `>`. */
const strictPrograms =
  /^(?:pgrep|pkill|killall|kill|curl|wget|test|\[|ps|ss|ip|mountpoint|cat|ls|ping|nc|ncat)$/;
/** These fail if they get no arguments. */
const needArguments =
  /^(?:pgrep|pkill|killall|kill|pidof|curl|wget|test|\[|mountpoint|ping|nc|ncat|grep|service)$/;
/** Matches what only a shell can run, and a command in typographic quotes. */
const noProgram = /^(?:\[\[|if|for|while|case|exit|exec|cd|source|\.|!)$|^[({“”‘’„]|^\w+=/;
/** Matches redirections, and commands that only repeat the exit code. */
const withoutEffect = /^(?: ?(?:[\d&]?>>? ?[^\s|;]+|\|\| exit [1-9]\d*|&& exit 0|; exit \$\?))+$/;

/** Matches a line that stops keepalived. */
export const stopCommand =
  /^[^#\n]*(?:(?:stop|kill(?!\w* +-0\b))[^#\n]*keepalived|keepalived(?:\.service)? +stop)/m;

const useScript = "Move the command into a script, or run it with /bin/sh -c '...'.";

const callsByCheck = memoised(({ calls, checks }: Keepalived) => {
  const byPlace = new Map(calls.map((call) => [call.option.at, call]));
  // Of two checks with one name, the first counts.
  const entries = checks.toReversed().map(({ name, options }) => {
    const option = optionOf(options, 'script');
    return [name, option && byPlace.get(option.at)] as const;
  });
  return new Map(entries);
});

/** Returns what the vrrp_script of this name runs. */
export const callOfCheck = (keepalived: Keepalived, name: string): Call | undefined =>
  callsByCheck(keepalived).get(name);

export function defectOf(
  keepalived: Keepalived,
  name: string,
  { release, system }: Installed,
): Defect | undefined {
  const call = callOfCheck(keepalived, name);
  if (call === undefined || usesShell(release)) return undefined;
  const { at } = call.option;
  const command = commandOf(call.option);
  const { program, words, shellWords, outside } = command;
  const [first = ''] = words;
  if (noProgram.test(first)) {
    const remedy = /^[“”‘’„]/.test(first) ? 'Replace the typographic quotes with plain ones.' : useScript;
    return {
      effect: 'ignored',
      reason: `It runs checks without a shell, and finds no program '${first}'.`,
      remedy,
      at,
    };
  }
  if (outside.length > 0) {
    const reason = `The command is not in quotes, so keepalived runs ${program} without '${outside.join(' ')}'.`;
    const effect = words.length === 1 && needArguments.test(program) ? 'fails' : 'unknown';
    return { effect, reason, remedy: 'Put the command and its arguments in double quotes.', at };
  }
  if (shellWords.length === 0 || ignoresShellWords(command, call))
    return defectOnDebian(call, keepalived, system);
  const rest = shellWords.join(' ');
  const reason = `keepalived 2 runs checks without a shell, so ${program} gets '${rest}' as arguments.`;
  // With -l, as in `| wc -l`, kill and killall only list the signals.
  const listsSignals = program.startsWith('kill') && shellWords.includes('-l');
  const effect = strictPrograms.test(program) && !listsSignals ? 'fails' : 'unknown';
  return { effect, reason, remedy: withoutEffect.test(rest) ? `Remove '${rest}'.` : useScript, at };
}

/** Returns the defect of a check that works only on other systems, such as Red Hat's. */
function defectOnDebian(
  { option }: Call,
  { globals }: Keepalived,
  system: string | undefined,
): Defect | undefined {
  if (system !== undefined && !/Debian|Ubuntu/.test(system)) return undefined;
  const isSure = /Debian\D+(?:9|1[0-3])\b|Ubuntu (?:1\d|2[0-4])\./.test(system ?? '');
  const effect = isSure ? 'fails' : 'fails-on-debian';
  const { program, words } = commandOf(option);
  const { at } = option;
  if (program === 'pidof' && optionOf(globals, 'use_symlink_paths') === undefined) {
    const reason =
      'On Debian and Ubuntu, pidof is a link to killall5, and keepalived runs it under that name.';
    return { effect, reason, remedy: "Use 'pgrep -x' instead.", at };
  }
  if (!/^< ?\/dev\/tcp\//.test(words.join(' '))) return undefined;
  const reason = 'On Debian and Ubuntu, /bin/sh does not know /dev/tcp.';
  return { effect, reason, remedy: "Run the command with /bin/bash -c '...'.", at };
}

/** pidof and `systemctl is-active` succeed if any one of their arguments runs. */
function ignoresShellWords({ program, words, shellWords }: Command, { scripts }: Call): boolean {
  const isShell = /^(?:ba|da)?sh$/.test(program) && words.length > 2;
  const asksSystemd = program === 'systemctl' && words.includes('is-active');
  const isTolerant = program === 'pidof' || asksSystemd || isShell || scripts.length > 0;
  return isTolerant && withoutEffect.test(shellWords.join(' '));
}
