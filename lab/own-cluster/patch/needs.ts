// What the user's system must have before the patch, and the settings that give the twin the same.
import { dirname } from 'node:path/posix';
import type { Configuration } from '../cluster.ts';
import { hasBug, mayHaveBug, packagedBugs, type BugName, type PackagedBug } from '../packaged-bugs.ts';
import { resourcesOf } from '../resources.ts';
import { isOn, valueOf } from '../source.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { correctionCommands } from './corrections/commands.ts';
import type { Command } from './change.ts';
import { dopdNeeds } from './dopd.ts';
import { drbdVersionOf } from '../formats/drbd/version.ts';
import { editsOfKind, type Edit } from '../formats/edit.ts';
import {
  portblockAgent,
  portblockCopyCommands,
  whyPortblockCopy,
} from '../../software/pacemaker/portblock.ts';
import { withEdits } from './edits/edited-cluster.ts';

export function needsOf(
  configuration: Configuration,
  edits: readonly Edit[],
): { needs: Command[]; set: string[] } {
  const names = Object.keys(packagedBugs) as BugName[];
  const patched = withEdits(configuration, editsOfKind(edits, 'param', 'drbd'));
  // A bug that only the patch makes the cluster meet is corrected even if the user is unlikely to have it.
  const installed = names.filter((name) => {
    const bug = packagedBugs[name];
    if (bug.placeIn(patched) === undefined || hasBug(configuration, bug) === false) return false;
    return bug.placeIn(configuration) === undefined || mayHaveBug(configuration, bug);
  });
  const absent = names.filter((name) => hasBug(configuration, packagedBugs[name]) === false);
  const corrections = names.filter((name) => installed.includes(name) || absent.includes(name));
  const hasNoBugOfDebian = names.every((name) => absent.includes(name) || 'versions' in packagedBugs[name]);
  const hasDopd = editsOfKind(edits, 'ha.cf', 'drbd').some(({ value }) =>
    /dopd|drbd-peer-outdater/.test(value),
  );
  return {
    needs: [
      ...drbdNeeds(configuration, edits),
      ...scopeNeeds(configuration, edits),
      ...portblockNeeds(configuration, edits),
      ...installed.flatMap((name) => correctionOf(configuration, name)),
      ...(hasDopd ? dopdNeeds : []),
    ],
    set: hasNoBugOfDebian
      ? ['agents=corrected']
      : ['agents=packaged', ...(corrections.length > 0 ? [`corrections=${corrections.join('+')}`] : [])],
  };
}

function correctionOf(configuration: Configuration, name: BugName): Command[] {
  const bug: PackagedBug = packagedBugs[name];
  const { command, note, restarts = null } = correctionCommands[name];
  const where = bug.versions ? `If you run ${bug.versions.text}` : `On Debian ${bug.releases.join(' and ')}`;
  const elsewhere = hasBug(configuration, bug) === true ? '' : ' On other systems, this does no harm.';
  const correction: Command = {
    on: 'every server',
    command: command(),
    restarts,
    why: `${where}, ${bug.part} ${bug.flaw}. ${bug.consequence}${elsewhere}${note === undefined ? '' : ` ${note}`}`,
  };
  return restarts === null ? [correction] : withoutMonitors(configuration, correction);
}

function withoutMonitors({ cib }: Configuration, command: Command): Command[] {
  if (isOn(valueOf(cib?.properties, 'maintenance-mode'))) return [command];
  const maintenance = (value: boolean): Command => ({
    on: 'one server',
    command: `crm_attribute --name maintenance-mode --update ${value} && crm_resource --wait`,
    restarts: null,
  });
  const why = 'Pacemaker must not monitor during the next step. Until the one after it, nothing fails over.';
  return [{ ...maintenance(true), why }, command, maintenance(false)];
}

function portblockNeeds(configuration: Configuration, edits: readonly Edit[]): Command[] {
  const added = editsOfKind(edits, 'resource').map(({ resource }) => resource);
  const folders = new Set(added.flatMap(({ params }) => params['tickle_dir'] ?? []));
  if (folders.size === 0) return [];
  // Versions of the agent keep their state in different files, so a new copy may not find what the old one started.
  const isInUse = resourcesOf(configuration).some(({ agent }) => agent === portblockAgent);
  return [
    {
      on: 'every server',
      command: portblockCopyCommands.join('\n'),
      restarts: isInUse
        ? 'the services that have portblock, if resource-agents has been upgraded since'
        : null,
      why: whyPortblockCopy,
    },
    ...[...folders].map((folder): Command => ({
      on: 'every server',
      command: `if mountpoint -q ${shellQuote(dirname(folder))}; then mkdir -p -m 700 ${shellQuote(folder)}; fi`,
      restarts: null,
      why: 'portblock lists the connections of the clients in this folder. Only the active server creates it.',
    })),
  ];
}

/** Pacemaker accepts a parameter that the agent lacks, and the clients would still lose their locks. */
function scopeNeeds(configuration: Configuration, edits: readonly Edit[]): Command[] {
  const ids = editsOfKind(edits, 'param').flatMap(({ id, name }) => (name === 'nfs_server_scope' ? id : []));
  const agents = resourcesOf(configuration).flatMap(({ id, agent }) => (ids.includes(id) ? agent : []));
  return [...new Set(agents)].map((agent) => ({
    on: 'every server',
    command: `crm_resource --show-metadata ${shellQuote(agent)} | grep 'name="nfs_server_scope"'`,
    restarts: null,
    why: "The patch sets nfs_server_scope, which came with resource-agents 4.10. If this prints nothing, do not continue: add the output of 'dpkg -l' or 'rpm -qa' to your files as packages.txt, and tune again.",
  }));
}

/** The versions of DRBD want the policy in different sections, and have different handlers. */
function drbdNeeds(configuration: Configuration, edits: readonly Edit[]): Command[] {
  const dependsOnVersion = editsOfKind(edits, 'drbd').some(({ name }) => /^fencing$|fence-peer$/.test(name));
  if (!dependsOnVersion || drbdVersionOf(configuration) !== undefined) return [];
  return [
    {
      on: 'every server',
      command: "grep '^version: 8' /proc/drbd",
      restarts: null,
      why: 'Your files do not show the version of DRBD, and the patch is for 8.4. If this prints nothing, add a copy of /proc/drbd to your files as proc/drbd, and tune again.',
    },
  ];
}
