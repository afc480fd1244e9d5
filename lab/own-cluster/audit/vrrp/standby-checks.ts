// Finds the checks that surely fail on a standby, because they test what only the master has: its addresses,
// or what the notify scripts stop, unmount or demote.
import { memoised } from '../../../util/memoised.ts';
import { basename } from 'node:path/posix';
import { commandOf } from '../../formats/keepalived-commands.ts';
import { isOtherLanguage, type Call } from '../../formats/keepalived-scripts.ts';
import { subjectOf } from '../../formats/keepalived-blocks.ts';
import type { Instance, Keepalived } from '../../formats/keepalived.ts';
import { releasedBy, type Released } from '../../formats/notify-scripts.ts';
import { argumentsOf, type ShellCommand } from '../../shell/command.ts';
import { readScript } from '../../shell/read-script.ts';
import { valueOf, wordPattern } from '../../source.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import { callOfCheck } from './check-commands.ts';
import { addressEntries, type Tracked } from './tracking.ts';

/** Something that a standby lacks. */
export interface Lack {
  kind: Released['kind'] | 'address';
  name: string;
}

/** The processes and ports of services, where they are well known. */
const knownServices = [
  { unit: /^nginx$/, processes: [], ports: ['80', '443'] },
  { unit: /^(?:apache2|httpd)$/, processes: [], ports: ['80', '443'] },
  { unit: /^nfs(?:-server|-kernel-server)?$/, processes: ['nfsd', 'rpc.mountd'], ports: ['2049'] },
  { unit: /^(?:smbd?|samba)$/, processes: ['smbd'], ports: ['445'] },
  { unit: /^(?:mysqld?|mariadb)$/, processes: ['mysqld', 'mariadbd'], ports: ['3306'] },
  { unit: /^postgresql/, processes: ['postgres', 'postmaster'], ports: ['5432'] },
];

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

/** Returns what makes a check or a tracked process fail on a standby, if that is certain. */
export function lackBehind(
  { kind, name }: Tracked,
  lacks: readonly Lack[],
  keepalived: Keepalived,
): Lack | undefined {
  if (kind === 'process') {
    const process =
      valueOf(keepalived.processes.find((each) => each.name === name)?.options, 'process') ?? '';
    return lacks.find((lack) => hasProcess(lack, process.replace(/ .*/, '')));
  }
  const call = kind === 'check' ? callOfCheck(keepalived, name) : undefined;
  const check = call && checkOf(call);
  if (check === undefined) return undefined;
  const { commands } = check;
  const tested = commands.map((command, n) => lacks.find((lack) => testsFor(lack, command, commands[n - 1])));
  const probes = commands.filter((_, n) => tested[n] !== undefined);
  return probes.length > 0 && failsWith(probes, check) ? tested.find(Boolean) : undefined;
}

/** A check as one shell script, which ends with `exit`. */
interface Check {
  text: string;
  commands: ShellCommand[];
}

const checkOf = memoised((call: Call): Check | undefined => {
  const { program, words } = commandOf(call.option);
  const [script] = call.scripts;
  const isInline = /^(?:ba|da)?sh$/.test(program) && words[1] === '-c';
  const direct = isInline ? words[2] : words.map(shellQuote).join(' ');
  const source = script?.source === undefined || isOtherLanguage(script.source) ? undefined : script.source;
  const body = script === undefined ? direct : source?.text;
  const given = script === undefined ? [] : words.slice(words.indexOf(script.text) + 1);
  const text = `own_check() {\n${body ?? ''}\n}\nif own_check ${given.map(shellQuote).join(' ')}; then exit 0; else exit 1; fi`;
  return body === undefined ? undefined : { text, commands: reachedIn(text) };
});

function reachedIn(text: string): ShellCommand[] {
  const { commands, gaps } = readScript(text);
  return gaps.length > 0 ? [] : commands.filter(({ runs }) => runs !== 'never');
}

