import { isIPv6 } from 'node:net';
import { unescape } from 'node:querystring';
import { UsageError } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { isListed, libpqParameters } from '../../util/text/harmless-words.ts';
import { databasePlace } from '../database/database-place.ts';
import { sqlDialect, type Database, type Statements } from '../database/database.ts';
import { postgresStateQueries } from './postgres-state.ts';
import type { UrlKind } from './target.ts';
import { badUrl, endpointOf, parametersOf, type UrlParts } from './url.ts';

export const postgresPasswordFile = '~/.pgpass';

export const postgres: UrlKind = {
  schemes: ['postgres'],
  aliases: ['postgresql'],
  passwordHint: `put it into ${postgresPasswordFile} on the client, as host:port:database:user:password, with mode 600`,
  proposals: {
    5432: (hosts) => [
      `postgres://USER@${hosts.join()}/DATABASE${hosts.length > 1 ? '?target_session_attrs=read-write' : ''}`,
    ],
  },
  parse: (parts) => {
    const database = parsePostgres(parts);
    ensureLibpqParameters(parts);
    return databasePlace(database);
  },
};

/** Without a time limit, psql would never get past a host that hangs. The URL may set another one. */
const environment =
  'LC_ALL=C PGCONNECT_TIMEOUT="${PGCONNECT_TIMEOUT:-2}" PGAPPNAME="${PGAPPNAME:-lab measure}"';
const options = '--no-psqlrc --no-password --no-align --tuples-only -v ON_ERROR_STOP=1 -v VERBOSITY=verbose';

const ofSubscriber =
  'the database has a subscription; name the publisher, or another database on the same servers';
const hints = { unknownOption: 'correct the URL', replica: ofSubscriber, stoppedReplica: ofSubscriber };

/** Reads `postgres://`. The writer's psql gets the URL as it is. @throws UsageError */
export function parsePostgres(parts: UrlParts): Database {
  const { url, hosts, path, query } = parts;
  // A host may also be the encoded folder of a socket, or only a port.
  const overNetwork = hosts.filter((host) => !/^(?:%2f|:\d+$)/i.test(host));
  const endpoints = overNetwork.flatMap((host) => endpointOf(host, 5432) ?? []);
  // An at sign in the path may be the end of a password with a slash.
  if (endpoints.length < overNetwork.length || path.includes('@'))
    throw badUrl(
      url,
      'write postgres://user@host[:port][,host...]/database; an IPv6 address goes in brackets',
    );
  return {
    ...sqlDialect,
    url,
    endpoints,
    programs: ['psql'],
    packages: 'the package postgresql-client on Debian and Ubuntu, or postgresql on RHEL and SUSE',
    passwordFile: postgresPasswordFile,
    overriddenBy: ['PGHOSTADDR', 'PGSERVICE'],
    ...(hosts.length > 1 &&
      !query.includes('target_session_attrs=') && {
        findingPrimary: 'add target_session_attrs=read-write to the URL, so that psql looks for the primary',
      }),
    optionsInUrl: [],
    hints,
    logins: (program) => [loginTo(url, program)],
    hosts: (program) =>
      urlsOfHosts(parts).map(({ name, url: own }) => ({ name, login: loginTo(own, program) })),
    stateQueries: (_version, works) => postgresStateQueries(works),
    // search_path may differ on the standby.
    schema: async (run) =>
      /^lab-schema (.+)$/m.exec(await run("SELECT 'lab-schema ' || quote_ident(current_schema());"))?.[1],
    sql: statementsOn,
  };
}

/** psql gets the URL as an argument, and quotes the parameters that it refuses. @throws UsageError */
function ensureLibpqParameters({ query }: UrlParts): void {
  const isWellFormed = /^(?:\?(?:\w+=(?:[^&=%]|%(?!00)[\da-f]{2})*(?:&|$))*)?$/i.test(query);
  if (isWellFormed && parametersOf(query).every(([name]) => isListed(name, `${libpqParameters} options`)))
    return;
  throw new UsageError(
    'the postgres:// URL has a parameter that is malformed, or that lab does not know',
    'write name=value, with %3D for = in a value; put other parameters into ~/.pg_service.conf, and name it with service=',
  );
}

const loginTo = (url: string, program: string): string =>
  `${environment} exec ${program} ${options} --dbname ${shellQuote(url)}`;

/** Returns a URL for each host. Parameters override what comes before them, and may be lists, too. */
function urlsOfHosts({ url, hosts, query }: UrlParts): { name: string; url: string }[] {
  const parameters = new Map(parametersOf(query));
  const parts = hosts.map((host) => /^\[?(.*?)\]?(?::(\d+))?$/.exec(host) ?? []);
  const names = parameters.get('host')?.split(',') ?? parts.map(([, name = '']) => unescape(name));
  const ports = parameters.get('port')?.split(',') ?? parts.map(([, , port = '']) => port);
  const addresses = parameters.get('hostaddr')?.split(',') ?? [];
  const length = Math.max(names.length, addresses.length);
  const nameOf = (n: number, port: string): string => {
    const host = names[n] ?? addresses[n] ?? '';
    return (isIPv6(host) ? `[${host}]` : host || 'the server') + (port && `:${port}`);
  };
  if (length < 2) return [{ name: nameOf(0, ports[0] ?? ''), url }];
  return Array.from({ length }, (_, n) => {
    const port = ports[ports.length === 1 ? 0 : n];
    const own = { host: names[n], hostaddr: addresses[n], port, target_session_attrs: 'any' };
    const overrides = Object.entries(own).flatMap(([name, value]) =>
      value === undefined ? [] : `${name}=${encodeURIComponent(value)}`,
    );
    const start = query === '' ? `${url}?` : url.replace(/(?<![?&])$/, '&');
    return { name: nameOf(n, port ?? ''), url: start + overrides.join('&') };
  });
}

function statementsOn(schema: string, name: string): Statements {
  const table = `${schema}.${name}`;
  const create = `CREATE TABLE IF NOT EXISTS ${table} (n bigint PRIMARY KEY, record text NOT NULL);`;
  // A subscriber stops at the first row of a table that it does not have.
  const published = `SELECT 'lab-published' FROM pg_catalog.pg_publication_tables WHERE tablename = '${name}';`;
  return {
    table,
    check: `BEGIN; ${create} ${published} ROLLBACK;`,
    create,
    trial: `BEGIN; INSERT INTO ${table} VALUES (-1, ''); SELECT n FROM ${table}; ROLLBACK;`,
    // A primary cannot become a standby without a restart, so no transaction is needed.
    prepare: '',
    commit: `INSERT INTO ${table} VALUES ({number}, '{record}');`,
    acknowledgement: '^INSERT 0 1$',
    // After a write, a pooler that balances reads stays with the primary.
    read: `BEGIN; DELETE FROM ${table} WHERE false; SELECT record FROM ${table}; ROLLBACK;`,
    count: `SELECT 'lab-rows ' || count(*) FROM ${table};`,
    newest: `SELECT 'lab-newest ' || coalesce(max(n), -1) FROM ${table} WHERE n < {number};`,
    drop: `DROP TABLE IF EXISTS ${table};`,
    noTable: /\b42P01:/,
  };
}
