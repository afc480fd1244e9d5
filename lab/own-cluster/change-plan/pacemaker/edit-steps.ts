// For an edit of Pacemaker's configuration: what must hold before it, its step, and the steps that take it back.
import { oneServer } from '../../../results/change-plan.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import type { Configuration } from '../../cluster.ts';
import {
  editsOfKind,
  type AttributeEdit,
  type CibEdit,
  type DefaultEdit,
  type MoveEdit,
  type OperationEdit,
} from '../../formats/edit.ts';
import { membersOf, resourcesOf } from '../../resources.ts';
import { valueOf } from '../../source.ts';
import { anyOf, type Step } from '../part.ts';
import {
  cibHas,
  cibLacks,
  hasMembers,
  operationPath,
  pairPath,
  pathOf,
  primitivePath,
  where,
} from './cib-checks.ts';
import { commandText } from './commands.ts';

export interface EditSteps {
  /** Checks that succeed if the running configuration has what was collected. */
  asCollected: string[];
  /** Checks that succeed before and after the step, but not if the undo would discard somebody else's change. */
  isOurs: string[];
  step: Step;
  undo: Step[];
}

/** @param all the edits that are made together, in their order */
export function editStepsOf(configuration: Configuration, edit: CibEdit, all: readonly CibEdit[]): EditSteps {
  const stepOf = (some: CibEdit, before: readonly CibEdit[] = []): Step => ({
    title: titleOf(some),
    on: oneServer,
    command: commandText(configuration, some, before),
    check: cibHas(pathOf(some)),
  });
  const inverse = inverseOf(configuration, edit);
  const undo = inverse === undefined ? removalOf(edit) : [stepOf(inverse)];
  const group = 'position' in edit ? edit.position.group : undefined;
  const isUndone = undo[0]?.check ?? 'true';
  return {
    asCollected: [isUndone, ...(group === undefined ? [] : [hasMembers(configuration, group)])],
    isOurs: inverse === undefined ? isStillAsAdded(edit, all) : [anyOf(cibHas(pathOf(edit)), isUndone)],
    step: stepOf(edit, all.slice(0, all.indexOf(edit))),
    undo,
  };
}

/** Returns the checks that what an edit adds is either absent, or as the edit has made it. */
function isStillAsAdded(edit: CibEdit, all: readonly CibEdit[]): string[] {
  switch (edit.kind) {
    case 'move':
    case 'order':
    case 'colocation':
      return [];
    case 'resource': {
      const { id, params } = edit.resource;
      const own = Object.entries(params).map(([name, value]) => `[not(self::*${where({ name, value })})]`);
      const constraints = editsOfKind(all, 'order', 'colocation').filter(({ leader, follower }) =>
        [leader, follower].includes(id),
      );
      return [
        cibLacks(`${primitivePath(id)}/instance_attributes/nvpair${own.join('')}`),
        cibLacks(`(//constraints/*[.//@*="${id}"])[${constraints.length + 1}]`),
      ];
    }
    case 'operation':
      return [cibLacks(`${operationPath(edit)}[@${edit.name}!="${edit.value}"]`)];
    default:
      return [cibLacks(`${pairPath(edit)}[@value!="${edit.value}"]`)];
  }
}

function titleOf(edit: CibEdit): string {
  switch (edit.kind) {
    case 'resource':
      return `Add ${edit.resource.id}`;
    case 'move':
      return `Start ${edit.id} ${edit.position.side} ${edit.position.member}`;
    case 'order':
      return `Start ${edit.follower} after ${edit.leader}`;
    case 'colocation':
      return `Keep ${edit.follower} with ${edit.leader}`;
    default:
      return `Set ${subjectOf(edit)} to ${edit.value}`;
  }
}

function subjectOf(edit: DefaultEdit | AttributeEdit | OperationEdit): string {
  if (edit.kind === 'operation') return `the ${edit.name} of the ${edit.action} of ${edit.id}`;
  return 'id' in edit ? `${edit.name} of ${edit.id}` : edit.name;
}

/** Returns the edit that restores what was collected; undefined if that lacks what the edit adds. */
function inverseOf(configuration: Configuration, edit: CibEdit): CibEdit | undefined {
  if (edit.kind === 'move') return moveBack(configuration, edit);
  if (!('name' in edit)) return undefined;
  const value = collectedValue(configuration, edit);
  if (value === undefined) return undefined;
  if (edit.kind !== 'operation') return { ...edit, value };
  return { ...edit, value, options: { ...edit.options, [edit.name]: value } };
}

/** A member only ever moves towards the end of its group. */
function moveBack(configuration: Configuration, { id, position: { group } }: MoveEdit): MoveEdit {
  const members = membersOf(configuration, group).map((each) => each.id);
  const member = members[members.indexOf(id) + 1] ?? '';
  return { kind: 'move', id, position: { group, side: 'before', member } };
}

function collectedValue(
  configuration: Configuration,
  edit: DefaultEdit | AttributeEdit | OperationEdit,
): string | undefined {
  const { cib } = configuration;
  if (!('id' in edit)) {
    const sets = {
      property: cib?.properties,
      rsc_defaults: cib?.defaults,
      op_defaults: cib?.operationDefaults,
    };
    return valueOf(sets[edit.kind], edit.name);
  }
  const resources = resourcesOf(configuration);
  const resource = resources.find(({ id }) => id === edit.id);
  if (edit.kind === 'operation') {
    const operation = resource?.operations.find(
      (each) => valueOf(each, 'name') === edit.action && (valueOf(each, 'role') ?? '') === edit.role,
    );
    return valueOf(operation, edit.name);
  }
  const owner = resource ?? resources.flatMap(({ parents }) => parents).find(({ id }) => id === edit.id);
  return valueOf(edit.kind === 'param' ? resource?.params : owner?.meta, edit.name);
}

function removalOf(edit: CibEdit): Step[] {
  const deletion = (what: string, xpath: string): Step => ({
    title: `Remove ${what}`,
    on: oneServer,
    command: `cibadmin --delete-all --force --xpath ${shellQuote(xpath)}`,
    check: cibLacks(xpath),
  });
  switch (edit.kind) {
    case 'move':
      return [];
    case 'resource':
      return [deletion(edit.resource.id, primitivePath(edit.resource.id)), forget(edit.resource.id)];
    case 'order':
    case 'colocation':
      return [deletion(`the ${edit.kind} of ${edit.follower} and ${edit.leader}`, pathOf(edit))];
    case 'operation':
      return [
        edit.isNew ? deletion(`the ${edit.action} of ${edit.id}`, operationPath(edit)) : withoutOption(edit),
      ];
    default:
      return [deletion(subjectOf(edit), pairPath(edit))];
  }
}

function forget(id: string): Step {
  return {
    title: `Let Pacemaker forget ${id}`,
    on: oneServer,
    command: `crm_resource --refresh --resource ${id}`,
    check: cibLacks(`//node_state[@crmd="online" or @crmd>0]//lrm_resource[@id="${id}"]`),
    why: 'Otherwise Pacemaker would stop it, which can close the port of the service.',
  };
}

function withoutOption(edit: OperationEdit): Step {
  const xpath = operationPath(edit);
  return {
    title: `Remove ${subjectOf(edit)}`,
    on: oneServer,
    command: `cibadmin --query --xpath ${shellQuote(xpath)} | sed 's/ ${edit.name}="[^"]*"//' | cibadmin --replace --xml-pipe`,
    check: cibHas(`${xpath}[not(@${edit.name})]`),
  };
}
