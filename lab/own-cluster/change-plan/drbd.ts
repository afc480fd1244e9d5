import { shellQuote } from '../../util/programs/shell-quote.ts';
import { drbdVersionOf } from '../formats/drbd/version.ts';
import { editsOfKind } from '../formats/edit.ts';
import { filePart, withActivation } from './file-part.ts';
import { namesOf, type Part, type Site, type StageName, type Step } from './part.ts';

const resourceNames = ({ configuration }: Site): string[] =>
  (configuration.drbd?.resources ?? []).map(({ name }) => shellQuote(name));

function withReplicas(site: Site): string {
  const servers = site.servers.filter(({ hasReplica }) => hasReplica);
  return namesOf(site, servers);
}

/** Returns nothing for a cluster without DRBD. */
export function replicasAreCurrent(site: Site): Step[] {
  const names = resourceNames(site);
  if (names.length === 0) return [];
  return [
    {
      title: 'Both replicas are up to date',
      on: withReplicas(site),
      command: `states=$(drbdadm dstate ${names.join(' ')}) && ! echo "$states" | grep -vx UpToDate/UpToDate`,
      why: 'Wait for the resync, or connect the replicas.',
    },
  ];
}

export function drbdParts(site: Site, stage: StageName): Part[] {
  const { configuration } = site;
  const edits = editsOfKind(site.edits, 'drbd');
  if (edits.length === 0) return [];
  const on = withReplicas(site);
  const names = resourceNames(site).join(' ');
  const isAdjusted = `is_adjusted ${names}`;
  const adjust: Step = {
    title: 'Let DRBD read its files again',
    on,
    command: `drbdadm adjust ${names}`,
    check: isAdjusted,
  };
  const needs: Step[] = [
    {
      title: 'DRBD runs as its files say',
      on,
      command: isAdjusted,
      why: "The plan would make these changes too. Correct the files, or run 'drbdadm adjust' first.",
    },
  ];
  // The versions want the policy in different sections, and have different handlers.
  const dependsOnVersion = edits.some(({ name }) => /^fencing$|fence-peer$/.test(name));
  const version = drbdVersionOf(configuration);
  if (dependsOnVersion && version === undefined)
    needs.push({
      title: 'DRBD has version 8.4, for which the patch is',
      on,
      command: "grep '^version: 8' /proc/drbd",
      why: 'Add a copy of /proc/drbd to your files as proc/drbd, and tune again.',
    });
  const files = filePart(site, stage, (server) =>
    server.hasReplica ? editsOfKind(server.edits, 'drbd') : [],
  );
  const untried = version === '9' ? 'Your files are for DRBD 9, and the twin runs 8.4.' : undefined;
  // In an undo, a replica may be down or disconnected, and must stay so.
  const working = `$(working_replicas ${names})`;
  const undo = { ...adjust, command: `drbdadm adjust ${working}`, check: `is_adjusted ${working}` };
  return [withActivation(site, files, { needs, steps: [adjust], undo: [undo], untried })];
}
