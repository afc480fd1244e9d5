import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { exportsOf, kindOf } from '../../../lab/own-cluster/resources.ts';
import type { TwinOptions } from '../../../lab/own-cluster/twin-options.ts';
import { NoTwinError, type Input } from '../basics/input.ts';
import type { Protocol } from '../basics/known-service.ts';
import { becomesDummy } from './provided-scripts.ts';

/**
 * The protocol with which clients test a service. `records` means that lab's own small server stands in for
 * the service.
 */
export interface ServiceType {
  protocol: Protocol;
  /**
   * The resource that serves the clients. For `records`, this is the resource that lab's record server
   * replaces, if any.
   */
  resource: Resource | undefined;
  /** The index of the service. */
  number: number;
}

export function serviceTypeOf(
  input: Input,
  group: readonly Resource[],
  { clients, port }: TwinOptions,
  number: number,
): ServiceType {
  const offered = input.knownServices.flatMap(({ protocol, programs }) =>
    group
      .filter((each) => kindOf(each) in programs)
      .slice(0, 1)
      .map((resource) => ({ protocol, resource })),
  );
  // An NFS server without an export is of no use to clients, so it becomes the last choice.
  if (offered[0]?.protocol === 'nfs' && exportsOf(input.configuration).length === 0)
    offered.push(...offered.splice(0, 1));
  const protocol = clients ?? (port === undefined ? (offered[0]?.protocol ?? 'records') : 'connect');
  if (protocol === 'records')
    return { protocol, resource: group.findLast((each) => becomesDummy(input, each)), number };
  const resource = offered.find((each) => each.protocol === protocol)?.resource;
  if (resource === undefined && !(port !== undefined && (protocol === 'connect' || protocol === 'http')))
    throw new NoTwinError(
      input.mainFile,
      `a service for ${protocol} clients is missing; the resources are: ${group.map(({ type }) => type).join(', ')}`,
      'for a service of your own, add its script or unit, and set twin.port in lab.yaml',
    );
  if (resource !== undefined && offered.length > 1 && clients === undefined) {
    const others = offered.slice(1).map((each) => each.protocol);
    input.addCaveat(
      resource.at,
      `The clients use only ${protocol}; set twin.clients in lab.yaml to test ${others.join(' or ')}.`,
    );
  }
  return { protocol, resource, number };
}
