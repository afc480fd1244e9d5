import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { Database, Statements } from './target.ts';
import { badUrl, endpointOf, type UrlParts } from './url.ts';

export const postgresPasswordFile = '~/.pgpass';

/** Without a time limit, psql would never get past a host that hangs. The URL may set another one. */
const environment =
  'LC_ALL=C PGCONNECT_TIMEOUT="${PGCONNECT_TIMEOUT:-2}" PGAPPNAME="${PGAPPNAME:-lab measure}"';
const options = '--no-psqlrc --no-password --no-align --tuples-only -v ON_ERROR_STOP=1 -v VERBOSITY=verbose';

/** Reads `postgres://`. psql gets the URL as it is. @throws UsageError */
export function parsePostgres({ url, hosts, path, query }: UrlParts): Database {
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
    kind: 'database',
    url,
    endpoints,
    programs: ['psql'],
    packages: 'the package postgresql-client on Debian and Ubuntu, or postgresql on RHEL and SUSE',
    passwordFile: postgresPasswordFile,
    ...(hosts.length > 1 &&
      !query.includes('target_session_attrs=') && {
        findingPrimary: 'add target_session_attrs=read-write to the URL, so that psql looks for the primary',
      }),
    logins: (program) => [`${environment} exec ${program} ${options} --dbname ${shellQuote(url)}`],
    sql: statementsOn,
  };
}

function statementsOn(table: string): Statements {
  // The name is split, so that two of these queries do not see each other.
  const isRunning = `state = 'active' AND query LIKE '%${table.replace('_', "' || '_")}%'`;
  const state = `SELECT CASE WHEN current_setting('transaction_read_only') = 'on' THEN 'lab-read-only'
    WHEN EXISTS (SELECT 1 FROM pg_catalog.pg_stat_activity WHERE ${isRunning}) THEN 'lab-busy' ELSE 'lab-ready' END;`;
  const create = `CREATE TABLE IF NOT EXISTS ${table} (n bigint PRIMARY KEY, record text NOT NULL);`;
  // A subscriber stops at the first row of a table that it does not have.
  const published = `SELECT 'lab-published' FROM pg_catalog.pg_publication_tables WHERE tablename = '${table}';`;
  return {
    state,
    check: `BEGIN; ${create} ${published} ROLLBACK;`,
    create,
    trial: `BEGIN; INSERT INTO ${table} VALUES (-1, ''); SELECT n FROM ${table}; ROLLBACK;`,
    commit: `INSERT INTO ${table} VALUES ({number}, '{record}');`,
    acknowledgement: '^INSERT 0 1$',
    // After a write, a pooler that balances reads stays with the primary.
    read: `BEGIN; ${state} DELETE FROM ${table} WHERE false; SELECT record FROM ${table}; ROLLBACK;`,
    drop: `DROP TABLE IF EXISTS ${table};`,
    noTable: /\b42P01:/,
  };
}
