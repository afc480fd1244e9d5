// The commands that make the edits of a patch take effect in the running cluster.
import type { Configuration } from '../../cluster.ts';
import { secondsOf, sourcesOf, valueOf, type Source } from '../../source.ts';
import { reloadCommand, whyTwoReloads } from '../../../software/corosync/reload.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import { secretStandIn } from '../../../util/text/secrets.ts';
import { notTried, type Command } from '../change.ts';
import { editsOfKind, isCibEdit, type Edit } from '../../formats/edit.ts';
import { corosyncCheck } from './corosync-check.ts';
import { changesNfsTimes, nfsCommands } from './nfs.ts';
import { pacemakerCommands } from './pacemaker.ts';

/** Returns the commands in a safe order. For example, dopd must run before DRBD calls it. */
export function commandsFor(configuration: Configuration, edits: readonly Edit[]): Command[] {
  return [
    ...corosyncCommands(configuration, edits),
    ...heartbeatCommands(configuration, edits),
    ...keepalivedCommands(configuration, edits),
    ...drbdCommands(configuration, edits),
    ...pacemakerCommands(
      configuration,
      edits.filter(isCibEdit).filter((each) => !changesNfsTimes(each, edits)),
    ),
    ...nfsCommands(configuration, edits),
    ...clientCommands(edits),
  ];
}

/** Asks the user to edit a file on the servers. A collected copy must not replace it if it has lost its secrets. */
function editFirst(what: string, edits: readonly string[], sources: readonly Source[]): string {
  const hasSecrets = sources.some(({ text }) => text.includes(secretStandIn));
  const warning = hasSecrets
    ? ` Do not copy a file there in which '${secretStandIn}' stands for a secret.`
    : '';
  return `First edit ${what} on every server: ${edits.join('; ')}.${warning}`;
}

const pairsOf = (edits: readonly { name: string; value: string }[]): string[] =>
  edits.map(({ name, value }) => `${name} ${value}`);

function corosyncCommands(configuration: Configuration, all: readonly Edit[]): Command[] {
  const edits = editsOfKind(all, 'corosync');
  if (edits.length === 0) return [];
  const options = edits.map(({ section, name, value }) => `${name}: ${value} in ${section}`);
  const why = editFirst('/etc/corosync/corosync.conf', options, sourcesOf(configuration, 'corosync'));
  const hasDevice = edits.some(({ section }) => section.startsWith('quorum.device'));
  if (edits.some(({ section }) => section === 'quorum'))
    return [
      {
        on: 'every server',
        command: 'systemctl stop pacemaker corosync',
        restarts: 'the whole cluster',
        why: `${why} The servers must not count votes differently, so stop all of them, the active one last. ${notTried}`,
      },
      { on: 'every server', command: 'systemctl start corosync pacemaker', restarts: null },
      ...corosyncCheck(configuration, edits),
    ];
  const restartDevice: Command = {
    on: 'every server',
    command: 'systemctl restart corosync-qdevice',
    restarts: 'only corosync-qdevice',
    why: `Do this on one server at a time, while all servers are up. ${notTried}`,
  };
  return [
    { on: 'one server', command: reloadCommand, restarts: null, why: `${why} ${whyTwoReloads}` },
    ...corosyncCheck(configuration, edits),
    ...(hasDevice ? [restartDevice] : []),
  ];
}

