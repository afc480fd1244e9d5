// What a change does to a configuration, whatever the language of its files.

export interface NewResource {
  id: string;
  agent: string;
  params: Record<string, string>;
  operations: { name: string; interval: string; timeout?: string }[];
}

/** A place in a group, next to one of its members. */
export interface Position {
  group: string;
  side: 'before' | 'after';
  member: string;
}

export interface Pair {
  name: string;
  value: string;
}

export type DefaultEdit = { kind: 'property' | 'rsc_defaults' | 'op_defaults' } & Pair;
export type AttributeEdit = { kind: 'param' | 'meta'; id: string; isFenceDevice: boolean } & Pair;

export interface OperationEdit extends Pair {
  kind: 'operation';
  id: string;
  isFenceDevice: boolean;
  action: string;
  /** Empty if the operation has none. */
  role: string;
  isNew: boolean;
  /** The id of the operation's element in the CIB. */
  elementId: string;
  /** Its interval and other options after the edit. */
  options: Record<string, string>;
}

export interface ResourceEdit {
  kind: 'resource';
  resource: NewResource;
  /** The resource beside whose definition the new one is written. */
  neighbour: string;
  position?: Position;
}

export interface MoveEdit {
  kind: 'move';
  id: string;
  position: Position;
}

/** `follower` starts after `leader`, or runs where it runs. */
export interface ConstraintEdit {
  kind: 'order' | 'colocation';
  id: string;
  leader: string;
  follower: string;
}

export type CibEdit = DefaultEdit | AttributeEdit | OperationEdit | ResourceEdit | MoveEdit | ConstraintEdit;

/** `section` is a path such as quorum.device. */
export type CorosyncEdit = { kind: 'corosync'; section: string } & Pair;
export type DrbdEdit = { kind: 'drbd' } & Pair;
/** Without `script`, it is an option of every vrrp_instance. */
export type KeepalivedEdit = { kind: 'keepalived'; script?: string } & Pair;
export type HaCfEdit = { kind: 'ha.cf' } & Pair;
export type NfsEdit = { kind: 'nfs.conf' } & Pair;

/** A timeout of SBD. No patch has it, because it may be in the header of a disk. */
export type SbdEdit = { kind: 'sbd'; setting: string } & Pair;

/** Moves a resource of haresources behind another one. */
export interface HaresourcesEdit {
  kind: 'haresources';
  id: string;
  after: string;
}

/** A setting of the twin that none of the cluster's files holds, such as nfs.mountOptions. */
export type OutsideEdit = { kind: 'outside' } & Pair;

/** Gives an option a value. Settings make only such edits. */
export type OptionEdit =
  | DefaultEdit
  | AttributeEdit
  | OperationEdit
  | CorosyncEdit
  | DrbdEdit
  | KeepalivedEdit
  | HaCfEdit
  | NfsEdit
  | SbdEdit;

export type Edit = OptionEdit | CibEdit | HaresourcesEdit | OutsideEdit;

const otherKinds = ['corosync', 'drbd', 'keepalived', 'ha.cf', 'haresources', 'nfs.conf', 'sbd', 'outside'];

export function isCibEdit<Some extends Edit>(edit: Some): edit is Extract<Some, CibEdit> {
  return !otherKinds.includes(edit.kind);
}

export function editsOfKind<Kind extends Edit['kind']>(
  edits: readonly Edit[],
  ...kinds: Kind[]
): (Edit & { kind: Kind })[] {
  return edits.filter((each): each is Edit & { kind: Kind } => (kinds as string[]).includes(each.kind));
}

/** Leaves out the values of a parameter that a later edit replaces. Both times of NFS may change nfsd_args. */
export function finalEdits(edits: readonly Edit[]): Edit[] {
  const params = editsOfKind(edits, 'param');
  return edits.filter(
    (edit) =>
      edit.kind !== 'param' ||
      params.findLast(({ id, name }) => id === edit.id && name === edit.name) === edit,
  );
}

/** Returns the members of a group after a resource has been put at a position. */
export function withMember(members: readonly string[], id: string, { side, member }: Position): string[] {
  const others = members.filter((each) => each !== id);
  return others.toSpliced(others.indexOf(member) + (side === 'after' ? 1 : 0), 0, id);
}

/** Returns the members of a group after these edits. */
export function membersAfter(members: readonly string[], group: string, edits: readonly Edit[]): string[] {
  let result = [...members];
  for (const edit of editsOfKind(edits, 'resource', 'move'))
    if (edit.position?.group === group)
      result = withMember(result, edit.kind === 'move' ? edit.id : edit.resource.id, edit.position);
  return result;
}

/** A file cannot take an edit. The message is a sentence for the user. */
export class CannotEdit extends Error {}
