// The times of NFS. Clients must learn a shorter lease before the grace period shrinks, or they would come too late
// for their locks. So each time has a stage of its own.
import { activeServer, everyServer, oneServer } from '../../results/change-plan.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { Configuration } from '../cluster.ts';
import { editsOfKind, type AttributeEdit, type Edit, type NfsEdit } from '../formats/edit.ts';
import { timeIn, withTime } from '../formats/nfs/nfsd-args.ts';
import type { Resource } from '../model/resource.ts';
import { withEdits } from '../patch/edits/edited-cluster.ts';
import { nfsFiles } from '../patch/edits/edit-targets.ts';
import { resourcesOf } from '../resources.ts';
import { nameOf, valueOf } from '../source.ts';
import { hasBegun } from './backup.ts';
import { partsInStage } from './pacemaker/parts.ts';
import { anyOf, type Part, type Site, type StageName, type Step } from './part.ts';

const defaultSeconds = 90;
const untried = 'The twin takes the times of NFS from a file of its own.';

/** Returns true for an edit of Pacemaker's configuration that `nfsParts` makes, in two stages. */
export function changesNfsTimes(edit: Edit, all: readonly Edit[]): edit is AttributeEdit {
  return edit.kind === 'param' && edit.name === 'nfsd_args' && editsOfKind(all, 'nfs.conf').length > 0;
}

const serversOf = (configuration: Configuration): Resource[] =>
  configuration.cib === undefined ? [] : resourcesOf(configuration, 'nfs');

const argsOf = ({ params }: Resource): string => valueOf(params, 'nfsd_args') ?? '';

export function nfsParts(site: Site): Part[] {
  const { configuration, edits } = site;
  const [lease, grace] = ['lease-time', 'grace-time'].map((name) =>
    editsOfKind(edits, 'nfs.conf').find((each) => each.name === name),
  );
  const ofAgents = edits.filter((each) => changesNfsTimes(each, edits));
  const withLease = ofAgents.flatMap((edit) => {
    const args = serversOf(configuration)
      .flatMap((each) => (each.id === edit.id ? argsOf(each) : []))
      .join();
    const value = lease === undefined ? args : withTime(args, lease.name, lease.value);
    return value === args ? [] : { ...edit, value };
  });
  const withGrace = ofAgents.filter(({ value }) => timeIn(value, 'grace-time') !== undefined);
  const afterLease = { ...site, configuration: withEdits(configuration, withLease) };
  // Until the first stage is done, its conditions cover the second, whose own hold only after it.
  const graceOfAgents = partsInStage(afterLease, 'grace', withGrace).map((part) => ({
    ...part,
    needs: (part.needs ?? []).map((need) =>
      withLease.length === 0
        ? need
        : { ...need, command: anyOf(`test ! -e ${site.backupOf('lease')}/done`, need.command) },
    ),
  }));
  const parts = [
    ...(lease === undefined ? [] : leaseParts(site, lease, withLease)),
    ...(grace === undefined ? [] : [optionPart(site, 'grace', grace), ...graceOfAgents]),
  ];
  return parts.map((part) => ({ ...part, untried }));
}

function leaseParts(site: Site, lease: NfsEdit, ofAgents: readonly AttributeEdit[]): Part[] {
  const { configuration } = site;
  const option = optionPart(site, 'lease', lease);
  const wait: Part = { stage: 'lease', steps: [waitForClients(site)], undo: [] };
  // Pacemaker restarts the server for new arguments, so the file comes first in both directions.
  if (ofAgents.length > 0)
    return [
      { ...option, undo: [] },
      ...partsInStage(site, 'lease', ofAgents),
      { ...wait, undo: option.undo },
    ];
  const steps = [...option.steps, restartStep(configuration, lease.value)];
  const undo = [...option.undo, restartStep(configuration, collectedTime(configuration, lease.name))];
  return [{ ...option, steps, undo }, wait];
}

const collectedTime = ({ nfsConf }: Configuration, name: string): string =>
  valueOf(nfsConf, `nfsd.${name}`) ?? String(defaultSeconds);

function restartStep(configuration: Configuration, leaseSeconds: string): Step {
  const commands = serversOf(configuration).map(({ id }) => `crm_resource --restart --resource ${id}`);
  return {
    title: 'Restart the NFS server',
    on: activeServer,
    command: commands.join('\n') || 'systemctl try-restart nfs-server',
    check: `test "$(cat /proc/fs/nfsd/nfsv4leasetime)" = ${shellQuote(leaseSeconds)}`,
    restarts: commands.length === 0 ? 'the NFS server' : 'the NFS server, and what starts after it',
  };
}

function waitForClients({ configuration, backupOf }: Site): Step {
  const note = `${backupOf('lease')}/waited`;
  const oldTimes = [
    valueOf(configuration.nfsConf, 'nfsd.grace-time') ?? defaultSeconds,
    ...serversOf(configuration).flatMap((each) => timeIn(argsOf(each), 'grace-time') ?? []),
  ];
  return {
    title: 'Let the clients learn the new lease',
    on: oneServer,
    command: `sleep ${Math.max(...oldTimes.map(Number)) || defaultSeconds}\ntouch ${note}`,
    check: `test -e ${note}`,
    why: 'An idle client may need the whole of the old grace period to notice the restart.',
  };
}

function optionPart({ configuration, backupOf }: Site, stage: StageName, edit: NfsEdit): Part {
  const { name, value } = edit;
  const own = nfsFiles(configuration, edit)
    .map(nameOf)
    .find((each) => each !== 'nfs.conf');
  const file = own === undefined ? '/etc/nfs.conf' : `/etc/nfs.conf.d/${own}`;
  const current = `"$(nfsconf --get nfsd ${name} || echo ${defaultSeconds})"`;
  const old = collectedTime(configuration, name);
  const isOld = `test ${current} = ${shellQuote(old)}`;
  const need: Step = {
    title: `${name} of NFS is as it was collected`,
    on: everyServer,
    command: `command -v nfsconf && ${anyOf(hasBegun(backupOf(stage)), isOld)}`,
    why: 'The plan needs nfsconf of nfs-utils 2.3. If you have it, collect /etc/nfs.conf, and tune again.',
  };
  const stepTo = (seconds: string): Step => ({
    title: `Set ${name} of NFS to ${seconds}`,
    on: everyServer,
    command: `nfsconf --file ${shellQuote(file)} --set nfsd ${name} ${shellQuote(seconds)}`,
    check: `test ${current} = ${shellQuote(seconds)}`,
    why: 'This takes effect at the next start of the NFS server.',
  });
  const isOurs: Step = {
    title: `Nobody else has changed ${name} of NFS since the stage began`,
    on: everyServer,
    command: anyOf(isOld, `test ${current} = ${shellQuote(value)}`),
    why: `The undo would discard that later change. Set it to ${old} or ${value} first.`,
  };
  return {
    stage,
    files: [file],
    needs: [need],
    steps: [stepTo(value)],
    undoNeeds: [isOurs],
    // The kernel keeps a time that the file no longer has, so the undo writes even the default.
    undo: [stepTo(old)],
    isUndoneInPlace: true,
  };
}