function heartbeatCommands(configuration: Configuration, all: readonly Edit[]): Command[] {
  const edits = editsOfKind(all, 'ha.cf');
  const moves = editsOfKind(all, 'haresources').map(({ id, after }) => `${id} after ${after}`);
  if (edits.length + moves.length === 0) return [];
  const { haCf } = configuration;
  const why = editFirst(
    'the files in /etc/ha.d',
    [...pairsOf(edits), ...moves],
    sourcesOf(configuration, 'ha.cf'),
  );
  const oldAndNew = (name: string, fallback: string): number[] =>
    [valueOf(haCf, name) ?? fallback, ...edits.flatMap((each) => (each.name === name ? each.value : []))].map(
      secondsOf,
    );
  const timersFit = Math.min(...oldAndNew('deadtime', '30')) > 2 * Math.max(...oldAndNew('keepalive', '1'));
  const leavesLegacy =
    edits.some(({ name }) => name === 'auto_failback') &&
    (valueOf(haCf, 'auto_failback') ?? 'legacy') === 'legacy';
  if (!timersFit || leavesLegacy || moves.length > 0)
    return [
      {
        on: 'every server',
        command: 'service heartbeat stop',
        restarts: 'the whole service',
        why: `${why} The old and the new files do not work together, so stop both servers, the standby first. ${notTried}`,
      },
      { on: 'every server', command: 'service heartbeat start', restarts: null },
    ];
  return [
    {
      on: 'one server',
      command: 'service heartbeat restart',
      restarts: 'only heartbeat',
      why: `${why} Then run this on the standby. ${notTried}`,
    },
    {
      on: 'one server',
      command: 'service heartbeat restart',
      restarts: 'the whole service, which moves to the other server',
      why: 'Run this on the active server, once the standby has joined again.',
    },
  ];
}

function keepalivedCommands(configuration: Configuration, all: readonly Edit[]): Command[] {
  const edits = editsOfKind(all, 'keepalived');
  if (edits.length === 0) return [];
  const options = edits.map(({ script, name, value }) => {
    if (name === 'nopreempt') return 'nopreempt and state BACKUP in each vrrp_instance';
    return `${name} ${value} in ${script ?? 'each vrrp_instance'}`;
  });
  const why = editFirst('/etc/keepalived/keepalived.conf', options, sourcesOf(configuration, 'keepalived'));
  if (!edits.some(({ name }) => name === 'advert_int'))
    return [{ on: 'every server', command: 'systemctl reload keepalived', restarts: null, why }];
  const danger = 'With different values of advert_int, VRRP version 2 makes both servers active.';
  return [
    {
      on: 'one server',
      command: 'systemctl stop keepalived',
      restarts: 'only keepalived',
      why: `${why} ${danger} So run this on each standby.`,
    },
    {
      on: 'one server',
      command: 'systemctl reload keepalived',
      restarts: null,
      why: 'Run this on the active server.',
    },
    {
      on: 'one server',
      command: 'systemctl start keepalived',
      restarts: null,
      why: 'Run this on each standby.',
    },
  ];
}

function drbdCommands(configuration: Configuration, all: readonly Edit[]): Command[] {
  const edits = editsOfKind(all, 'drbd');
  if (edits.length === 0) return [];
  const names = (configuration.drbd?.resources ?? []).map(({ name }) => shellQuote(name));
  return [
    {
      on: 'every server',
      command: `drbdadm adjust ${names.join(' ')}`,
      restarts: edits.some(({ name }) => name === 'protocol') ? 'at most the connection of DRBD' : null,
      why: editFirst("DRBD's files", pairsOf(edits), sourcesOf(configuration, 'drbd')),
    },
  ];
}

/** The settings of a twin that describe how the clients mount. */
export const clientSettings = ['nfs.version', 'nfs.mountOptions'];

function clientCommands(all: readonly Edit[]): Command[] {
  const options = editsOfKind(all, 'outside')
    .filter(({ name }) => clientSettings.includes(name))
    .map(({ name, value }) => (name === 'nfs.version' ? `vers=${value}` : value));
  if (options.length === 0) return [];
  return [
    {
      on: 'every client',
      command: 'umount "$mount_point" && mount "$mount_point"',
      restarts: 'the mount, and the programs that use it',
      why: `First give the mount the options ${options.join(',')} in /etc/fstab, and set mount_point to its folder. A remount cannot change these options.`,
    },
  ];
}
