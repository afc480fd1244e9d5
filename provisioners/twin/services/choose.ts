import { kindOf, type ResourceKind } from '../../../lab/own-cluster/resources.ts';
import { NoTwinError } from '../input.ts';
import type { Layout } from '../layout.ts';
import { clientsOf } from '../machines.ts';
import { iscsiUsage } from './iscsi-clients.ts';
import { nfsUsage } from './nfs-clients.ts';
import { connectionUsage, databaseUsage } from './request-clients.ts';
import type { Usage } from './service.ts';

const offers: readonly (readonly [string, ResourceKind[]])[] = [
  ['nfs', ['nfs', 'export']],
  ['iscsi', ['target', 'lun']],
  ['mariadb', ['mariadb']],
  ['postgresql', ['postgresql']],
  ['http', ['apache', 'nginx']],
];

/** Returns what the clients do with the service. */
export function usageOf(layout: Layout): Usage {
  const { group, options, start } = layout;
  const clients = clientsOf(layout.servers, layout.networks);
  const offered = offers.flatMap(([name, kinds]) =>
    group
      .filter((each) => kinds.includes(kindOf(each)))
      .slice(0, 1)
      .map((resource) => ({ name, resource })),
  );
  const wanted = options.clients ?? (options.port === undefined ? offered[0]?.name : 'connect');
  if (options.port !== undefined && (wanted === 'connect' || wanted === 'http'))
    return connectionUsage(layout, clients, wanted === 'http');
  const resource = offered.find(({ name }) => name === wanted)?.resource;
  if (resource === undefined)
    throw new NoTwinError(
      start,
      `a service for ${wanted ?? 'the'} clients is missing; found ${group.map(({ type }) => type).join(', ')}`,
      'for a service of your own, add its script or unit, and set twin.port in lab.yaml',
    );
  if (offered.length > 1 && options.clients === undefined)
    layout.standIn(
      resource.at,
      `The clients use only ${wanted ?? ''}; twin.clients in lab.yaml chooses ${offered
        .slice(1)
        .map(({ name }) => name)
        .join(' or ')}.`,
    );
  if (wanted === 'nfs') return nfsUsage(layout, clients);
  if (wanted === 'iscsi') return iscsiUsage(layout, clients);
  return wanted === 'http'
    ? connectionUsage(layout, clients, true)
    : databaseUsage(layout, clients, resource);
}
