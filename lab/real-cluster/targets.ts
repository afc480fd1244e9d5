import { resolve } from 'node:path';
import { UsageError, inQuotes } from '../util/errors.ts';

/** What one client measures. */
export type Target = FolderTarget | AddressTarget;

interface AnyTarget {
  /** As the user wrote it. */
  text: string;
  /** The client's name in the record. */
  client: string;
  /** What ssh connects to; undefined for this machine. */
  destination: string | undefined;
}

export interface FolderTarget extends AnyTarget {
  kind: 'folder';
  path: string;
}

export interface AddressTarget extends AnyTarget {
  kind: 'address';
  protocol: 'tcp' | 'http';
  host: string;
  port: number;
}

/** A connection or a request that takes longer than this has failed. The clients of a twin wait as long. */
export const requestTimeoutMs = 2000;

export interface Server {
  name: string;
  destination: string;
}

const maxMachines = 32;
/** A destination cannot begin with a hyphen, so ssh never takes it for an option. */
const destinationPattern = String.raw`(?:\w[\w.@-]*@)?\w[\w.-]*`;
const targetForms = 'write /path, host:/path, tcp://address:port, http://address or host:tcp://address:port';

/** Reads the targets and servers of a command line, and gives each a name of its own. @throws UsageError */
export function parseMachines(
  targetTexts: readonly string[],
  serverTexts: readonly string[],
  here: { cwd: string; platform: NodeJS.Platform },
): { targets: Target[]; servers: Server[] } {
  for (const texts of [targetTexts, serverTexts]) ensureFewAndDistinct(texts);
  const taken = new Set<string>();
  const uniqueName = (destination: string | undefined): string => {
    const base = nameOf(destination);
    let name = base;
    for (let n = 2; taken.has(name); n++) name = `${base}-${n}`;
    taken.add(name);
    return name;
  };
  const servers = serverTexts
    .map(checkedDestination)
    .map((each) => ({ name: uniqueName(each), destination: each }));
  const targets = targetTexts.map((text) => {
    const { destination, place } = splitTarget(text, here.platform);
    const what = place.includes('://')
      ? parseAddress(place, text)
      : parseFolder(place, destination, here.cwd);
    return { text, client: uniqueName(destination), destination, ...what };
  });
  return { targets, servers };
}

function ensureFewAndDistinct(texts: readonly string[]): void {
  if (texts.length > maxMachines)
    throw new UsageError(
      `${texts.length} machines are too many`,
      `name at most ${maxMachines} targets, and as many servers`,
    );
  const twice = texts.find((text, n) => texts.indexOf(text) !== n);
  if (twice !== undefined) throw new UsageError(`${inQuotes(twice)} is named twice`, 'name it once');
}

function checkedDestination(text: string): string {
  if (new RegExp(`^${destinationPattern}$`).test(text)) return text;
  throw new UsageError(
    `${inQuotes(text)} is not a host name`,
    'write host or user@host; put ports and other options into ~/.ssh/config',
  );
}

function splitTarget(text: string, platform: NodeJS.Platform): { destination?: string; place: string } {
  if (text === '' || /\p{Cc}/u.test(text))
    throw new UsageError(`${inQuotes(text)} is not a target`, targetForms);
  const isDrive = platform === 'win32' && /^[a-z]:[\\/]/i.test(text);
  // As for scp, a colon before the first slash ends the name of a host.
  const [, destination, place] = isDrive ? [] : (/^([^/]*?):(?!\/\/)(.*)$/.exec(text) ?? []);
  if (destination !== undefined) return { destination: checkedDestination(destination), place: place ?? '' };
  if (platform !== 'linux')
    throw new UsageError(
      `${inQuotes(text)} would be measured from this computer, but the writers need Linux`,
      'name a Linux client, e.g. web1:/mnt/share or web1:tcp://192.0.2.100:443',
    );
  return { place: text };
}

function parseFolder(
  place: string,
  destination: string | undefined,
  cwd: string,
): Pick<FolderTarget, 'kind' | 'path'> {
  if (destination === undefined) return { kind: 'folder', path: resolve(cwd, place) };
  if (place.startsWith('/')) return { kind: 'folder', path: place.replace(/(?<=.)\/+$/, '') };
  throw new UsageError(`${inQuotes(`${destination}:${place}`)} has no absolute path`, targetForms);
}

function parseAddress(place: string, text: string): Omit<AddressTarget, keyof AnyTarget> {
  const [, protocol, host, portText] = /^(tcp|http):\/\/(\w[\w.-]*)(?::(\d{1,5}))?\/?$/.exec(place) ?? [];
  const port = Number(portText ?? (protocol === 'http' ? 80 : 0));
  if ((protocol === 'tcp' || protocol === 'http') && host !== undefined && port > 0 && port < 65_536)
    return { kind: 'address', protocol, host, port };
  throw new UsageError(
    `${inQuotes(text)} is not an address that lab can measure`,
    'write tcp://address:port or http://address[:port], with IPv4 and no path; for anything else, add --client',
  );
}

/**
 * Returns a name that fits into the header of a record: lower case, and at most 31 characters with a number.
 */
function nameOf(destination: string | undefined): string {
  const host = destination?.split('@').at(-1)?.toLowerCase() ?? 'local';
  const short = /^[\d.]+$/.test(host) ? host : (host.split('.')[0] ?? host);
  const plain = short.replaceAll(/[^a-z0-9]/g, '-');
  return (/^[a-z]/.test(plain) ? plain : `host-${plain}`).slice(0, 28);
}
