import type { Topic } from '../../results/cluster/inspection.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';

/**
 * A command that only reads and exits with 0, and a function that reduces its output to what stays the same
 * on a healthy machine.
 */
export interface Question {
  command: string;
  read: (lines: readonly string[]) => string[];
}

export type Questions = Partial<Record<Topic, Question>>;

const wordsOf = (line: string): string[] => line.trim().split(/\s+/);
const tidied = (lines: readonly string[]): string[] => lines.map((line) => wordsOf(line).join(' '));

/** Linux hands out the ports from here on at random, e.g. to rpc.mountd at each start. */
const firstRandomPort = 32_768;

/** Files that every boot or takeover rewrites, and the backups that usermod leaves. */
const routineFiles = /^\/etc\/(?:lvm\/|mtab$|adjtime$|resolv\.conf$|ld\.so\.cache$|target\/)|-$|\/\.[^/]*$/;

/**
 * Returns the questions for any machine.
 * @param peers the addresses that the machine must reach: those of the clients, or of the service
 * @param sinceSeconds when the healthy cluster was inspected, on the clock of this machine
 */
export function machineQuestions(peers: readonly string[], sinceSeconds: number | undefined): Questions {
  const changedFiles = `find /etc /usr/local -xdev ! -type d -newerct @${sinceSeconds ?? 0}`;
  return {
    address: {
      command: 'ip -o -4 address show scope global',
      read: (lines) => lines.map(wordsOf).map(([, device, , address]) => `${address} on ${device}`),
    },
    link: { command: 'ip -o link show', read: (lines) => lines.flatMap(linkOf) },
    route: { command: 'ip route show && ip rule show', read: tidied },
    path: {
      command: peers.map(routeQuery).join('; '),
      read: (lines) => lines.map((line) => line.replace(/ (?:src|uid) .*/, '')),
    },
    neighbour: { command: 'ip -4 neighbour show nud permanent', read: tidied },
    firewall: {
      // Both programs would load their kernel modules, so ask only those that are in use.
      command: [
        '{ [ ! -d /sys/module/nf_tables ] || nft -s list ruleset || iptables-save; }',
        '{ [ ! -d /sys/module/iptable_filter ] || iptables-legacy-save || iptables-save; }',
      ].join(' && '),
      read: firewallRules,
    },
    queue: {
      command: 'tc qdisc show',
      read: (lines) => tidied(lines.filter((line) => /^qdisc (?:netem|tbf|htb) /.test(line))),
    },
    hosts: { command: 'cat /etc/hosts', read: (lines) => tidied(lines).filter((line) => /^[^#]/.test(line)) },
    file: {
      command: sinceSeconds === undefined ? 'true' : changedFiles,
      read: (lines) => lines.filter((path) => path !== '/etc/hosts' && !routineFiles.test(path)),
    },
  };
}

export const serverQuestions: Questions = {
  listening: { command: 'ss -Hltnp', read: (lines) => lines.flatMap(listenerOf) },
  export: { command: 'exportfs -s', read: tidied },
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
  process: { command: `${processQuery()} && sleep 0.3 && ${processQuery()}`, read: stuckProcesses },
  disk: {
    command: '[ ! -d /sys/module/dm_mod ] || dmsetup info -c --noheadings -o name,suspended',
    read: (lines) =>
      lines.flatMap((line) => /^(.*):Suspended$/.exec(line)?.[1]?.concat(' is suspended') ?? []),
  },
  drbd: {
    command: '[ ! -d /sys/module/drbd ] || drbdsetup events2 --now',
    read: (lines) => lines.flatMap(drbdProblemOf),
  },
};

function routeQuery(address: string): string {
  const quoted = shellQuote(address);
  return `ip -o route get ${quoted} || echo ${quoted} has no route`;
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
 * `chain web: tcp dport 80 drop`, `ip6 input: tcp dport 80 drop`.
 */
export function firewallRules(lines: readonly string[]): string[] {
  const rules: string[] = [];
  let family = '';
  let chain = '';
  for (const line of tidied(lines)) {
    const base = /^type \w+ hook (\w+) .*policy (\w+);/.exec(line);
    if (line.startsWith('table ')) family = /^table (?!ip |inet )(\w+ )/.exec(line)?.[1] ?? '';
    else if (line.startsWith('flags dormant')) family = 'dormant ';
    else if (line.startsWith('chain ')) chain = `${family}chain ${wordsOf(line)[1]}`;
    else if (line === '}') chain = '';
    else if (base !== null) {
      chain = `${family}${base[1]}`;
      if (base[2] !== 'accept') rules.push(`${chain}: policy ${base[2]}`);
    } else if (line.startsWith('-A ')) rules.push(line);
    else if (chain !== '' && line !== '') rules.push(`${chain}: ${line.replace(/\bcounter /, '')}`);
  }
  return rules;
}

function listenerOf(line: string): string[] {
  const local = wordsOf(line)[3] ?? '';
  const port = Number(local.slice(local.lastIndexOf(':') + 1));
  const program = /users:\(\("([^"]+)"/.exec(line)?.[1] ?? 'kernel';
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
