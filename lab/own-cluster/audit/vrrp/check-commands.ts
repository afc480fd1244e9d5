// Whether a check can start, pass and fail. keepalived 2 starts the program itself, and passes all other words
// to it.
import { memoised } from '../../../util/memoised.ts';
import { commandOf, type Command } from '../../formats/keepalived/commands.ts';
import type { Call, Keepalived } from '../../model/keepalived.ts';
import { isOtherLanguage } from '../../formats/keepalived/scripts.ts';
import { optionOf, valueOf, type Place } from '../../source.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import { doubtAbout, tryByHand, type Invocation } from './check-doubts.ts';
import { behaviourOf, type CheckBody } from './check-result.ts';
import { obstacleToStart } from './script-start.ts';
import { usesShell, type Installed, type Release } from './release.ts';

export interface Defect {
  /** With `ignored`, keepalived finds no such program, and drops the check. With `passes`, it never fails. */
  effect: 'passes' | 'fails' | 'fails-on-debian' | 'ignored' | 'unknown';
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

/** Returns undefined only for a check that is known to work, or whose script is not among the files. */
export function defectOf(keepalived: Keepalived, name: string, installed: Installed): Defect | undefined {
  const call = callOfCheck(keepalived, name);
  if (call === undefined) return undefined;
  return defectsOf(call).getOrInsertComputed(
    JSON.stringify([installed.release, installed.system]),
    () =>
      defectOfCommandLine(call, keepalived, installed) ??
      withCaution(
        defectOfStart(call, installed) ?? defectOfBody(call, settingsOf(keepalived, name), installed),
      ),
  );
}

/** A check that starts to work can move the address, or leave no master. */
function withCaution(defect: Defect | undefined): Defect | undefined {
  if (defect === undefined || defect.remedy === tryByHand) return defect;
  return {
    ...defect,
    remedy: `${defect.remedy} Try any change by hand on each server, before keepalived gets it.`,
  };
}

/** Each instance asks again about the checks that it tracks. */
const defectsOf = memoised((_: Call) => new Map<string, Defect | undefined>());

type Settings = Pick<Invocation, 'user' | 'timeoutSeconds'>;

function settingsOf({ checks, globals }: Keepalived, name: string): Settings {
  const options = checks.find((each) => each.name === name)?.options;
  const user = valueOf(options, 'user') ?? valueOf(globals, 'script_user');
  const timeout = valueOf(options, 'timeout') ?? valueOf(options, 'interval') ?? '1';
  return { user: user?.split(' ')[0], timeoutSeconds: Number(timeout) };
}

function defectOfStart(call: Call, { release }: Installed): Defect | undefined {
  const obstacle = obstacleToStart(call);
  if (obstacle === undefined) return undefined;
  const { isCertain, reason, remedy, at } = obstacle;
  if (!isCertain || usesShell(release)) return { effect: 'unknown', reason, remedy, at };
  const counted = 'keepalived cannot start it, and counts that as a success.';
  return { effect: 'passes', reason: `${reason} ${counted}`, remedy, at };
}

/** A check as a shell script, with the shell that runs it; empty for a single program. */
type Body = CheckBody & { shell: string };

/** Returns undefined if the script of the check is missing, or is in another language. */
export function bodyOf({ option, scripts }: Call, release?: Release): Body | undefined {
  const { program, words, shellWords } = commandOf(option);
  const shellIn = (text: string): string => /\b(?:ba|da|k|z)?sh\b/.exec(text)?.[0] ?? '';
  const script = scripts.find(({ at }) => at === option.at);
  if (script !== undefined) {
    const { source } = script;
    if (source === undefined || isOtherLanguage(source)) return undefined;
    const index = words.indexOf(script.text);
    const shell = shellIn(index > 0 ? words.slice(0, index).join(' ') : source.text.replace(/\n[^]*/, ''));
    return { text: source.text, given: words.slice(index + 1), shell };
  }
  if (/^(?:ba|da)?sh$/.test(program) && words[1] === '-c')
    return { text: words[2] ?? '', given: words.slice(4), shell: program };
  const quoted = words.map(shellQuote);
  if (!usesShell(release)) return { text: quoted.join(' '), given: [], shell: '' };
  return { text: [...quoted, ...shellWords].join(' '), given: [], shell: 'sh' };
}

function defectOfBody(call: Call, settings: Settings, { release, system }: Installed): Defect | undefined {
  const { value, at } = call.option;
  const script = call.scripts.find((each) => each.at === at);
  const isMissing = script !== undefined && script.source === undefined;
  if (isMissing || opensConnection.test(value)) return undefined;
  const unknown = (reason: string): Defect => ({ effect: 'unknown', reason, remedy: tryByHand, at });
  const body = bodyOf(call, release);
  if (body === undefined) return unknown(`${script?.text ?? ''} is not a shell script.`);
  // With release 1, what follows the name of a script may change its result.
  const rest = commandOf(call.option).shellWords.join(' ');
  if (script !== undefined && rest !== '' && !withoutEffect.test(rest))
    return unknown('Other commands follow its script.');
  const doubt = doubtAbout(body, {
    shellCommand: body.shell === '' ? '' : value,
    path: script?.text,
    mayBeDash: body.shell === 'dash' || (body.shell === 'sh' && mayBeDebian(system)),
    ...settings,
  });
  if (doubt !== undefined) return { effect: 'unknown', ...doubt, at };
  const subject = script?.text ?? 'The command';
  const remedy =
    'Make it exit with 0 while the service runs, also on a standby, and with 1 when it has stopped.';
  switch (behaviourOf(body)) {
    case 'works':
      return undefined;
    case 'always-passes':
      return {
        effect: 'passes',
        reason: `${subject} always exits with 0, and keepalived ignores what it prints.`,
        remedy,
        at,
      };
    case 'always-fails':
      return { effect: 'fails', reason: `${subject} never exits with 0.`, remedy, at };
    case undefined:
      return unknown('Its exit code does not plainly follow from a usual test of a service.');
  }
}

const mayBeDebian = (system: string | undefined): boolean =>
  system === undefined || /Debian|Ubuntu/.test(system);

/** keepalived passes this one command to a shell. */
const opensConnection = /^< ?\/dev\/tcp\//;

/** Finds a check that is written for a shell, or lacks its quotes. */
function defectOfCommandLine(
  call: Call,
  keepalived: Keepalived,
  { release, system }: Installed,
): Defect | undefined {
  if (usesShell(release)) return undefined;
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
  if (!mayBeDebian(system)) return undefined;
  const isSure = /Debian\D+(?:9|1[0-3])\b|Ubuntu (?:1\d|2[0-4])\./.test(system ?? '');
  const effect = isSure ? 'fails' : 'fails-on-debian';
  const { program, words } = commandOf(option);
  const { at } = option;
  if (program === 'pidof' && optionOf(globals, 'use_symlink_paths') === undefined) {
    const reason =
      'On Debian and Ubuntu, pidof is a link to killall5, and keepalived runs it under that name.';
    return { effect, reason, remedy: "Use 'pgrep -x' instead.", at };
  }
  if (!opensConnection.test(words.join(' '))) return undefined;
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
