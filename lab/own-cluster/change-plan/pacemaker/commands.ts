// The commands that make edits in a running Pacemaker, in the user's own tool.
import type { Configuration } from '../../cluster.ts';
import { attribute, descendantsOf, element, xmlOf, type Element } from '../../../util/xml/element.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import { membersAfter, type CibEdit, type Position } from '../../formats/edit.ts';
import { constraintOf, operationOf, primitiveOf } from '../../formats/cib/edit.ts';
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
  if (kind === 'pcs' || kind === 'pcs-config')
    return pcsCalls(edit, hasOldPcs(configuration))
      .map((each) => `pcs ${each}`)
      .join('\n');
  return (kind === 'crmsh' ? crmCommand(edit) : undefined) ?? ownToolsCommand(configuration, edit, earlier);
}

/** Returns undefined for an edit that crmsh cannot make, or only by repeating the whole definition. */
function crmCommand(edit: CibEdit): string | undefined {
  const addMember = (id: string, { group, side, member }: Position): string =>
    `modgroup ${group} add ${id} ${side} ${member}`;
  const together = (...statements: string[]): string =>
    ["crm configure <<'END'", ...statements, 'commit', 'END'].join('\n');
  switch (edit.kind) {
    case 'property':
    case 'rsc_defaults':
    case 'op_defaults':
      return `crm configure ${edit.kind} ${pairText(edit.name, edit.value)}`;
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
    case 'op_defaults':
      return `crm_attribute --type ${edit.kind.replace('property', 'crm_config')} --name ${edit.name} --update ${shellQuote(edit.value)}`;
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
