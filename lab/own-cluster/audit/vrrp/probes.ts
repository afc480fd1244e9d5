// Recognises the commands with which a check tests for something that a standby lacks.
import { basename } from 'node:path/posix';
import type { Released } from '../../shell/takeover-commands.ts';
import { argumentsOf, textsOf, type ShellCommand } from '../../model/shell-command.ts';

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

export function hasProcess({ kind, name }: Lack, process: string): boolean {
  const known = knownServices.find(({ unit }) => unit.test(name))?.processes ?? [];
  return kind === 'service' && [name, ...known].includes(basename(process));
}

/** @param before the previous command, whose output this one may read */
export function testsFor(lack: Lack, command: ShellCommand, before: ShellCommand | undefined): boolean {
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

/** Returns what a pipeline such as `pgrep nginx | wc -l` prints on a standby, if that is certain. */
export function outputWithout(lack: Lack, [first, ...rest]: readonly ShellCommand[]): string | undefined {
  if (first === undefined) return undefined;
  const text = argumentsOf(first).join(' ');
  const filters = rest.map(({ words }) => textsOf(words).join(' ')).join('|');
  const listed = first.program === 'ps' && /--no-head/.test(text) ? /-C ?(\S+)/.exec(text)?.[1] : undefined;
  const isProbe = listed === undefined ? testsFor(lack, first, undefined) : hasProcess(lack, listed);
  if (!isProbe) return undefined;
  if (first.program === 'systemctl')
    return text.startsWith('is-active') && filters === '' ? 'inactive' : undefined;
  if (!/^(?:ps|pgrep|pidof)$/.test(first.program)) return undefined;
  const counts = first.program === 'pgrep' && /(?:^| )-\w*c/.test(text);
  if (filters === '') return counts ? '0' : '';
  return /^wc -[lw]$/.test(filters) && !counts ? '0' : undefined;
}
