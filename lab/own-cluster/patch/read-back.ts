// Checks with the real tools that patched files say what was meant. A later command of a script, for example, may
// undo an edit.
import type { Configuration } from '../cluster.ts';
import { corosyncOf } from '../nodes.ts';
import { membersOf, resourcesOf, startedBefore } from '../resources.ts';
import { optionOf, valueOf } from '../source.ts';
import type { Edit, Position } from '../formats/edit.ts';
import { currentRole } from '../model/cib.ts';

/** Returns true if a configuration shows the effect of an edit. */
export function showsEdit(configuration: Configuration, edit: Edit): boolean {
  const { cib, drbd, keepalived, haCf, nfsConf } = configuration;
  const resourceOf = (id: string) => resourcesOf(configuration).find((each) => each.id === id);
  const startsAfter = (leader: string, follower: string): boolean => {
    const resource = resourceOf(follower);
    return resource !== undefined && startedBefore(configuration, resource).some(({ id }) => id === leader);
  };
  const isAt = (id: string, { group, side, member }: Position): boolean =>
    membersOf(configuration, group).some((each) => each.id === id) &&
    (side === 'after' ? startsAfter(member, id) : startsAfter(id, member));
  switch (edit.kind) {
    case 'property':
      return valueOf(cib?.properties, edit.name) === edit.value;
    case 'rsc_defaults':
      return valueOf(cib?.defaults, edit.name) === edit.value;
    case 'op_defaults':
      return valueOf(cib?.operationDefaults, edit.name) === edit.value;
    case 'param':
      return valueOf(resourceOf(edit.id)?.params, edit.name) === edit.value;
    case 'meta': {
      const owners = resourcesOf(configuration).flatMap((each) => [each, ...each.parents]);
      return valueOf(owners.find(({ id }) => id === edit.id)?.meta, edit.name) === edit.value;
    }
    case 'operation':
      return (resourceOf(edit.id)?.operations ?? []).some(
        (each) =>
          valueOf(each, 'name') === edit.action &&
          currentRole(valueOf(each, 'role')) === currentRole(edit.role) &&
          valueOf(each, edit.name) === edit.value,
      );
    case 'resource':
      return edit.position
        ? isAt(edit.resource.id, edit.position)
        : resourceOf(edit.resource.id) !== undefined;
    case 'move':
      return isAt(edit.id, edit.position);
    case 'order':
    case 'colocation':
      return (cib?.constraints ?? []).some(
        ({ kind, leader, follower }) =>
          kind === edit.kind && leader === edit.leader && follower === edit.follower,
      );
    case 'corosync':
      return valueOf(corosyncOf(configuration)?.options, `${edit.section}.${edit.name}`) === edit.value;
    case 'drbd':
      // drbdadm rewrites some values, and leaves out some sections.
      return (drbd?.lines ?? []).some(({ text }) => text.includes(edit.value));
    case 'keepalived': {
      const blocks = edit.script
        ? keepalived?.checks.filter(({ name }) => name === edit.script)
        : keepalived?.instances;
      if (edit.name === 'nopreempt') return true;
      return (blocks ?? []).every(({ options }) => valueOf(options, edit.name) === edit.value);
    }
    case 'ha.cf':
      return (
        (haCf ?? []).some(({ name, value }) => name === edit.name && value === edit.value) ||
        (edit.name === 'auto_failback' && optionOf(haCf, 'nice_failback') !== undefined)
      );
    case 'haresources':
      return startsAfter(edit.after, edit.id);
    case 'nfs.conf':
      return valueOf(nfsConf, `nfsd.${edit.name}`) === edit.value;
    case 'sbd':
    case 'outside':
      return true;
  }
}
