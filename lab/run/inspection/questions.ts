import type { Topic } from '../../results/cluster/inspection.ts';
import { guestScript, guestProgram, perlCommand } from '../../util/programs/guest-program.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';

/**
 * A command that only reads, and a function that reduces its output to what stays the same on a healthy
 * machine. The command exits with 0 only if its answer is complete; otherwise it prints the reason.
 */
export interface Question {
  command: string;
  read: (lines: readonly string[]) => string[];
}

export type Questions = Partial<Record<Topic, Question>>;

/**
 * When the healthy cluster was inspected, in seconds on the machine's own clock; `now` in that inspection
 * itself, and undefined if the clock could not be read.
 */
export type FilesSince = number | 'now' | undefined;

const script = (file: string): string => guestScript(new URL(file, import.meta.url));
const fail = (reason: string): string => `{ echo ${shellQuote(reason)} >&2; exit 1; }`;
const isRoot = '[ "$(id -u)" = 0 ]';
/** ss names the programs of other users only to root. */
const withoutRoot = 'not root';

const wordsOf = (line: string): string[] => line.trim().split(/\s+/);
const tidied = (lines: readonly string[]): string[] => lines.map((line) => wordsOf(line).join(' '));

/** Linux hands out the ports from here on at random, e.g. to rpc.mountd at each start. */
const firstRandomPort = 32_768;

/** Files that every boot or takeover rewrites, and the backups that usermod leaves. */
export const routineFiles =
  /^\/etc\/(?:lvm\/|mtab$|adjtime$|resolv\.conf$|ld\.so\.cache$|target\/)|-$|\/\.[^/]*$/;

/**
 * Returns the questions for any machine.
 * @param peers the addresses that the machine must reach: those of the clients, or of the service
 */
