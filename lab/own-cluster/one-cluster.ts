import { UsageError } from '../util/errors.ts';
import type { Configuration } from './cluster.ts';
import { isSameMachine, nodeLists, type NamedNode } from './nodes.ts';
import { unreadable, valueOf } from './source.ts';

export const oneHint = 'give the files of one cluster: in one folder, or in one folder for each server';

/** @throws UsageError if the files are of several clusters, or of a single server */
export function ensureOneCluster(configurations: readonly Configuration[], isTemplate: boolean): void {
  const lists = configurations.flatMap(nodeLists);
  for (const { name, at } of lists.flat())
    if (!/^[A-Za-z0-9][\w.-]{0,63}$/.test(name))
      throw unreadable(
        at,
        `Linux does not allow the host name '${name}'`,
        'use up to 64 letters, digits, dots and hyphens, as uname -n prints them',
      );
  const clusters: NamedNode[][] = [];
  const seen: NamedNode[] = [];
  for (const list of lists) {
    if (!seen.some((known) => list.some((node) => isSameMachine(node, known)))) clusters.push(list);
    seen.push(...list);
  }
  const found = clusters.map(
    (nodes) => `${nodes.map(({ name }) => name).join(' and ')} (${nodes[0]?.at.file ?? ''})`,
  );
  // Within the files of one server, the finding unknown-node says that.
  if (clusters.length > 1 && configurations.length > 1)
    throw new UsageError(
      `these are the files of ${clusters.length} different clusters: ${found.join('; ')}`,
      oneHint,
    );
  const names = new Set(
    configurations.flatMap(({ corosync }) => valueOf(corosync?.options, 'totem.cluster_name') ?? []),
  );
  const most = Math.max(2, ...lists.map((nodes) => nodes.length));
  if (names.size > 1 || configurations.length > most)
    throw new UsageError(
      `these folders have the files of different clusters: ${configurations.map(({ folder }) => folder).join(', ')}`,
      oneHint,
    );
  const [only, other] = lists
    .flat()
    .filter((node, n, nodes) => nodes.findIndex(({ name }) => name === node.name) === n);
  const joinsByItself = configurations.some(({ haCf }) => (valueOf(haCf, 'autojoin') ?? 'none') !== 'none');
  if (only !== undefined && other === undefined && !joinsByItself && !isTemplate)
    throw unreadable(only.at, `a node is missing: found only ${only.name}`, 'name both servers');
}
