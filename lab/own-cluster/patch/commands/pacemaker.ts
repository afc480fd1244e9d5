// The commands that make edits in a running Pacemaker, in the user's own tool.
import type { Configuration } from '../../cluster.ts';
import { membersOf, resourcesOf, startedBefore } from '../../resources.ts';
import { isOn, sourcesOf, valueOf } from '../../source.ts';
import { attribute, descendantsOf, element, xmlOf, type Element } from '../../../util/xml/element.ts';
import { isOlderThan } from '../../versions.ts';
import { shellQuote } from '../../../util/programs/shell-quote.ts';
import type { Command } from '../change.ts';
import { membersAfter, type CibEdit, type Position } from '../../formats/edit.ts';
import { constraintOf, operationOf, primitiveOf } from '../../formats/cib/edit.ts';
import { constraintStatement, primitiveClauses } from '../../formats/crmsh/edit.ts';
import { hasOldSyntax, pcsCalls } from '../../formats/pcs/edit.ts';
import { pairText } from '../../formats/words.ts';

export function hasOldPcs(configuration: Configuration): boolean {
  return (
    isOlderThan(configuration, 'Pacemaker', '2.0.5') ||
    sourcesOf(configuration, 'pcs').some(({ text }) => hasOldSyntax(text))
  );
}

/** Returns the commands in a safe order. Those that restart the service take effect together, at the end. */
export function pacemakerCommands(configuration: Configuration, edits: readonly CibEdit[]): Command[] {
  const commandOf = (edit: CibEdit): Command => ({
    on: 'one server',
    command: commandText(configuration, edit, edits.slice(0, Math.max(0, edits.indexOf(edit)))),
    restarts: null,
  });
  const disruptive = edits.filter(
    (each) => isStructural(each) || restartedBy(configuration, each).length > 0,
  );
  const quiet = edits
    .filter((each) => !disruptive.includes(each))
    .map((each) => ({
      ...commandOf(each),
      restarts: each.kind === 'param' ? `only the fence device ${each.id}` : null,
    }));
  const [only, second] = disruptive;
  if (only === undefined) return quiet;
  const restarted = new Set(disruptive.flatMap((each) => restartedBy(configuration, each)));
  const ids = resourcesOf(configuration).flatMap(({ id }) => (restarted.has(id) ? id : []));
  const warnings = [...new Set(disruptive.flatMap(warningOf))];
  const effect = {
    restarts: ids.length === 0 ? null : ids.join(', '),
    ...(warnings.length > 0 && { why: warnings.join(' ') }),
  };
  const isInMaintenance = isOn(valueOf(configuration.cib?.properties, 'maintenance-mode'));
  if ((second === undefined && !isStructural(only)) || isInMaintenance)
    return [...quiet, ...disruptive.map((each) => ({ ...commandOf(each), ...effect }))];
  const maintenance = (value: string): Command =>
    commandOf({ kind: 'property', name: 'maintenance-mode', value });
  return [
    ...quiet,
    {
      ...maintenance('true'),
      why: 'The next commands then take effect together. Until the last one, nothing fails over.',
    },
    ...disruptive.map(commandOf),
    { ...maintenance('false'), ...effect },
  ];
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

function commandText(configuration: Configuration, edit: CibEdit, earlier: readonly CibEdit[]): string {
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
    `crm configure modgroup ${group} add ${id} ${side} ${member}`;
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
      const definition = `crm configure ${primitiveClauses(edit.resource).join(' ')}`;
      return edit.position ? `${definition}\n${addMember(edit.resource.id, edit.position)}` : definition;
    }
    case 'move':
      return `crm configure modgroup ${edit.position.group} remove ${edit.id}\n${addMember(edit.id, edit.position)}`;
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
