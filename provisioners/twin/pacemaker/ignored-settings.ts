import type { Cib } from '../../../lab/own-cluster/model/cib.ts';
import { attribute, childrenOf, descendantsOf, type Element } from '../../../lab/util/xml/element.ts';
import type { Settings } from '../../../lab/stack.ts';
import type { Layout } from '../layout/layout.ts';
import type { Server } from '../layout/servers.ts';
import { cibOf } from './cib.ts';
import { corosyncConfOf } from './corosync.ts';
import { pairsOf } from '../basics/cib-pairs.ts';
import { editsOfKind, type AttributeEdit, type DefaultEdit } from '../../../lab/own-cluster/formats/edit.ts';

/**
 * Returns a message for each changed option of Pacemaker or Corosync that the twin would remove or overwrite.
 * It looks at the finished files, so it also covers whatever a stand-in changes.
 */
export function ignoredSettingProblems(
  layout: Layout,
  cib: Cib,
  preferred: Server,
  settings: Settings,
): string[] {
  if (layout.changed.length === 0) return [];
  const finished = cibOf(layout, cib, preferred, settings);
  const corosyncConf = corosyncConfOf(layout, layout.servers[0], settings);
  return layout.changed.flatMap(({ name, value, edits }) => {
    if (editsOfKind(edits, 'corosync').some((edit) => !corosyncConf.includes(edit.name)))
      return `${name} would have no effect, because the twin generates a corosync.conf without it`;
    // A time of NFS also changes nfsd_args, which the twin does not need. It keeps all options of operations.
    return editsOfKind(edits, 'property', 'param', 'meta')
      .filter((edit) => edit.value === value)
      .flatMap((edit) => whyIgnored(finished, edit) ?? [])
      .map((reason) => `${name}=${value} would have no effect, because ${reason}`);
  });
}

function whyIgnored(configuration: Element, edit: DefaultEdit | AttributeEdit): string | undefined {
  const owner =
    'id' in edit
      ? descendantsOf(configuration, 'primitive').find((each) => attribute(each, 'id') === edit.id)
      : childrenOf(configuration, 'crm_config')[0];
  if (owner === undefined) return undefined;
  const tags = ['instance_attributes', 'meta_attributes', 'cluster_property_set'];
  const values = tags.flatMap((tag) => pairsOf(owner, tag).get(edit.name) ?? []);
  if (values.includes(edit.value)) return undefined;
  return values[0] === undefined ? 'the twin leaves this option out' : `the twin sets it to ${values[0]}`;
}
