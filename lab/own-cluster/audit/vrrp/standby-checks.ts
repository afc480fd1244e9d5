// Finds the checks that surely fail on a standby, because they test what only the master has: its addresses,
// or what the notify scripts stop, unmount or demote.
import { memoised } from '../../../util/memoised.ts';
import { subjectOf, type Call, type Instance, type Keepalived } from '../../model/keepalived.ts';
import { releasedBy } from '../../shell/takeover-commands.ts';
import { argumentsOf, textsOf, type ShellCommand } from '../../model/shell-command.ts';
import { readScript } from '../../shell/read-script.ts';
import { valueOf, wordPattern } from '../../source.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import { bodyOf, callOfCheck } from './check-commands.ts';
import { stopCommand } from './check-questions.ts';
import { hasProcess, outputWithout, testsFor, type Lack } from './probes.ts';
import { addressEntries, type Tracked } from './tracking.ts';

export function lacksOfStandby({ calls, options }: Instance): Lack[] {
  const released = releasedBy(calls.flatMap(({ commandsIn }) => commandsIn.BACKUP));
  return [
    ...released.flatMap(({ kind, name, isCertain }) => {
      if (!isCertain) return [];
      return name === undefined && kind !== 'drbd' ? [] : { kind, name: name ?? 'all' };
    }),
    ...addressEntries(options).map((each): Lack => ({ kind: 'address', name: subjectOf(each) })),
  ];
}

export interface StandbyFailure {
  tracked: Tracked;
  lack: Lack;
  /** True if the check then stops keepalived, so that its weight does not matter. */
  stopsKeepalived: boolean;
}

/** Returns why a check or a tracked process fails on a standby, if that is certain. */
export function standbyFailureOf(
  tracked: Tracked,
  lacks: readonly Lack[],
  keepalived: Keepalived,
): StandbyFailure | undefined {
  const { kind, name } = tracked;
  if (kind === 'process') {
    const process =
      valueOf(keepalived.processes.find((each) => each.name === name)?.options, 'process') ?? '';
    const lack = lacks.find((each) => hasProcess(each, process.replace(/ .*/, '')));
    return lack && { tracked, lack, stopsKeepalived: false };
  }
  const call = kind === 'check' ? callOfCheck(keepalived, name) : undefined;
  const check = call && checkOf(call);
  if (check === undefined) return undefined;
  for (const lack of lacks.filter((each) => each.kind !== 'address' || check.text.includes(each.name))) {
    const text = withFailedProbes(withOutputs(check, lack), lack);
    const result = text === check.text ? undefined : resultOf(reachedIn(text));
    if (result !== undefined) return { tracked, lack, stopsKeepalived: result === 'stops-keepalived' };
  }
  return undefined;
}

/** A check as one shell script, which ends with `exit`. */
interface Check {
  text: string;
  commands: ShellCommand[];
}

const checkOf = memoised((call: Call): Check | undefined => {
  const body = bodyOf(call);
  if (body === undefined) return undefined;
  const text = `own_check() {\n${body.text}\n}\nif own_check ${body.given.map(shellQuote).join(' ')}; then exit 0; else exit 1; fi`;
  return { text, commands: reachedIn(text) };
});

function reachedIn(text: string): ShellCommand[] {
  const { commands, gaps } = readScript(text);
  return gaps.length > 0 ? [] : commands.filter(({ runs }) => runs !== 'never');
}

/** Replaces substitutions such as `$(pgrep -c nginx)` with what they print on a standby. */
function withOutputs(check: Check, lack: Lack): Check {
  const text = check.text.replace(
    /\$\(([^()\n]*)\)|`([^`\n]*)`/g,
    (whole, inner?: string, quoted?: string) =>
      outputWithout(lack, reachedIn(inner ?? quoted ?? '')) ?? whole,
  );
  return text === check.text ? check : { text, commands: reachedIn(text) };
}

/** Replaces the commands that fail on a standby with `false`. */
function withFailedProbes({ text, commands }: Check, lack: Lack): string {
  const probes = commands.filter((command, n) => testsFor(lack, command, commands[n - 1]));
  const lines = text.split('\n');
  for (const probe of probes) {
    const { program, words, line, lastLine } = probe;
    const onLine = commands.filter((each) => each.line === line);
    // The first use of the program on that line must be the probe itself.
    if (onLine.find((each) => each.program === program) !== probe) continue;
    const name = new RegExp(`(?:exec +)?${wordPattern(words[0]?.text ?? '')}`);
    lines[line - 1] = lines[line - 1]?.replace(name, 'false') ?? '';
    const next = lines.findIndex((each, n) => n >= lastLine && /^\s*[^\s#]/.test(each));
    if (onLine.at(-1) === probe && next >= 0) lines[next] = lines[next]?.replace('$?', '1') ?? '';
  }
  return lines.join('\n');
}

/** Returns how a check with these commands surely ends; undefined if it may succeed. */
function resultOf(commands: readonly ShellCommand[]): 'fails' | 'stops-keepalived' | undefined {
  const textOf = ({ words }: ShellCommand): string => textsOf(words).join(' ');
  const isCheckOrMessage =
    /^(?:|false|true|:|\[|test|exit|set|echo|printf|logger|date|sleep|grep|wc|ip|ifconfig|df)$/;
  const actions = commands.filter(({ program }) => !isCheckOrMessage.test(program));
  const stops = actions.filter((each) => stopCommand.test(textOf(each)));
  const isQuery = (each: ShellCommand): boolean =>
    /^(?:\S*\/)?(?:drbdadm role|pgrep|pidof|curl|systemctl is-active|mount$)\b/.test(textOf(each));
  // Any other command may start the service again.
  if (actions.some((each) => !stops.includes(each) && !isQuery(each))) return undefined;
  if (stops.some(({ runs }) => runs === 'always')) return 'stops-keepalived';
  const codes = commands
    .filter(({ program }) => program === 'exit')
    .map((each) => argumentsOf(each)[0] ?? '');
  return codes.length > 0 && codes.every((code) => /^[1-9]\d*$/.test(code)) ? 'fails' : undefined;
}
