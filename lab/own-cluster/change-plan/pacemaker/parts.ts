// Sorts the edits of Pacemaker's configuration into those that are quiet, and those that take effect together.
import { oneServer } from '../../../results/change-plan.ts';
import type { Configuration } from '../../cluster.ts';
import type { CibEdit } from '../../formats/edit.ts';
import { membersOf, resourcesOf, startedBefore } from '../../resources.ts';
import { allOf, type Part, type StageName, type Step } from '../part.ts';
import { editStepsOf } from './edit-steps.ts';
import {
  addedPortblocks,
  clearFailures,
  enterMaintenance,
  leaveMaintenance,
  pacemakerIsHealthy,
  portsAreOpen,
  releasePorts,
} from './state.ts';

/** @param stage by default, that depends on whether the edits restart anything */
export function pacemakerParts(
  configuration: Configuration,
  edits: readonly CibEdit[],
  stage?: StageName,
): Part[] {
  const disruptive = edits.filter(
    (each) => isStructural(each) || restartedBy(configuration, each).length > 0,
  );
  const quiet = edits.filter((each) => !disruptive.includes(each));
  return [
    ...(quiet.length === 0 ? [] : [partOf(configuration, quiet, stage ?? 'quiet')]),
    ...(disruptive.length === 0 ? [] : [partInMaintenance(configuration, disruptive, stage)]),
  ];
}

function partOf(configuration: Configuration, edits: readonly CibEdit[], stage: StageName): Part {
  const all = edits.map((edit, n) => editStepsOf(configuration, edit, edits.slice(0, n)));
  const checks = new Set(all.flatMap(({ asCollected }) => asCollected.split(' &&\n')));
  const need: Step = {
    title: "What is to be changed in Pacemaker's configuration is as it was collected",
    on: oneServer,
    command: allOf(...checks),
    why: "Collect the configuration again, and run 'lab tune' on it.",
  };
  return {
    stage,
    needs: [need],
    steps: all.map(({ step }) => step),
    undo: all.toReversed().flatMap(({ undo }) => undo),
  };
}

function partInMaintenance(configuration: Configuration, edits: readonly CibEdit[], stage?: StageName): Part {
  const restarted = (some: readonly CibEdit[]): string | null => {
    const ids = new Set(some.flatMap((each) => restartedBy(configuration, each)));
    return (
      resourcesOf(configuration)
        .flatMap(({ id }) => (ids.has(id) ? id : []))
        .join(', ') || null
    );
  };
  const restarts = restarted(edits);
  const part = partOf(configuration, edits, stage ?? (restarts === null ? 'quiet' : 'restart'));
  const warnings = [...new Set(edits.flatMap(warningOf))];
  const why = warnings.length > 0 && { why: warnings.join(' ') };
  const portblocks = addedPortblocks(edits);
  const added = portblocks.map(({ id }) => id);
  const ifPorts = (step: Step): Step[] => (portblocks.length === 0 ? [] : [step]);
  return {
    ...part,
    steps: [
      enterMaintenance,
      ...part.steps,
      { ...leaveMaintenance(configuration, pacemakerIsHealthy(configuration, added)), restarts, ...why },
      ...ifPorts(portsAreOpen(portblocks)),
    ],
    undo: [
      enterMaintenance,
      ...ifPorts(releasePorts(portblocks)),
      ...part.undo,
      clearFailures,
      {
        ...leaveMaintenance(configuration, pacemakerIsHealthy(configuration)),
        restarts: restarted(edits.filter((each) => !isStructural(each))),
        ...why,
      },
    ],
  };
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