/** Returns true if a check cannot succeed once these commands fail. */
function failsWith(probes: readonly ShellCommand[], { text, commands }: Check): boolean {
  const programs = new Set(probes.map(({ program }) => program));
  const lines = text.split('\n');
  // Another use of the same program on that line, such as a restart, might change the result.
  const isAlone = (probe: ShellCommand): boolean =>
    commands.every(
      (each) => each.line !== probe.line || !programs.has(each.program) || probes.includes(each),
    );
  if (!probes.every(isAlone)) return false;
  for (const { words, line, lastLine } of probes) {
    const name = new RegExp(`(?:exec +)?${wordPattern(words[0]?.text ?? '')}`);
    lines[line - 1] = lines[line - 1]?.replace(name, 'false') ?? '';
    const next = lines.findIndex((each, n) => n >= lastLine && /^\s*[^\s#]/.test(each));
    const endsStatement = commands.findLast((each) => each.line === line)?.words === words;
    if (endsStatement && next >= 0) lines[next] = lines[next]?.replace('$?', '1') ?? '';
  }
  const reached = reachedIn(lines.join('\n'));
  const exits = reached.filter(({ program }) => program === 'exit');
  const mayRestart = reached.some((each) => argumentsOf(each).some((word) => /^(?:re)?start$/.test(word)));
  return (
    !mayRestart && exits.length > 0 && exits.every((each) => /^[1-9]\d*$/.test(argumentsOf(each)[0] ?? ''))
  );
}

function hasProcess({ kind, name }: Lack, process: string): boolean {
  const known = knownServices.find(({ unit }) => unit.test(name))?.processes ?? [];
  return kind === 'service' && [name, ...known].includes(basename(process));
}

/** @param before the previous command, whose output this one may read */
function testsFor(lack: Lack, command: ShellCommand, before: ShellCommand | undefined): boolean {
  const { program, isRemote, words } = command;
  const given = argumentsOf(command);
  const operands = given.filter((each) => !each.startsWith('-'));
  if (isRemote || !words.every(({ isKnown }) => isKnown)) return false;
  if (/^e?grep$/.test(program)) {
    const isPlain = operands.length === 1 && given.every((each) => !/^-\w*[vc]/.test(each));
    return isPlain && before?.isPiped === true && showsOnlyOnMaster(lack, before, operands[0] ?? '');
  }
  if (lack.kind === 'mount') return /^(?:mountpoint|findmnt)$/.test(program) && operands.join() === lack.name;
  return lack.kind === 'service' && testsService(lack, command, operands);
}

function showsOnlyOnMaster({ kind, name }: Lack, source: ShellCommand, pattern: string): boolean {
  const plain = pattern.replace(/\\|^\^|^inet6? |\/\d*$/g, '').trim();
  if (kind === 'address') return /^(?:ip|ifconfig)$/.test(source.program) && plain === name;
  if (kind === 'mount') return /^(?:mount|df)$/.test(source.program) && plain === name;
  // DRBD 8.4 also prints the role of the peer, as in Secondary/Primary.
  const [verb, resource] = argumentsOf(source);
  const asksRole = source.program === 'drbdadm' && verb === 'role' && ['all', resource].includes(name);
  return kind === 'drbd' && asksRole && /^(?:\^Primary|\^?Primary\/\w*)$/.test(pattern);
}

function testsService(lack: Lack, command: ShellCommand, operands: readonly string[]): boolean {
  const { program, words } = command;
  const text = operands.join(' ').replace(/\.service\b/, '');
  if (program === 'systemctl') return [`is-active ${lack.name}`, `status ${lack.name}`].includes(text);
  if (program === 'service') return text === `${lack.name} status`;
  if (words[0]?.text === `/etc/init.d/${lack.name}`) return text === 'status';
  const given = argumentsOf(command);
  // With -f, pgrep may find the check itself.
  const findsProcess =
    (/^(?:pgrep|pidof)$/.test(program) && !given.some((each) => /^-\w*[fv]/.test(each))) ||
    (/^(?:killall|pkill)$/.test(program) && given.includes('-0'));
  if (findsProcess) return operands.length === 1 && hasProcess(lack, text);
  const port = /^(?:curl|wget|nc|ncat)$/.test(program) ? localPortIn(text) : undefined;
  return knownServices.some(({ unit, ports }) => unit.test(lack.name) && ports.includes(port ?? ''));
}

/** Returns the port of this server that a command connects to, as in `http://localhost/` or `localhost 2049`. */
export function localPortIn(text: string): string | undefined {
  const [found, scheme, port] =
    /(?:(https?):\/\/|\b)(?:localhost|127\.0\.0\.1)(?:[: ](\d+)\b)?/.exec(text) ?? [];
  if (found === undefined) return undefined;
  return port ?? (scheme === 'https' ? '443' : '80');
}
