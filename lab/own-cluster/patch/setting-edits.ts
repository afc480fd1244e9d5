// Translates the settings of a twin into edits.
import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { kindOf, managerOf, resourcesOf } from '../resources.ts';
import { corosyncOf } from '../nodes.ts';
import { optionOf, valueOf } from '../source.ts';
import type { Settings } from '../../stack.ts';
import { UsageError } from '../../util/errors.ts';
import {
  addedOptions,
  additionsOf,
  corosyncSections,
  sectionOf,
} from '../../../provisioners/twin/additions.ts';
import { operationName, tunablesOf } from '../../../provisioners/twin/tunables.ts';
import { changedTunables, fenceHandlersFor } from '../../../provisioners/twin/tuned-files.ts';
import { editsOfKind, type Edit, type OperationEdit } from '../formats/edit.ts';
import { forDrbdVersion } from '../formats/drbd/version.ts';
import { timeIn, withTime } from '../formats/nfs/nfsd-args.ts';
import { metaAttributes } from '../model/cib.ts';

/** Splits `name=value`. */
export function assignmentOf(text: string): [name: string, value: string] {
  const [name = '', ...rest] = text.split('=');
  return [name, rest.join('=')];
}

/**
 * Returns the edits with which one server's files get these settings.
 * @param earlier the edits of earlier changes
 * @throws UsageError for a value that its setting does not accept
 */
export function editsOfSettings(
  configuration: Configuration,
  set: readonly string[],
  earlier: readonly Edit[],
): Edit[] {
  const known = [...tunablesOf(configuration).map(({ setting }) => setting), ...additionsOf(configuration)];
  const settings: Record<string, Settings[string]> = {};
  const edits: Edit[] = [];
  for (const [name, value] of set.map(assignmentOf)) {
    const parsed = known.find((each) => each.name === name)?.schema.safeParse(value);
    if (parsed === undefined) edits.push({ kind: 'outside', name, value });
    else if (parsed.success) settings[name] = parsed.data;
    else
      throw new UsageError(
        `${name}=${value}: ${parsed.error.issues[0]?.message ?? ''}`,
        'give another value',
      );
  }
  const deadtime = known.find(({ name }) => name === 'deadtime')?.defaults.current;
  // warntime=0 stands for half of deadtime.
  const withDeadtime =
    deadtime === undefined || settings['warntime'] !== 0 ? settings : { deadtime, ...settings };
  const assignments = [
    ...changedTunables(configuration, withDeadtime).map(({ setting, text }) => [setting.name, text] as const),
    ...addedOptions(configuration, settings),
    ...fenceHandlersFor(configuration, settings),
  ];
  const rankOf = ([name]: readonly [string, string]): number =>
    [...Object.keys(settings), name].indexOf(name);
  for (const [name, value] of assignments.toSorted((a, b) => rankOf(a) - rankOf(b)))
    edits.push(...editsOf(configuration, name, value, [...earlier, ...edits]));
  return [...edits, ...versionEdits(configuration, edits)];
}

/** A changed corosync.conf gets a higher config_version, so that a node with the old file cannot join. */
function versionEdits(configuration: Configuration, edits: readonly Edit[]): Edit[] {
  const version = valueOf(configuration.corosync?.options, 'totem.config_version') ?? '';
  // Corosync does not compare the version 0.
  if (editsOfKind(edits, 'corosync').length === 0 || !/^0*[1-9]\d*$/.test(version)) return [];
  return [
    { kind: 'corosync', section: 'totem', name: 'config_version', value: String(BigInt(version) + 1n) },
  ];
}

