import type { Cib } from '../../../lab/own-cluster/model/cib.ts';
import { corosyncOf } from '../../../lab/own-cluster/nodes.ts';
import { attribute, childrenOf, descendantsOf, type Element } from '../../../lab/util/xml/element.ts';
import type { Settings } from '../../../lab/stack.ts';
import { addedOptions } from '../additions.ts';
import type { Layout } from '../layout.ts';
import type { Server } from '../servers.ts';
import { changedTunables } from '../tuned-files.ts';
import { cibOf } from './cib.ts';
import { corosyncConfOf } from './corosync.ts';
import { pairsOf } from './pairs.ts';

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
  const { configuration, servers } = layout;
  const changed = changedTunables(configuration, settings);
  const given = [
    ...changed.map(({ setting, text }) => [setting.name, text] as const),
    ...addedOptions(configuration, settings),
  ];
  if (given.length === 0) return [];
  const finished = cibOf(layout, cib, preferred, settings);
  const inCib = given.flatMap(([name, value]) => problemInCib(finished, name, value) ?? []);
  const corosyncConf = corosyncConfOf(layout, servers[0], settings);
  const inCorosync = changed
    .filter(({ written }) =>
      written.some(({ at }) => at.file === corosyncOf(configuration)?.sections[0]?.at.file),
    )
    .filter(({ setting }) => /^\w+$/.test(setting.name) && !corosyncConf.includes(setting.name))
    .map(
      ({ setting }) =>
        `${setting.name} would have no effect, because the twin generates a corosync.conf without it`,
    );
  return [...inCib, ...inCorosync];
}

function problemInCib(configuration: Element, setting: string, value: string): string | undefined {
  // The options of operations have a third part, and the twin keeps them all.
  const [, id, name = ''] = /^(.+)\.([^.]+)$/.exec(setting) ?? [];
  const owner =
    id === 'property'
      ? childrenOf(configuration, 'crm_config')[0]
      : descendantsOf(configuration, 'primitive').find((each) => attribute(each, 'id') === id);
  if (owner === undefined) return undefined;
  const tags = ['instance_attributes', 'meta_attributes', 'cluster_property_set'];
  const values = tags.flatMap((tag) => pairsOf(owner, tag).get(name) ?? []);
  if (values.includes(value)) return undefined;
  const reason =
    values[0] === undefined ? 'the twin leaves this option out' : `the twin sets it to ${values[0]}`;
  return `${setting}=${value} would have no effect, because ${reason}`;
}
