import { isIPv6 } from 'node:net';
import { unescape } from 'node:querystring';
import { UsageError, inQuotes } from '../../util/errors.ts';

export interface Endpoint {
  /** A name, or an address without brackets. */
  host: string;
  port: number;
}

/** The parts of a URL, still encoded. Node's own parser refuses a URL with several hosts. */
export interface UrlParts {
  url: string;
  scheme: string;
  user: string | undefined;
  hosts: string[];
  path: string;
  /** With its question mark; may be empty. */
  query: string;
}

export function partsOf(url: string): UrlParts | undefined {
  const found = /^([a-z+]+):\/\/(?:([^/?#@\s]+)@)?([^/?#@\s]*)(\/[^?#\s]*)?(\?[^#\s]*)?$/.exec(url);
  if (found === null) return undefined;
  const [, scheme = '', user, hosts = '', path = '', query = ''] = found;
  return { url, scheme, user, hosts: hosts === '' ? [] : hosts.split(','), path, query };
}

/** Parses `host`, `host:port` or `[IPv6]:port`; undefined if the text is none of them. */
export function endpointOf(text: string, defaultPort: number): Endpoint | undefined {
  const [, name, inBrackets = '', portText] =
    /^(?:(\w[\w.-]*)|\[([^\]%]+)\])(?::(\d{1,5}))?$/.exec(text) ?? [];
  const host = name ?? (isIPv6(inBrackets) ? inBrackets : undefined);
  const port = Number(portText ?? defaultPort);
  return host !== undefined && port > 0 && port < 65_536 ? { host, port } : undefined;
}

/** Returns the decoded parameters of a query. A plus sign stays one, as it does for psql. */
export function parametersOf(query: string): [name: string, value: string][] {
  return [...query.matchAll(/[?&]([^&=]+)=?([^&]*)/g)].map(([, name = '', value = '']) => [
    unescape(name),
    unescape(value),
  ]);
}

/** Quotes a target that has not been understood. What may be a login or a parameter is left out. */
export function quotedStart(text: string): string {
  const withoutLogin = text.includes('://')
    ? text.replace(/(?<=:\/\/).*@/s, '…@')
    : text.replace(/:.*@/s, ':…@');
  return inQuotes(withoutLogin.replace(/[?;#&=].*/s, '…'));
}

/** The error for a URL that lab cannot use. */
export const badUrl = (text: string, hint: string): UsageError =>
  new UsageError(`${quotedStart(text)} is not an address that lab can measure`, hint);

const secretParameter = /[?&;][\w.-]*(?:pass(?:w(?:or)?d|phrase)?|pwd|secret|token|api[_-]?key|signature)=/i;

/** Returns true if a text has a URL with a password or a token. A password may contain any character. */
export function hasPassword(text: string): boolean {
  const [, rest] = /:\/\/(.*)/s.exec(text) ?? [];
  if (rest === undefined) return false;
  if (secretParameter.test(unescape(rest))) return true;
  // An at sign may also be in a path or a query, after a host with a port.
  const [authority = ''] = /^[^/?]*/.exec(rest) ?? [];
  const isOnlyHosts = authority.split(',').every((host) => endpointOf(host, 1) !== undefined);
  const [userOrAll = ''] = /^[^@]*(?=@)/.exec(rest) ?? [];
  return !isOnlyHosts && (userOrAll.includes(':') || /:.*@/s.test(authority));
}
