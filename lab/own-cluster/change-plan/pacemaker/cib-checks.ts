// Asks the running Pacemaker whether it has an edit. cibadmin comes with every version, whatever tool the user has.
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import type { Configuration } from '../../cluster.ts';
import type { CibEdit, DefaultEdit, AttributeEdit, OperationEdit, Position } from '../../formats/edit.ts';
import { membersOf } from '../../resources.ts';

export const cibHas = (xpath: string): string => `cib_has ${shellQuote(xpath)}`;

/** Unlike a negated query, this fails if Pacemaker does not answer. */
export const cibLacks = (xpath: string): string => `cib_lacks ${shellQuote(xpath)}`;

export const where = (attributes: Record<string, string>): string =>
  Object.entries(attributes)
    .map(([name, value]) => `[@${name}="${value}"]`)
    .join('');

export const primitivePath = (id: string): string => `//primitive${where({ id })}`;

/** Returns the path of the nvpair that an edit sets, whatever its value. */
export function pairPath(edit: DefaultEdit | AttributeEdit): string {
  const pair = `nvpair${where({ name: edit.name })}`;
  if (!('id' in edit)) return `//${edit.kind.replace('property', 'crm_config')}/*/${pair}`;
  const set = edit.kind === 'param' ? 'instance_attributes' : 'meta_attributes';
  return `//resources//*${where({ id: edit.id })}/${set}/${pair}`;
}

export function operationPath({ id, action, role }: OperationEdit): string {
  return `${primitivePath(id)}/operations/op${where({ name: action })}${role === '' ? '[not(@role)]' : where({ role })}`;
}

function memberPath(id: string, { group, side, member }: Position): string {
  const axis = side === 'before' ? 'following-sibling' : 'preceding-sibling';
  return `//group${where({ id: group })}/primitive${where({ id })}[${axis}::primitive${where({ id: member })}]`;
}

/** Returns the path of the element that exists once an edit is made. */
export function pathOf(edit: CibEdit): string {
  switch (edit.kind) {
    case 'operation':
      return operationPath(edit) + where({ [edit.name]: edit.value });
    case 'resource': {
      const { resource, position } = edit;
      const path = position === undefined ? primitivePath(resource.id) : memberPath(resource.id, position);
      return `${path}[not(*/nvpair[@value="Stopped"])]`;
    }
    case 'move':
      return memberPath(edit.id, edit.position);
    case 'order':
      return `//rsc_order${where({ first: edit.leader, then: edit.follower })}`;
    case 'colocation':
      return `//rsc_colocation${where({ rsc: edit.follower, 'with-rsc': edit.leader })}`;
    default:
      return pairPath(edit) + where({ value: edit.value });
  }
}

/** Returns the check that a group has the members that were collected, in their order. */
export function hasMembers(configuration: Configuration, group: string): string {
  const members = membersOf(configuration, group);
  const places = members.map(({ id }, n) => `[primitive[${n + 1}]/@id="${id}"]`);
  return cibHas(`//group${where({ id: group })}[count(primitive)=${members.length}]${places.join('')}`);
}
