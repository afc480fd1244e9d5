import { createRequire } from 'node:module';
import type * as FastXmlParser from 'fast-xml-parser';
import { z } from 'zod';
import { unlessThrows } from '../../../lab/util/errors.ts';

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

const flag = z.enum(['true', 'false']).transform((text) => text === 'true');
const list = <T extends z.ZodType>(item: T): z.ZodDefault<z.ZodArray<T>> => z.array(item).default([]);
const Resource = z.looseObject({
  '@id': z.string(),
  '@resource_agent': z.string().default(''),
  '@failed': flag,
  '@blocked': flag,
  '@managed': flag,
});
const Group = z.looseObject({ resource: list(Resource) });
const Attributes = z.record(z.string(), z.unknown());
const History = z.looseObject({ '@name': z.string(), resource_history: list(Attributes) });
const Status = z.looseObject({
  'pacemaker-result': z.looseObject({
    summary: z.looseObject({
      current_dc: z.looseObject({ '@present': flag, '@with_quorum': flag.optional() }),
    }),
    nodes: z.looseObject({ node: list(z.looseObject({ '@name': z.string(), '@online': flag })) }),
    node_history: z.looseObject({ node: list(History) }).catch({ node: [] }),
    bans: z.looseObject({ ban: list(Attributes) }).catch({ ban: [] }),
    resources: z
      .looseObject({
        resource: list(Resource),
        group: list(Group),
        clone: list(z.looseObject({ resource: list(Resource), group: list(Group) })),
      })
      .or(z.literal('').transform(() => ({ resource: [], group: [], clone: [] }))),
  }),
});

/**
 * Parses the XML of crm_mon. Returns undefined for other text, such as the error that crm_mon prints if the
 * cluster is not running.
 */
export function parseStatus(xml: string): ClusterStatus | undefined {
  // Loaded here, because most commands read no status and start faster without it.
  const { XMLParser } = createRequire(import.meta.url)('fast-xml-parser') as typeof FastXmlParser;
  const parser = new XMLParser({
    ignoreAttributes: false,
    attributeNamePrefix: '@',
    parseAttributeValue: false,
    isArray: (name) => ['node', 'resource', 'group', 'clone', 'resource_history', 'ban'].includes(name),
  });
  const parsed = Status.safeParse(unlessThrows<unknown>(() => parser.parse(xml)));
  if (!parsed.success) return undefined;
  const { summary, nodes, resources, node_history: history, bans } = parsed.data['pacemaker-result'];
  const parents = [resources, ...resources.clone];
  const groups = parents.flatMap(({ group }) => group);
  const all = [...parents, ...groups].flatMap(({ resource }) => resource);
  // A fence device can still fence after its failures have stopped it.
  const fenceDevices = all.flatMap((each) =>
    each['@resource_agent'].startsWith('stonith:') ? each['@id'] : [],
  );
  const unableFlags = ['@pending', '@standby', '@maintenance', '@shutdown', '@unclean'];
  return {
    online: nodes.node
      .filter((node) => node['@online'] && unableFlags.every((name) => node[name] !== 'true'))
      .map((node) => node['@name']),
    quorate: summary.current_dc['@present'] && summary.current_dc['@with_quorum'] === true,
    bans: [
      ...history.node.flatMap(bansForFailures).filter(({ resource }) => !fenceDevices.includes(resource)),
      ...bans.ban
        .filter((ban) => /^(?:drbd-fence-by-handler|cli-ban-)/.test(String(ban['@id'])))
        .map((ban) => ({
          node: String(ban['@node']),
          resource: String(ban['@resource']),
          cause: String(ban['@id']).startsWith('cli-') ? ('move' as const) : ('fence-peer' as const),
        })),
    ],
    failing: all.flatMap((resource) => {
      const problems = [
        ...(resource['@failed'] ? ['failed'] : []),
        ...(resource['@blocked'] ? ['blocked'] : []),
        ...(resource['@managed'] ? [] : ['unmanaged']),
      ];
      return problems.length === 0 ? [] : [`${resource['@id']} ${problems.join(', ')}`];
    }),
  };
}

function bansForFailures(history: z.infer<typeof History>): ClusterStatus['bans'] {
  const score = (value: unknown): number => (value === 'INFINITY' ? 1e6 : Number(value));
  return history.resource_history
    .filter((each) => score(each['@fail-count']) >= (score(each['@migration-threshold']) || Infinity))
    .map((each) => ({ node: history['@name'], resource: String(each['@id']), cause: 'failures' }));
}
