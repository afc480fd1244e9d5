import { isIPv6 } from 'node:net';
import { unescape } from 'node:querystring';
import { UsageError } from '../../util/errors.ts';
import { guestScript, perlCommand } from '../../util/programs/guest-program.ts';
import { databasePlace } from '../database/database-place.ts';
import type { Database, StateQueries, Statements } from '../database/database.ts';
import type { UrlKind } from './target.ts';
import { badUrl, endpointOf, type Endpoint, type UrlParts } from './url.ts';

const passwordFile = '~/.redis-passwords';

export const redis: UrlKind = {
  schemes: ['redis', 'redis+sentinel'],
  passwordHint: `put it into ${passwordFile} on the client, as password=... or sentinel-password=..., with mode 600`,
  proposals: {
    26379: (hosts) => [`redis+sentinel://${hosts.join()}/NAME`],
    6379: (hosts) => [`redis://${hosts.join()}`],
  },
  parse: (parts) => databasePlace(parseRedis(parts)),
};

/** Each login holds the client program, and all logins must fit into one command line. */
const maxHosts = 12;

interface Account {
  url: string;
  user: string;
  /** The number of the database. */
  number: string;
}

/** Reads `redis://` and `redis+sentinel://`. @throws UsageError */
export function parseRedis({ url, scheme, user = '', hosts, path, query }: UrlParts): Database {
  const isSentinel = scheme === 'redis+sentinel';
  const endpoints = hosts.flatMap((host) => endpointOf(host, isSentinel ? 26_379 : 6379) ?? []);
  const found = (isSentinel ? /^\/([\w.-]+)(?:\/(\d+))?\/?$/ : /^()(?:\/(\d+)?)?$/).exec(path);
  if (
    found === null ||
    hosts.length === 0 ||
    endpoints.length < hosts.length ||
    query !== '' ||
    /\p{Cc}/u.test(unescape(user))
  )
    throw badUrl(
      url,
      'write redis://[user@]host[:port][,host...][/number], or redis+sentinel:// with /name before the number; an IPv6 address goes in brackets',
    );
  const [, primaryName = '', number = '0'] = found;
  const account = { url, user: unescape(user), number };
  const direct = serversAt(endpoints, account);
  if (!isSentinel) return direct;

  const throughSentinels = (known: readonly Endpoint[]): string[] =>
    endpoints.map((sentinel) =>
      loginTo(sentinel, account, primaryName, ...known.map(({ host, port }) => `${host} ${port}`)),
    );
  return {
    ...direct,
    discover: {
      commands: throughSentinels([]),
      databaseAt: (servers) => ({
        ...serversAt(servers, account),
        logins: () => throughSentinels(servers),
        // Sentinel waits 8 s before it demotes a former primary, and looks at it every 10 s.
        demotesWithinMs: 20_000,
      }),
    },
  };
}

const ofReplica = 'name the primary, or its Sentinels with redis+sentinel://';

function serversAt(endpoints: readonly Endpoint[], account: Account): Database {
  if (endpoints.length > maxHosts)
    throw new UsageError(
      `${account.url} leads to ${endpoints.length} hosts, but lab takes at most ${maxHosts}`,
      'name only those that may become the primary, with redis://',
    );
  const hosts = endpoints.map((endpoint) => ({ name: nameOf(endpoint), login: loginTo(endpoint, account) }));
  return {
    workload: 'redis-commit',
    greeting: 'echo lab-version any;',
    farewell: 'echo lab-done;',
    url: account.url,
    endpoints: [...endpoints],
    programs: ['perl'],
    packages: 'the package perl',
    passwordFile,
    optionsInUrl: [],
    hints: {
      unknownOption: 'correct the URL',
      replica: ofReplica,
      stoppedReplica: ofReplica,
      ofErrors: [
        [/in sentinel mode/, 'write redis+sentinel://host/name, with the name from "sentinel monitor"'],
        [/is no Sentinel/, 'write redis:// for a server; Sentinel usually has port 26379'],
        [/knows no primary/, 'use the name from "sentinel monitor" in sentinel.conf'],
        [/in cluster mode|plain Redis/, 'lab measures neither Redis Cluster nor TLS; use --client for them'],
        [/NOPERM/, `allow the user ${rights}`],
      ],
    },
    logins: () => hosts.map(({ login }) => login),
    hosts: () => hosts,
    stateQueries: () => Promise.resolve(stateQueries),
    schema: () => Promise.resolve(''),
    sql: (_schema, key) => statementsOn(key),
  };
}

const nameOf = ({ host, port }: Endpoint): string =>
  (isIPv6(host) ? `[${host}]` : host) + (port === 6379 ? '' : `:${port}`);

function loginTo({ host, port }: Endpoint, { user, number }: Account, ...ofSentinel: string[]): string {
  const program = guestScript(new URL('redis-client.pl', import.meta.url));
  return `LC_ALL=C exec ${perlCommand(program, passwordFile, user, number, host, port, ...ofSentinel)}`;
}

export const rights =
  '~lab_measure_* +info +client|info +select +zadd +zcard +zrange +zrevrangebyscore +unlink';

const stateQueries: StateQueries = {
  state: 'state;',
  survey: 'state;',
  inCommit: 'state;',
  atLogin: () => 'state;',
  grant: rights,
  hasRight: true,
};

function statementsOn(key: string): Statements {
  const count = `count ${key};`;
  const read = `read ${key};`;
  return {
    table: key,
    check: `drop ${key};`,
    create: `add ${key} -1 '';`,
    trial: `${count} newest ${key} 0; ${read}`,
    prepare: '',
    commit: `add ${key} {number} '{record}';`,
    acknowledgement: '^lab-added$',
    read,
    count,
    newest: `newest ${key} {number};`,
    drop: `drop ${key};`,
    noTable: /^ERROR ENOENT:/m,
  };
}
