import type { Resource } from '../../../lab/own-cluster/cluster.ts';
import { exportsOf, kindOf, type ResourceKind } from '../../../lab/own-cluster/resources.ts';
import type { TwinOptions } from '../../../lab/own-cluster/twin-options.ts';
import { NoTwinError, type Input } from '../input.ts';
import { doesNothing } from '../own-scripts.ts';

type Use = NonNullable<TwinOptions['clients']>;

/** What the clients of a service do. */
export interface Offer {
  use: Use;
  /** The resource that serves the clients. For `records`, this is the resource that lab's record server replaces, if any. */
  resource: Resource | undefined;
  /** The index of the service. */
  number: number;
}

const offers: readonly (readonly [Use, ResourceKind[]])[] = [
  ['nfs', ['nfs', 'export']],
  ['iscsi', ['target', 'lun']],
  ['smb', ['samba']],
  ['mariadb', ['mariadb']],
  ['postgresql', ['postgresql']],
  ['http', ['apache', 'nginx']],
];

export function offerOf(
  input: Input,
  group: readonly Resource[],
  { clients, port }: TwinOptions,
  number: number,
): Offer {
  const offered = offers.flatMap(([use, kinds]) =>
    group
      .filter((each) => kinds.includes(kindOf(each)))
      .slice(0, 1)
      .map((resource) => ({ use, resource })),
  );
  // An NFS server without an export is of no use to clients, so it becomes the last choice.
  if (offered[0]?.use === 'nfs' && exportsOf(input.configuration).length === 0)
    offered.push(...offered.splice(0, 1));
  const use = clients ?? (port === undefined ? (offered[0]?.use ?? 'records') : 'connect');
  if (use === 'records') return { use, resource: group.findLast((each) => doesNothing(input, each)), number };
  const resource = offered.find((each) => each.use === use)?.resource;
  if (resource === undefined && !(port !== undefined && (use === 'connect' || use === 'http')))
    throw new NoTwinError(
      input.start,
      `a service for ${use} clients is missing; found ${group.map(({ type }) => type).join(', ')}`,
      'for a service of your own, add its script or unit, and set twin.port in lab.yaml',
    );
  if (resource !== undefined && offered.length > 1 && clients === undefined) {
    const others = offered.slice(1).map((each) => each.use);
    input.standIn(
      resource.at,
      `The clients use only ${use}; twin.clients in lab.yaml chooses ${others.join(' or ')}.`,
    );
  }
  return { use, resource, number };
}