export function machineQuestions(peers: readonly string[], filesSince: FilesSince): Questions {
  return {
    address: {
      command: 'ip -o -4 address show scope global',
      read: (lines) => lines.map(wordsOf).map(([, device, , address]) => `${address} on ${device}`),
    },
    link: { command: 'ip -o link show', read: (lines) => lines.flatMap(linkOf) },
    route: { command: 'ip route show && ip rule show', read: tidied },
    ...(peers.length > 0 && {
      path: {
        command: peers.map(routeQuery).join('\n'),
        read: (lines) => lines.map((line) => line.replace(/ (?:src|uid) .*/, '')),
      },
    }),
    neighbour: { command: 'ip -4 neighbour show nud permanent', read: tidied },
    firewall: { command: `${script('in-kernel.sh')}\n${script('firewall.sh')}`, read: firewallRules },
    queue: {
      command: 'tc qdisc show',
      read: (lines) => tidied(lines.filter((line) => /^qdisc (?:netem|tbf|htb) /.test(line))),
    },
    hosts: { command: 'cat /etc/hosts', read: (lines) => tidied(lines).filter((line) => /^[^#]/.test(line)) },
    file: {
      command: changedFilesQuery(filesSince),
      read: (lines) => lines.filter((path) => path !== '/etc/hosts' && !routineFiles.test(path)),
    },
  };
}

export const serverQuestions: Questions = {
  listening: {
    // With PROC_ROOT, ss reads /proc. Otherwise it would load the module tcp_diag.
    command: `${isRoot} || echo ${withoutRoot}; PROC_ROOT=/proc ss -Hltnp`,
    read: (lines) => {
      const unnamed = lines[0] === withoutRoot ? '(program not known)' : 'kernel';
      return lines.filter((line) => line !== withoutRoot).flatMap((line) => listenerOf(line, unnamed));
    },
  },
  export: {
    command: [
      // A machine that has neither the program nor the kernel's NFS server exports nothing.
      'command -v exportfs >/dev/null || [ -e /proc/fs/nfsd/threads ] || exit 0',
      // Without root, exportfs cannot lock its table, and still exits with 0.
      `${isRoot} || ${fail('exportfs needs root')}`,
      'exportfs -s',
    ].join('\n'),
    read: tidied,
  },
  mount: {
    command: "sed -n '\\|^/dev/|p' /proc/mounts",
    read: (lines) => lines.map((line) => wordsOf(line).slice(0, 4).join(' ')),
  },
  full: {
    command: 'df -l -x tmpfs -x devtmpfs -x squashfs --output=pcent,ipcent,target',
    read: (lines) => lines.filter((line) => line.includes('100%')).map((line) => line.replace(/^[^/]*/, '')),
  },
  unit: { command: unitQuery('running'), read: unitNames },
  'failed-unit': { command: unitQuery('failed'), read: unitNames },
  'enabled-unit': {
    // systemctl list-unit-files would take seconds in an emulated machine.
    command: String.raw`printf '%s\n' /etc/systemd/system/*.wants/* /etc/systemd/system/*.requires/*`,
    read: (lines) => lines.filter((path) => !path.endsWith('*')).map((path) => path.replace(/.*\//, '')),
  },
  holder: {
    command: [
      `${isRoot} || ${fail('only root sees the open files of all processes')}`,
      perlCommand(guestProgram(new URL('mount-holders.pl', import.meta.url)), '/proc', '/sys'),
    ].join('\n'),
    read: tidied,
  },
  process: {
    command: [
      `[ -r /proc/1/stat ] || ${fail('/proc hides the processes of other users')}`,
      `${processQuery()} && sleep 0.3 && ${processQuery()}`,
    ].join('\n'),
    read: stuckProcesses,
  },
  disk: {
    command: ifInKernel('dm_mod', 'dm_table_create', 'dmsetup info -c --noheadings -o name,suspended'),
    read: (lines) =>
      lines.flatMap((line) => /^(.*):Suspended$/.exec(line)?.[1]?.concat(' is suspended') ?? []),
  },
  drbd: {
    command: ifInKernel('drbd', 'drbd_worker', 'drbdsetup events2 --now'),
    read: (lines) => lines.flatMap(drbdProblemOf),
  },
};

function ifInKernel(module: string, symbol: string, command: string): string {
  return `${script('in-kernel.sh')}\nif in_kernel ${module} ${symbol}; then ${command}; fi`;
}

function changedFilesQuery(since: FilesSince): string {
  if (since === undefined) return fail('the clock of the healthy machine could not be read');
  return since === 'now' ? 'true' : `find /etc /usr/local -xdev ! -type d -newerct @${since}`;
}

/** The kernel's answers without a route, and for one of the types unreachable, blackhole and prohibit. */
const noRoute = ['Network is unreachable', 'No route to host', 'Invalid argument', 'Permission denied'];

function routeQuery(address: string): string {
  const quoted = shellQuote(address);
  const patterns = noRoute.map((error) => `*'RTNETLINK answers: ${error}'*`).join(' | ');
  return [
    `{ said=$(ip -o route get ${quoted} 2>&1 >&3); } 3>&1 || case $said in`,
    `${patterns}) echo ${quoted} has no route ;;`,
    '*) echo "$said" >&2; exit 1 ;; esac',
  ].join('\n');
}

function unitQuery(state: string): string {
  return `systemctl list-units --type=service --state=${state} --no-legend --plain`;
}

function processQuery(): string {
  return 'ps -e -o state=,pid=,wchan:32=,comm=';
}

function linkOf(line: string): string[] {
  const [, name, flags = '', mtu] = /^\d+: ([^:@]+)\S* <([^>]*)> mtu (\d+)/.exec(line) ?? [];
  const mac = /link\/ether (\S+)/.exec(line)?.[1];
  if (name === undefined || mac === undefined) return [];
  const isUp = flags.split(',').includes('LOWER_UP');
  return [`${name} ${isUp ? 'up' : 'down'} mtu ${mtu} ${mac}`];
}

/**
 * Returns one line for each rule, after its hook, e.g. `input: tcp dport 2049 drop`. A chain without a hook
 * is named instead, and so is the family of a table that does not filter IPv4:
 * `chain web: tcp dport 80 drop`, `ip6 input: tcp dport 80 drop`. A small set is replaced with its elements.
 * Legacy iptables keeps its own notation.
 */
function firewallRules(lines: readonly string[]): string[] {
  const rules: string[] = [];
  let family = '';
  let chain = '';
  let legacyFamily = '';
  for (const line of withElementsOfSets(tidied(lines))) {
    const base = /^type \w+ hook (\w+) .*policy (\w+);/.exec(line);
    const legacyPolicy = /^:(\S+) DROP /.exec(line);
    if (line === 'legacy ip6') legacyFamily = 'ip6 ';
    else if (legacyPolicy !== null) rules.push(`${legacyFamily}-P ${legacyPolicy[1]} DROP`);
    else if (line.startsWith('table ')) family = /^table (?!ip |inet )(\w+ )/.exec(line)?.[1] ?? '';
    else if (line.startsWith('flags dormant')) family = 'dormant ';
    else if (line.startsWith('chain ')) chain = `${family}chain ${wordsOf(line)[1]}`;
    else if (line === '}') chain = '';
    else if (base !== null) {
      chain = `${family}${base[1]}`;
      if (base[2] !== 'accept') rules.push(`${chain}: policy ${base[2]}`);
    } else if (line.startsWith('-A ')) rules.push(`${legacyFamily}${line}`);
    else if (chain !== '' && line !== '') rules.push(`${chain}: ${line.replace(/\bcounter /, '')}`);
  }
  return rules;
}

const maxSetLength = 120;

/** The name of a set only has a meaning in its table. */
function withElementsOfSets(lines: readonly string[]): string[] {
  const tables = lines.join('\n').split(/\n(?=table )/);
  return tables.flatMap((table) => {
    const sets = [...table.matchAll(/^set (\S+) \{\n(?:[^{}\n]*\n)*?elements = (\{[^}]*\})/gm)];
    const elements = new Map(sets.map(([, name, list = '']) => [`@${name}`, list.replaceAll('\n', ' ')]));
    const resolved = table.replace(/@[\w./-]+/g, (name) => {
      const list = elements.get(name) ?? name;
      return list.length > maxSetLength ? name : list;
    });
    return resolved.split('\n');
  });
}

function listenerOf(line: string, unnamed: string): string[] {
  const local = wordsOf(line)[3] ?? '';
  const port = Number(local.slice(local.lastIndexOf(':') + 1));
  const program = /users:\(\("([^"]+)"/.exec(line)?.[1] ?? unnamed;
  return port < firstRandomPort ? [`${local} ${program}`] : [];
}

/** Leaves out the units that come and go with logins, and those that systemd starts on demand. */
function unitNames(lines: readonly string[]): string[] {
  return lines
    .flatMap((line) => wordsOf(line).slice(0, 1))
    .filter((name) => !/@|^systemd-|^dbus|^run-/.test(name));
}

/** Returns the processes that were stopped or blocked in the kernel in both of two samples. */
function stuckProcesses(lines: readonly string[]): string[] {
  const stuck = tidied(lines).filter((line) => /^[DT] /.test(line));
  const twice = stuck.filter((line, n) => stuck.indexOf(line) !== n);
  return twice.map(wordsOf).map(([state, , waitsIn, ...name]) => {
    const program = name.join(' ');
    return state === 'T' ? `${program} is stopped` : `${program} is blocked in ${waitsIn}`;
  });
}

/** Leaves out roles and lost connections, which every takeover changes. */
function drbdProblemOf(line: string): string[] {
  const resource = / name:(\S+)/.exec(line)?.[1];
  const problem = / (connection:StandAlone|disk:(?!UpToDate)\w+|suspended:(?!no\b)\S+)/.exec(line)?.[1];
  return problem === undefined ? [] : [`${resource} ${problem}`];
}
