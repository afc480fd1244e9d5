import { attribute, childrenOf, type Element } from '../../../lab/util/xml/element.ts';
import { parseXml } from '../../../lab/util/xml/parse.ts';

/** The status of the cluster, as crm_mon reports it on one node. */
export interface ClusterStatus {
  /** Names of the nodes that are online, and able to start resources. */
  online: string[];
  /** Whether the partition has quorum, and a designated controller. */
  quorate: boolean;
  /** The failed, blocked or unmanaged resources, each as its id followed by its problems. */
  failing: string[];
  /**
   * The bans that failures and manual moves have left behind. A cluster serves normally with them, until it
   * needs the banned node.
   */
  bans: { node: string; resource: string; cause: 'failures' | 'fence-peer' | 'move' }[];
}

export const statusCommand = 'crm_mon -1 --output-as=xml';

const has = (owner: Element, flag: string): boolean => attribute(owner, flag) === 'true';

/**
 * Parses the XML of crm_mon. Returns undefined for other text, such as the error that crm_mon prints if the
 * cluster is not running.
 */
export function parseStatus(xml: string): ClusterStatus | undefined {
  const root = parseXml(xml);
  const section = (tag: string): Element | undefined => childrenOf(root, tag)[0];
  const [controller] = childrenOf(section('summary'), 'current_dc');
  const nodes = section('nodes');
  const top = section('resources');
  if (controller === undefined || nodes === undefined || top === undefined) return undefined;
  const parents = [top, ...childrenOf(top, 'clone')];
  const groups = parents.flatMap((each) => childrenOf(each, 'group'));
  const resources = [...parents, ...groups].flatMap((each) => childrenOf(each, 'resource'));
  // A fence device can still fence after its failures have stopped it.
  const fenceDevices = resources
    .filter((each) => attribute(each, 'resource_agent').startsWith('stonith:'))
    .map((each) => attribute(each, 'id'));
  const unableFlags = ['pending', 'standby', 'maintenance', 'shutdown', 'unclean'];
  return {
    online: childrenOf(nodes, 'node')
      .filter((node) => has(node, 'online') && !unableFlags.some((flag) => has(node, flag)))
      .map((node) => attribute(node, 'name')),
    quorate: has(controller, 'present') && has(controller, 'with_quorum'),
    bans: [
      ...childrenOf(section('node_history'), 'node')
        .flatMap(bansForFailures)
        .filter(({ resource }) => !fenceDevices.includes(resource)),
      ...childrenOf(section('bans'), 'ban').flatMap(banByConstraint),
    ],
    failing: resources.flatMap((resource) => {
      const problems = [
        ...['failed', 'blocked'].filter((flag) => has(resource, flag)),
        ...(has(resource, 'managed') ? [] : ['unmanaged']),
      ];
      return problems.length === 0 ? [] : [`${attribute(resource, 'id')} ${problems.join(', ')}`];
    }),
  };
}

function bansForFailures(history: Element): ClusterStatus['bans'] {
  const score = ({ attributes }: Element, name: string): number =>
    attributes[name] === 'INFINITY' ? 1e6 : Number(attributes[name]);
  return childrenOf(history, 'resource_history')
    .filter((each) => score(each, 'fail-count') >= (score(each, 'migration-threshold') || Infinity))
    .map((each) => ({
      node: attribute(history, 'name'),
      resource: attribute(each, 'id'),
      cause: 'failures',
    }));
}

function banByConstraint({
  attributes: { id = '', node = '', resource = '' },
}: Element): ClusterStatus['bans'] {
  if (id.startsWith('cli-ban-')) return [{ node, resource, cause: 'move' }];
  return id.startsWith('drbd-fence-by-handler') ? [{ node, resource, cause: 'fence-peer' }] : [];
}
