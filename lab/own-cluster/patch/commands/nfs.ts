// The commands that change the times of NFS. Clients must learn a shorter lease before the grace period shrinks, or
// they would come too late for their locks.
import type { Configuration } from '../../cluster.ts';
import type { Resource } from '../../model/resource.ts';
import { resourcesOf, startedBefore } from '../../resources.ts';
import { nameOf, valueOf } from '../../source.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import { notTried, type Command } from '../change.ts';
import { editsOfKind, type AttributeEdit, type Edit, type NfsEdit } from '../../formats/edit.ts';
import { timeIn, withTime } from '../../formats/nfs/nfsd-args.ts';
import { pacemakerCommands } from './pacemaker.ts';
import { nfsFiles } from '../edits/edit-targets.ts';

const defaultGraceSeconds = 90;
const learnLease = 'Clients must learn the new lease time while the grace period is still the old one.';

/** Returns true for an edit of Pacemaker's configuration that `nfsCommands` makes, in two steps. */
export function changesNfsTimes(edit: Edit, all: readonly Edit[]): edit is AttributeEdit {
  return edit.kind === 'param' && edit.name === 'nfsd_args' && editsOfKind(all, 'nfs.conf').length > 0;
}

export function nfsCommands(configuration: Configuration, all: readonly Edit[]): Command[] {
  const [lease, grace] = ['lease-time', 'grace-time'].map((name) =>
    editsOfKind(all, 'nfs.conf').find((each) => each.name === name),
  );
  const ofAgents = all.filter((each) => changesNfsTimes(each, all));
  return [
    ...(lease === undefined ? [] : leaseCommands(configuration, lease, ofAgents)),
    ...(lease === undefined || grace === undefined ? [] : [waitForClients(configuration)]),
    ...(grace === undefined ? [] : graceCommands(configuration, grace, ofAgents)),
  ];
}

const serversOf = (configuration: Configuration): Resource[] =>
  configuration.cib === undefined ? [] : resourcesOf(configuration, 'nfs');

const argsOf = ({ params }: Resource): string => valueOf(params, 'nfsd_args') ?? '';

function leaseCommands(configuration: Configuration, lease: NfsEdit, ofAgents: AttributeEdit[]): Command[] {
  const restarts = serversOf(configuration).flatMap((server) => {
    const edit = ofAgents.find(({ id }) => id === server.id);
    const value = withTime(argsOf(server), lease.name, lease.value);
    return edit === undefined || value === argsOf(server)
      ? restartResource(configuration, server)
      : pacemakerCommands(configuration, [{ ...edit, value }]);
  });
  const restartUnit: Command = {
    on: 'every server',
    command: 'systemctl try-restart nfs-server',
    restarts: 'the NFS server',
    why: notTried,
  };
  return [
    setOption(
      configuration,
      lease,
      'Without nfsconf, write the option into the section [nfsd] of /etc/nfs.conf.',
    ),
    ...(restarts.length > 0 ? restarts : [restartUnit]).map((each) => ({
      ...each,
      why: `${learnLease} ${each.why ?? ''}`.trim(),
    })),
  ];
}

function graceCommands(configuration: Configuration, grace: NfsEdit, ofAgents: AttributeEdit[]): Command[] {
  const withGrace = ofAgents.filter(({ value }) => timeIn(value, grace.name) !== undefined);
  return [
    setOption(configuration, grace, 'This takes effect at the next start of the NFS server.'),
    ...pacemakerCommands(configuration, withGrace),
  ];
}

function waitForClients(configuration: Configuration): Command {
  const servers = serversOf(configuration);
  const oldTimes = [
    valueOf(configuration.nfsConf, 'nfsd.grace-time') ?? defaultGraceSeconds,
    ...servers.flatMap((each) => timeIn(argsOf(each), 'grace-time') ?? []),
  ];
  const seconds = Math.max(...oldTimes.map(Number)) || defaultGraceSeconds;
  return {
    on: 'one server',
    command: `${servers.length > 0 ? 'crm_resource --wait && ' : ''}sleep ${seconds}`,
    restarts: null,
    why: 'An idle client may need the whole of the old grace period to notice the restart.',
  };
}

function setOption(configuration: Configuration, edit: NfsEdit, why: string): Command {
  const file = nfsFiles(configuration, edit)
    .map(nameOf)
    .find((each) => each !== 'nfs.conf');
  const option = file === undefined ? '' : `--file ${shellQuote(`/etc/nfs.conf.d/${file}`)} `;
  return {
    on: 'every server',
    command: `nfsconf ${option}--set nfsd ${edit.name} ${edit.value}`,
    restarts: null,
    why,
  };
}

function restartResource(configuration: Configuration, server: Resource): Command {
  const restarted = resourcesOf(configuration).filter(
    (each) => each === server || startedBefore(configuration, each).includes(server),
  );
  return {
    on: 'one server',
    command: `crm_resource --restart --resource ${server.id}`,
    restarts: restarted.map(({ id }) => id).join(', '),
    why: notTried,
  };
}
