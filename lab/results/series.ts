import { posix } from 'node:path';
import { shortHash } from '../util/ids/short-hash.ts';
import { withoutIds } from '../util/text/hidden-id.ts';
import { hidden } from '../util/text/shown-command.ts';
import type { Measurement } from './measurement.ts';
import type { RunRecord } from './record.ts';

const schemes = new Map([
  ['postgresql', 'postgres'],
  ['mariadb', 'mysql'],
]);
const defaultPorts = new Map([
  ['http', 80],
  ['https', 443],
  ['postgres', 5432],
  ['mysql', 3306],
]);

/** Returns the id that all measurements of the same targets share, in whatever order and spelling. */
export function seriesOf({ measurement, settings }: Pick<RunRecord, 'measurement' | 'settings'>): string {
  const targets = (measurement?.targets ?? []).map((each) =>
    // The id in a command stands for its hidden words.
    each.target.startsWith('your client')
      ? `${each.target.replace(/\S*@/, '')}: ${String(settings['client.command'])}`
      : plainTarget(each),
  );
  return shortHash(JSON.stringify(targets.sort()), 8);
}

/** Leaves out how lab has logged in, on the client and in a database. */
function plainTarget({ target, path }: Measurement['targets'][number]): string {
  const [, host = '', place = target] = /^(?:[^/]*@)?([^/]*?):(?!\/\/)(.*)$/.exec(target) ?? [];
  const plain = plainUrl(place) ?? posix.normalize(`${path ?? place}/`);
  return `${host.toLowerCase()}:${plain}`;
}

function plainUrl(url: string): string | undefined {
  const [, written, hosts = '', path = '', query = ''] =
    /^(\w+):\/\/(?:[^/?]*@)?([^/?]*)([^?]*)(.*)$/.exec(url) ?? [];
  if (written === undefined) return undefined;
  const scheme = schemes.get(written) ?? written;
  const defaultPort = new RegExp(`:${defaultPorts.get(scheme) ?? 'none'}$`);
  const servers = hosts.split(',').map((host) => host.toLowerCase().replace(defaultPort, ''));
  // The parameters of a database only matter if they say where it is.
  const places = withoutIds(query).match(
    /(?<=[?&])(?:host(?:addr)?|port|dbname|service|socket|login-path|defaults-[a-z-]+)=[^&]*/g,
  );
  const needsAll = scheme.startsWith('http') || places?.some((each) => each.includes(hidden)) === true;
  const rest = needsAll ? query : (places ?? []).sort().join('&');
  return `${scheme}://${servers.sort().join()}${path || '/'} ${rest}`;
}
