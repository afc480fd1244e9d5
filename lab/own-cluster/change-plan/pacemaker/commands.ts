// The commands that make edits in a running Pacemaker, in the user's own tool.
import type { Configuration } from '../../cluster.ts';
import {
  attribute,
  childrenOf,
  descendantsOf,
  element,
  xmlOf,
  type Element,
} from '../../../util/xml/element.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import { membersAfter, type CibEdit, type DefaultEdit, type Position } from '../../formats/edit.ts';
import { constraintOf, operationOf, primitiveOf } from '../../formats/cib/edit.ts';
import { setsOf } from '../../formats/cib/pairs.ts';
import { constraintStatement, primitiveClauses } from '../../formats/crmsh/edit.ts';
import { pcsCalls } from '../../formats/pcs/edit.ts';
import { pairText } from '../../formats/words.ts';
import { hasOldPcs } from '../../patch/edit-files.ts';

export function commandText(
  configuration: Configuration,
  edit: CibEdit,
  earlier: readonly CibEdit[],
): string {
  const kind = configuration.cib?.source.kind;
  // pcs would have to repeat the description of an operation, which may hold a password.
  const hasDescription = edit.kind === 'operation' && 'description' in edit.options;
  if ((kind === 'pcs' || kind === 'pcs-config') && !hasDescription)
    return pcsCalls(edit, hasOldPcs(configuration))
      .map((each) => `pcs ${each}`)
      .join('\n');
  return (
    (kind === 'crmsh' ? crmCommand(configuration, edit) : undefined) ??
    ownToolsCommand(configuration, edit, earlier)
  );
}

const sectionOf = ({ kind }: DefaultEdit): string => kind.replace('property', 'crm_config');

/** Returns the set that the patch changes. Without its id, the tools would add another one. */
function setIdOf({ cib }: Configuration, edit: DefaultEdit): string | undefined {
  const [section] = childrenOf(cib?.configuration, sectionOf(edit));
  const isProperty = edit.kind === 'property';
  const sets = setsOf(section, isProperty ? 'cluster_property_set' : 'meta_attributes').filter(
    (set) => childrenOf(set, 'rule').length === 0,
  );
  const withPair = sets.find((set) => set.children.some((pair) => attribute(pair, 'name') === edit.name));
  // Agents keep values of their own in sets of properties with other ids.
  const set = withPair ?? (isProperty ? undefined : sets[0]);
  return set?.attributes['id'];
}

/** Returns undefined for an edit that crmsh cannot make, or only by repeating the whole definition. */
function crmCommand(configuration: Configuration, edit: CibEdit): string | undefined {
  const addMember = (id: string, { group, side, member }: Position): string =>
    `modgroup ${group} add ${id} ${side} ${member}`;
  const together = (...statements: string[]): string =>
    ["crm configure <<'END'", ...statements, 'commit', 'END'].join('\n');
  switch (edit.kind) {
    case 'property':
    case 'rsc_defaults':
    case 'op_defaults': {
      const set = setIdOf(configuration, edit);
      const words = [edit.kind, ...(set === undefined ? [] : [`${set}:`]), pairText(edit.name, edit.value)];
      return `crm configure ${words.join(' ')}`;
    }
    case 'param':
    case 'meta':
      // crmsh passes such a value on as options of crm_resource.
      if (edit.value.startsWith('-')) return undefined;
      return `crm resource ${edit.kind} ${edit.id} set ${edit.name} ${shellQuote(edit.value)}`;
    case 'resource': {
      const definition = primitiveClauses(edit.resource).join(' ');
      return edit.position
        ? together(definition, addMember(edit.resource.id, edit.position))
        : `crm configure ${definition}`;
    }
    case 'move':
      return together(`modgroup ${edit.position.group} remove ${edit.id}`, addMember(edit.id, edit.position));
    case 'order':
    case 'colocation':
      return `crm configure ${constraintStatement(edit)}`;
    case 'operation':
      return undefined;
  }
}

/** Returns a command of the tools that come with Pacemaker. */
function ownToolsCommand(configuration: Configuration, edit: CibEdit, earlier: readonly CibEdit[]): string {
  const cibadmin = (options: string, xml: Element): string =>
    `cibadmin ${options} --xml-text ${shellQuote(xmlOf(xml).replace(/\n\s*/g, ''))}`;
  const patch = (change: Element): string => cibadmin('--patch', element('diff', { format: '2' }, change));
  const pathOf = ({ group }: Position): string => `/cib/configuration/resources/group[@id='${group}']`;
  const indexOf = (id: string, { group }: Position): string => {
    const found = descendantsOf(configuration.cib?.configuration, 'group').find(
      (each) => attribute(each, 'id') === group,
    );
    const children = (found?.children ?? []).map((each) => attribute(each, 'id'));
    return String(membersAfter(children, group, [...earlier, edit]).indexOf(id));
  };
  switch (edit.kind) {
    case 'property':
    case 'rsc_defaults':
    case 'op_defaults': {
      const set = setIdOf(configuration, edit);
      const place = `--type ${sectionOf(edit)}${set === undefined ? '' : ` --set-name ${set}`}`;
      return `crm_attribute ${place} --name ${edit.name} --update ${shellQuote(edit.value)}`;
    }
    case 'param':
    case 'meta':
      return `crm_resource --resource ${edit.id}${edit.kind === 'meta' ? ' --meta' : ''} --set-parameter ${edit.name} --parameter-value=${shellQuote(edit.value)}`;
    case 'operation':
      if (!edit.isNew)
        return cibadmin('--modify', element('op', { id: edit.elementId, [edit.name]: edit.value }));
      return cibadmin(
        '--modify',
        element('primitive', { id: edit.id }, element('operations', {}, operationOf(edit))),
      );
    case 'resource': {
      const { resource, position } = edit;
      if (position === undefined) return cibadmin('--create --scope resources', primitiveOf(resource));
      const place = { path: pathOf(position), position: indexOf(resource.id, position) };
      return patch(element('change', { operation: 'create', ...place }, primitiveOf(resource)));
    }
    case 'move': {
      const path = `${pathOf(edit.position)}/primitive[@id='${edit.id}']`;
      return patch(element('change', { operation: 'move', path, position: indexOf(edit.id, edit.position) }));
    }
    case 'order':
    case 'colocation':
      return cibadmin('--create --scope constraints', constraintOf(edit));
  }
}
