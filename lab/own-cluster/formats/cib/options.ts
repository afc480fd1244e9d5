import { secondsBetween } from '../../../stack/setting-values.ts';
import { words } from '../../../util/text/words.ts';
import { currentRole, metaAttributes, type Cib } from '../../model/cib.ts';
import type { Resource } from '../../model/resource.ts';
import { isPromotable, kindOf } from '../../resources.ts';
import { secondsOf, valueOf, type Option } from '../../source.ts';
import { editsOfKind, type Edit, type OperationEdit, type OptionEdit, type Pair } from '../edit.ts';
import {
  addableOptions,
  addedTunable,
  knownTunable,
  withDefault,
  writtenTunable,
  type Tunable,
} from '../tunable.ts';

/** A set of options in the CIB, such as the properties, or the parameters of a resource. */
interface OptionSet {
  /** What precedes the name of an option in its setting. */
  prefix: string;
  description: string;
  written: readonly Option[];
  /** The options that a setting can add. */
  addable: readonly string[];
  editOf: (pair: Pair, earlier: readonly Edit[]) => OptionEdit;
}

const fenceTimers = words('delay pcmk_delay_base pcmk_delay_max pcmk_reboot_timeout pcmk_off_timeout');

const defaultTimeout = {
  name: 'op_defaults.timeout',
  description: 'Timeout of operations that do not set their own.',
  unit: 's',
  schema: secondsBetween(1, 3600),
};

export function cibTunables(cib: Cib): Tunable[] {
  const timeoutEdits = (value: string): OptionEdit[] => [{ kind: 'op_defaults', name: 'timeout', value }];
  return [
    ...clusterSets(cib).flatMap(tunablesIn),
    knownTunable(withDefault(defaultTimeout, 20), undefined, timeoutEdits),
    ...cib.resources.flatMap((resource) => resourceSets(cib, resource)).flatMap(tunablesIn),
  ];
}

/** Returns the name of an operation as settings use it, e.g. fs.monitor or drbd.monitor-Promoted. */
export function operationName(resource: string, action = '', role = ''): string {
  return `${resource}.${action}${role === '' ? '' : `-${role}`}`;
}

function tunablesIn({ prefix, description, written, addable, editOf }: OptionSet): Tunable[] {
  const editsFor =
    (name: string): Tunable['edits'] =>
    (value, { earlier }) => [editOf({ name, value }, earlier)];
  return [
    ...written.flatMap((option) =>
      writtenTunable({ name: `${prefix}.${option.name}`, description }, [option], editsFor(option.name)),
    ),
    ...addable.map((name) => addedTunable(`${prefix}.${name}`, editsFor(name))),
  ];
}

function clusterSets({ properties, knownProperties, defaults, operationDefaults }: Cib): OptionSet[] {
  return [
    {
      prefix: 'property',
      description: 'A property of Pacemaker.',
      written: properties,
      addable: addableOptions(knownProperties, properties),
      editOf: (pair) => ({ kind: 'property', ...pair }),
    },
    {
      prefix: 'rsc_defaults',
      description: 'A default of all resources.',
      written: defaults,
      addable: addableOptions(metaAttributes),
      editOf: (pair) => ({ kind: 'rsc_defaults', ...pair }),
    },
    {
      prefix: 'op_defaults',
      description: 'A default of all operations.',
      written: operationDefaults,
      addable: [],
      editOf: (pair) => ({ kind: 'op_defaults', ...pair }),
    },
  ];
}

function resourceSets(cib: Cib, resource: Resource): OptionSet[] {
  const { id, type, params, meta, parents } = resource;
  const isFenceDevice = kindOf(resource) === 'fence';
  const description = `An option of ${type}.`;
  const metaSet = (owner: string, written: readonly Option[], about: string): OptionSet => ({
    prefix: owner,
    description: about,
    written,
    addable: addableOptions(metaAttributes, written),
    editOf: (pair) => ({ kind: 'meta', id: owner, isFenceDevice, ...pair }),
  });
  return [
    {
      prefix: id,
      description,
      written: params.filter(({ name }) => !isFenceDevice || /^pcmk_|^delay$/.test(name)),
      addable: addableOptions(knownParamsOf(cib, resource), params),
      editOf: (pair) => ({ kind: 'param', id, isFenceDevice, ...pair }),
    },
    metaSet(id, meta, description),
    ...parents.map((parent) => metaSet(parent.id, parent.meta, 'An option of a group or clone.')),
    ...operationsOf(resource).map((operation) => operationSet(resource, operation)),
  ];
}

function knownParamsOf({ knownParams }: Cib, resource: Resource): string[] {
  if (kindOf(resource) === 'fence') return fenceTimers;
  // A twin replaces such an agent, and drops its parameters.
  if (kindOf(resource) === 'other') return [];
  return (knownParams[resource.agent] ?? []).filter((name) => !metaAttributes.includes(name));
}

interface Operation {
  action: string;
  /** Empty if the operation has none. */
  role: string;
  /** Empty if the files lack the operation under this name. */
  options: readonly Option[];
}

/** Returns the operations in the files, and then those that most resources have. */
function operationsOf(resource: Resource): Operation[] {
  const usual = (action: string, role = ''): Operation => ({ action, role, options: [] });
  return [
    ...resource.operations.map((options) => ({
      action: valueOf(options, 'name') ?? '',
      role: valueOf(options, 'role') ?? '',
      options,
    })),
    usual('start'),
    usual('stop'),
    ...(isPromotable(resource)
      ? [usual('promote'), usual('demote'), usual('monitor', 'Promoted')]
      : [usual('monitor')]),
  ];
}

function operationSet(resource: Resource, operation: Operation): OptionSet {
  const { action, role, options } = operation;
  return {
    prefix: operationName(resource.id, action, role),
    description: 'An option of an operation.',
    written: options.filter(
      ({ name, value }) => ['interval', 'timeout', 'on-fail'].includes(name) && secondsOf(value) !== 0,
    ),
    addable: ['timeout', 'on-fail', ...(action === 'monitor' ? ['interval'] : [])],
    editOf: (pair, earlier) => operationEdit(resource, operation, pair, earlier),
  };
}

function operationEdit(
  resource: Resource,
  { action, role: namedRole }: Operation,
  { name, value }: Pair,
  earlier: readonly Edit[],
): OperationEdit {
  const { id, operations } = resource;
  const written = operations.find(
    (each) =>
      valueOf(each, 'name') === action && currentRole(valueOf(each, 'role')) === currentRole(namedRole),
  );
  const role = valueOf(written, 'role') ?? namedRole;
  const edited = editsOfKind(earlier, 'operation').findLast(
    (each) => each.id === id && each.action === action && each.role === role,
  );
  // Two monitors of a resource must not have the same interval.
  const interval = action !== 'monitor' ? '0' : role === '' ? '20s' : '19s';
  const inFiles = (written ?? [])
    .filter((each) => !['id', 'name'].includes(each.name))
    .map((each) => [each.name, each.value] as const);
  const before = edited?.options ?? {
    interval,
    ...(role !== '' && { role }),
    ...Object.fromEntries(inFiles),
  };
  return {
    kind: 'operation',
    id,
    isFenceDevice: kindOf(resource) === 'fence',
    action,
    role,
    name,
    value,
    isNew: written === undefined && edited === undefined,
    elementId: valueOf(written, 'id') ?? [id, action, role].filter(Boolean).join('-'),
    options: { ...before, [name]: value },
  };
}