function editsOf(
  configuration: Configuration,
  setting: string,
  value: string,
  earlier: readonly Edit[],
): Edit[] {
  const ofResource = resourceEdit(configuration, setting, value, earlier);
  if (ofResource !== undefined) return [ofResource];
  const dot = setting.lastIndexOf('.');
  const owner = setting.slice(0, Math.max(0, dot));
  const name = setting.slice(dot + 1);
  if (configuration.keepalived?.checks.some((each) => each.name === owner) === true)
    return [{ kind: 'keepalived', script: owner, name, value }];
  if (owner === 'property' || owner === 'rsc_defaults' || owner === 'op_defaults')
    return [{ kind: owner, name, value }];
  if (owner === 'drbd') return [{ kind: 'drbd', name, value: forDrbdVersion(configuration, value) }];
  if (owner === 'nfs')
    return nfsEdits(configuration, name === 'leaseTime' ? 'lease-time' : 'grace-time', value, earlier);
  if (owner === 'qdevice')
    return [
      {
        kind: 'corosync',
        section: name.endsWith('timeout') ? 'quorum.device' : 'quorum.device.net',
        name,
        value,
      },
    ];
  if (owner !== '') return [{ kind: 'outside', name: setting, value }];
  const manager = managerOf(configuration);
  if (manager === 'keepalived') return [{ kind: 'keepalived', name, value }];
  if (manager === 'heartbeat')
    return [{ kind: 'ha.cf', name: name.replace('autoFailback', 'auto_failback'), value }];
  const isOfQuorum = optionOf(corosyncOf(configuration)?.options, `quorum.${name}`) !== undefined;
  return [
    {
      kind: 'corosync',
      section: isOfQuorum ? 'quorum' : (sectionOf(corosyncSections, name) ?? 'totem'),
      name,
      value,
    },
  ];
}

/** The agents of some systems pass nfsd_args on, which then overrides nfs.conf. So both get the time. */
function nfsEdits(
  configuration: Configuration,
  name: string,
  value: string,
  earlier: readonly Edit[],
): Edit[] {
  const ofAgents = resourcesOf(configuration, 'nfs').flatMap(({ id, params }): Edit[] => {
    const edited = editsOfKind(earlier, 'param').findLast(
      (each) => each.id === id && each.name === 'nfsd_args',
    );
    const args = edited?.value ?? valueOf(params, 'nfsd_args') ?? '';
    if (timeIn(args, name) === undefined) return [];
    const changed = withTime(args, name, value);
    return [{ kind: 'param', id, isFenceDevice: false, name: 'nfsd_args', value: changed }];
  });
  return [...ofAgents, { kind: 'nfs.conf', name, value }];
}

/** Returns the edit if the setting belongs to a resource, a group or a clone. */
function resourceEdit(
  { cib }: Configuration,
  setting: string,
  value: string,
  earlier: readonly Edit[],
): Edit | undefined {
  for (const resource of cib?.resources ?? [])
    for (const { id, meta } of [resource, ...resource.parents]) {
      if (!setting.startsWith(`${id}.`)) continue;
      const [name = '', key, ...rest] = setting.slice(id.length + 1).split('.');
      const isMeta = optionOf(meta, name) !== undefined || metaAttributes.includes(name);
      const isFenceDevice = kindOf(resource) === 'fence';
      const isParam =
        optionOf(resource.params, name) !== undefined ||
        isFenceDevice ||
        cib?.knownParams[resource.agent]?.includes(name) === true;
      // A resource may be called drbd or nfs, like the prefixes of other settings.
      if (key === undefined && id === resource.id && isParam && (!isMeta || optionOf(resource.params, name)))
        return { kind: 'param', id, isFenceDevice, name, value };
      if (key === undefined && isMeta) return { kind: 'meta', id, isFenceDevice, name, value };
      if (
        key !== undefined &&
        rest.length === 0 &&
        id === resource.id &&
        ['interval', 'timeout', 'on-fail'].includes(key)
      )
        return operationEdit(resource, name, { name: key, value }, earlier);
    }
  return undefined;
}

/** @param operation e.g. monitor-Promoted */
function operationEdit(
  resource: Resource,
  operation: string,
  { name, value }: { name: string; value: string },
  earlier: readonly Edit[],
): OperationEdit {
  const { id, operations } = resource;
  const written = operations.find(
    (each) => operationName(id, valueOf(each, 'name'), valueOf(each, 'role')) === `${id}.${operation}`,
  );
  const [newAction = '', newRole = ''] = operation.split('-');
  const action = valueOf(written, 'name') ?? newAction;
  const role = written === undefined ? newRole : (valueOf(written, 'role') ?? '');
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
  const elementId = valueOf(written, 'id') ?? `${id}-${operation}`;
  const isNew = written === undefined && edited === undefined;
  return {
    kind: 'operation',
    id,
    isFenceDevice: kindOf(resource) === 'fence',
    action,
    role,
    name,
    value,
    isNew,
    elementId,
    options: { ...before, [name]: value },
  };
}
