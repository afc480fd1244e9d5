import { createRequire } from 'node:module';
import type * as FastXmlParser from 'fast-xml-parser';
import { z } from 'zod';

/** The status of the cluster, as crm_mon reports it on one node. */
export interface ClusterStatus {
  /** Names of the nodes that are online, and neither pending nor in standby. */
  online: string[];
  /** Whether the partition has quorum, and a designated controller. */
  quorate: boolean;
  /** The failed, blocked or unmanaged resources, each as its id followed by its problems. */
  ill: string[];
}

export const statusCommand = 'crm_mon -1 --output-as=xml';

const flag = z.enum(['true', 'false']).transform((text) => text === 'true');
const list = <T extends z.ZodType>(item: T): z.ZodDefault<z.ZodArray<T>> => z.array(item).default([]);
const Resource = z.looseObject({
  '@id': z.string(),
  '@failed': flag,
  '@blocked': flag,
  '@managed': flag,
});
const Group = z.looseObject({ resource: list(Resource) });
const Status = z.looseObject({
  'pacemaker-result': z.looseObject({
    summary: z.looseObject({
      current_dc: z.looseObject({ '@present': flag, '@with_quorum': flag.optional() }),
    }),
    nodes: z.looseObject({
      node: list(z.looseObject({ '@name': z.string(), '@online': flag, '@pending': flag, '@standby': flag })),
    }),
    resources: z
      .looseObject({
        resource: list(Resource),
        group: list(Group),
        clone: list(z.looseObject({ resource: list(Resource), group: list(Group) })),
      })
      .or(z.literal('').transform(() => ({ resource: [], group: [], clone: [] }))),
  }),
});

/** Parses the XML of crm_mon. Returns undefined for other text, such as the error that crm_mon prints if the cluster is not running. */
export function parseStatus(xml: string): ClusterStatus | undefined {
  // Loaded here, because most commands read no status and start faster without it.
  const { XMLParser } = createRequire(import.meta.url)('fast-xml-parser') as typeof FastXmlParser;
  const parser = new XMLParser({
    ignoreAttributes: false,
    attributeNamePrefix: '@',
    parseAttributeValue: false,
    isArray: (name) => ['node', 'resource', 'group', 'clone'].includes(name),
  });
  const parsed = Status.safeParse(tryParse(parser, xml));
  if (!parsed.success) return undefined;
  const { summary, nodes, resources } = parsed.data['pacemaker-result'];
  const parents = [resources, ...resources.clone];
  const groups = parents.flatMap(({ group }) => group);
  const all = [...parents, ...groups].flatMap(({ resource }) => resource);
  return {
    online: nodes.node
      .filter((node) => node['@online'] && !node['@pending'] && !node['@standby'])
      .map((node) => node['@name']),
    quorate: summary.current_dc['@present'] && summary.current_dc['@with_quorum'] === true,
    ill: all.flatMap((resource) => {
      const problems = [
        ...(resource['@failed'] ? ['failed'] : []),
        ...(resource['@blocked'] ? ['blocked'] : []),
        ...(resource['@managed'] ? [] : ['unmanaged']),
      ];
      return problems.length === 0 ? [] : [`${resource['@id']} ${problems.join(', ')}`];
    }),
  };
}

function tryParse(parser: FastXmlParser.XMLParser, xml: string): unknown {
  try {
    return parser.parse(xml);
  } catch {
    return undefined;
  }
}
