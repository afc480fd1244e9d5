import type { OwnCluster, Configuration } from '../../../lab/own-cluster/cluster.ts';
import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { readHaresources } from '../../../lab/own-cluster/formats/heartbeat/read.ts';
import { readExports } from '../../../lab/own-cluster/formats/nfs/read.ts';
import { exportsOf, movingWith, resourcesOf } from '../../../lab/own-cluster/resources.ts';
import type { Source } from '../../../lab/own-cluster/source.ts';
import { childrenOf, element } from '../../../lab/util/xml/element.ts';
import type { TwinOptions } from '../../../lab/own-cluster/twin-options.ts';
import { setAgent } from '../../../lab/own-cluster/model/cib.ts';
import type { Input } from '../basics/input.ts';
import { setPairs } from '../basics/cib-pairs.ts';

/**
 * Adds the service address and the export from lab.yaml to a cluster with storage, if the user's files define
 * none.
 */
export function withAddressAndExport(
  cluster: OwnCluster,
  options: TwinOptions,
  addCaveat: Input['addCaveat'],
): OwnCluster {
  const withAdditions = (configuration: Configuration): Configuration => {
    const copy = structuredClone(configuration);
    const [data] = resourcesOf(copy, 'filesystem', 'lun');
    if (data === undefined) return configuration;
    if (
      options.address !== undefined &&
      (copy.cib ?? copy.haresources) &&
      resourcesOf(copy, 'address').length === 0
    ) {
      addCaveat(
        data.at,
        `The files have no service address. The twin adds ${options.address} from lab.yaml, and starts it last.`,
      );
      addAddress(copy, movingWith(copy, data).at(-1) ?? data, options.address);
    }
    if (options.export !== undefined && exportsOf(copy).length === 0) {
      addCaveat(
        data.at,
        `The files have no export. The twin exports ${options.export} from lab.yaml to all hosts.`,
      );
      const source: Source = {
        file: 'lab.exports',
        kind: 'exports',
        text: `${options.export} *(rw,sync,no_subtree_check,fsid=1)\n`,
      };
      copy.sources.push(source);
      copy.exports = readExports(source).map((each) => ({ ...each, at: data.at }));
    }
    // `movingWith` caches its results for each configuration object. Return a new object, so that later calls
    // see the added address.
    return { ...copy };
  };
  if (options.address === undefined && options.export === undefined) return cluster;
  const [first, ...others] = cluster.configurations;
  return { ...cluster, configurations: [withAdditions(first), ...others.map(withAdditions)] };
}

/** Adds an IPaddr2 resource to haresources or the CIB. It starts after `last`, on the same server. */
function addAddress(configuration: Configuration, last: Resource, ip: string): void {
  const { cib, haresources = [], sources } = configuration;
  const { at } = last;
  if (cib === undefined) {
    const source = sources.find(({ kind }) => kind === 'haresources');
    if (source === undefined) return;
    const lines = source.text.split('\n').map(() => '');
    for (const line of haresources)
      lines[line.at.line - 1] = [
        line.node,
        ...line.resources.map(({ id }) => id),
        ...(line.resources.includes(last) ? [`IPaddr2::${ip}/24`] : []),
      ].join(' ');
    source.text = lines.join('\n');
    configuration.haresources = readHaresources(source);
    return;
  }
  const id = 'lab-address';
  const agent = 'ocf:heartbeat:IPaddr2';
  const params = [{ name: 'ip', value: ip, at }];
  cib.resources.push({ id, agent, type: 'IPaddr2', params, meta: [], operations: [], parents: [], at });
  for (const kind of ['colocation', 'order'] as const)
    cib.constraints.push({ kind, leader: last.id, follower: id, at });
  childrenOf(cib.configuration, 'resources')[0]?.children.push(
    setPairs(setAgent(element('primitive', { id }), agent), { ip }),
  );
  childrenOf(cib.configuration, 'constraints')[0]?.children.push(
    element('rsc_colocation', { id: `${id}-with`, rsc: id, 'with-rsc': last.id, score: 'INFINITY' }),
    element('rsc_order', { id: `${id}-after`, first: last.id, then: id }),
  );
}
