// Sorts the edits of Pacemaker's configuration into those that are quiet, and those that restart something.
import { oneServer } from '../../../results/change-plan.ts';
import type { Configuration } from '../../cluster.ts';
import { editsOfKind, type CibEdit } from '../../formats/edit.ts';
import { membersOf, resourcesOf, startedBefore } from '../../resources.ts';
import { hasBegun } from '../backup.ts';
import { allOf, anyOf, hasPrograms, type Part, type Site, type StageName } from '../part.ts';
import { editStepsOf } from './edit-steps.ts';
import { inMaintenance, type Effects } from './maintenance.ts';

type CibSite = Pick<Site, 'configuration' | 'backupOf'>;

/** A change of an agent or of what it runs, with the ids or types of the resources that depend on it. */
export type Correction = Part & { touched: readonly string[] };

export function pacemakerParts(
  site: CibSite,
  edits: readonly CibEdit[],
  corrections: readonly Correction[],
): Part[] {
  const restartsAnything = (edit: CibEdit): boolean => restartedBy(site.configuration, edit).length > 0;
  const restarting = edits.some(restartsAnything)
    ? edits.filter((each) => isStructural(each) || restartsAnything(each))
    : [];
  const quiet = edits.filter((each) => !restarting.includes(each));
  return [...partsInStage(site, 'quiet', quiet, corrections), ...partsInStage(site, 'restart', restarting)];
}

/** Returns one part for all these changes, or none if there are none. */
export function partsInStage(
  site: CibSite,
  stage: StageName,
  edits: readonly CibEdit[],
  corrections: readonly Correction[] = [],
): Part[] {
  const { configuration } = site;
  const parts = [...corrections, ...(edits.length === 0 ? [] : [editPart(site, stage, edits)])];
  if (parts.length === 0) return [];
  const touched = [
    ...corrections.flatMap((each) => each.touched),
    ...edits.flatMap((each) => touchedBy(configuration, each)),
  ];
  const effects: Effects = {
    touched: [...new Set(touched)],
    added: editsOfKind(edits, 'resource').map(({ resource }) => resource),
    restarted: restartedByAll(configuration, edits),
    restartedByUndo: restartedByAll(
      configuration,
      edits.filter((each) => !isStructural(each)),
    ),
    warnings: [...new Set(edits.flatMap(warningOf))],
  };
  return [inMaintenance(configuration, stage, parts, effects)];
}

function editPart({ configuration, backupOf }: CibSite, stage: StageName, edits: readonly CibEdit[]): Part {
  const all = edits.map((edit) => ({ edit, ...editStepsOf(configuration, edit, edits) }));
  const asCollected = allOf(...new Set(all.flatMap((each) => each.asCollected)));
  const areOurs = allOf(...new Set(all.flatMap((each) => each.isOurs)));
  const userTools = all.flatMap(({ step }) => /^(?:crm|pcs)(?= )/.exec(step.command) ?? []);
  return {
    stage,
    needs: [
      ...[...new Set(userTools)].map((tool) => ({ ...hasPrograms(tool), on: oneServer })),
      {
        title: "What is to be changed in Pacemaker's configuration is as it was collected",
        on: oneServer,
        command: anyOf(hasBegun(backupOf(stage)), asCollected),
        why: "Collect the configuration again, and run 'lab tune' on it.",
      },
    ],
    steps: all.map(({ step, edit }) => ({ ...step, dependsOn: touchedBy(configuration, edit) })),
    undoNeeds: [
      {
        title: "Nobody else has changed that part of Pacemaker's configuration since the stage began",
        on: oneServer,
        command: areOurs || 'true',
        why: `The undo would discard that later change. Take it back first; ${backupOf(stage)}/cib.xml has the original.`,
      },
    ],
    undo: all.toReversed().flatMap(({ undo }) => undo),
  };
}

function touchedBy(configuration: Configuration, edit: CibEdit): string[] {
  if (edit.kind === 'resource') return [edit.resource.id];
  if (!('id' in edit)) return [];
  return membersOf(configuration, 'follower' in edit ? edit.follower : edit.id).map(({ id }) => id);
}

function restartedByAll(configuration: Configuration, edits: readonly CibEdit[]): string[] {
  const ids = new Set(edits.flatMap((each) => restartedBy(configuration, each)));
  return resourcesOf(configuration).flatMap(({ id }) => (ids.has(id) ? id : []));
}

const isStructural = ({ kind }: CibEdit): boolean =>
  ['resource', 'move', 'order', 'colocation'].includes(kind);

function warningOf(edit: CibEdit): string[] {
  if (edit.kind !== 'param') return [];
  if (edit.name === 'nfs_shared_infodir' || edit.name === 'nfs_server_scope')
    return ['Clients lose the locks that they hold at this moment, so choose a time when they hold none.'];
  if (edit.name === 'wait_for_leasetime_on_stop')
    return [`${edit.id} waits for the lease once more, so its stop timeout must be longer than the lease.`];
  return [];
}

/** The meta attributes that change neither where nor whether a healthy resource runs. */
const quietMeta =
  /^(?:resource-stickiness|priority|migration-threshold|failure-timeout|multiple-active|description)$/;

/** Returns the running resources that Pacemaker stops and starts for an edit, apart from fence devices. */
function restartedBy(configuration: Configuration, edit: CibEdit): string[] {
  const withDependents = (id: string | undefined): string[] => {
    const own = membersOf(configuration, id ?? '');
    return resourcesOf(configuration)
      .filter(
        (each) =>
          own.includes(each) || startedBefore(configuration, each).some((other) => own.includes(other)),
      )
      .map((each) => each.id);
  };
  switch (edit.kind) {
    case 'param':
      return edit.isFenceDevice ? [] : withDependents(edit.id);
    case 'meta':
      return edit.isFenceDevice || quietMeta.test(edit.name) ? [] : withDependents(edit.id);
    case 'resource':
      // What comes after a new resource must start again after it.
      return edit.position?.side === 'before' ? withDependents(edit.position.member) : [];
    case 'order':
      return membersOf(configuration, edit.leader).length === 0 ? withDependents(edit.follower) : [];
    default:
      return [];
  }
}
