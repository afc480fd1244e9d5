// Where a database's client program connects. Besides the hosts of a URL, its parameters, the environment and
// the program's own files have a say. lab reads only the URL, so that must leave nothing open.
import { hidden } from '../../util/text/shown-command.ts';
import type { Reach } from '../kinds/target.ts';
import { endpointOf, parametersOf, partsOf } from '../kinds/url.ts';
import type { Database } from './database.ts';

/** The folder of a socket, or the name of an abstract one. */
const isSocket = (host: string): boolean => /^(?:\/|@|%2f)/i.test(host);

/** Returns every host that the URL names anywhere, even one that a parameter overrides. Parts of it may be hidden. */
export function reachOf({ url, overriddenBy }: Database): Reach {
  const { hosts: inFront = [], query = '' } = partsOf(url) ?? {};
  const parameters = parametersOf(query);
  const valuesOf = (...names: string[]): string[] =>
    parameters.flatMap(([name, value]) => (names.includes(name.toLowerCase()) ? value.split(',') : []));
  const mayHideHost = [...parameters.map(([name]) => name), ...valuesOf('host', 'hostaddr')].some((each) =>
    each.includes(hidden),
  );
  if (mayHideHost || /^[^?]*[;&]/.test(url)) return { doubt: 'a part of it may name another host' };
  if (valuesOf('service').length > 0) return { doubt: 'its service may name any host' };
  const all = [
    ...inFront.map((host) => (isSocket(host) ? host : (endpointOf(host, 1)?.host ?? ''))),
    ...valuesOf('host', 'hostaddr'),
  ];
  if (all.length === 0 || all.includes(''))
    return { doubt: "it leaves a host to the client's defaults, which may name any" };
  return {
    hosts: all.filter((host) => !isSocket(host)),
    usesSocket: all.some(isSocket) || valuesOf('socket').length > 0,
    overriddenBy,
  };
}
