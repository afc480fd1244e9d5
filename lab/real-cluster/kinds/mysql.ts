import { unescape } from 'node:querystring';
import { UsageError } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { Database, Statements } from './target.ts';
import { badUrl, endpointOf, parametersOf, type UrlParts } from './url.ts';

export const mysqlPasswordFile = '~/.my.cnf';

/** The program accepts these only before all other options, and in this order. */
const fileOptions = ['defaults-file', 'defaults-extra-file', 'defaults-group-suffix', 'login-path'];
const tlsOptions = [
  'ssl',
  'ssl-ca',
  'ssl-capath',
  'ssl-cert',
  'ssl-key',
  'ssl-mode',
  'ssl-verify-server-cert',
];
const knownOptions = [...fileOptions, 'socket', 'connect-timeout', ...tlsOptions];

/** They override the user's option files. With two `--verbose`, the program prints the answer to a COMMIT. */
const ownOptions = [
  ...['--batch', '--unbuffered', '--verbose', '--verbose', '--comments', '--connect-timeout=2'],
  ...['reconnect', 'force', 'column-names', 'table', 'vertical', 'safe-updates'].map(
    (name) => `--skip-${name}`,
  ),
];

/** Reads `mysql://`, and turns it into options. @throws UsageError */
export function parseMysql({ url, user, hosts, path, query }: UrlParts): Database {
  const endpoints = hosts.flatMap((host) => endpointOf(host, 3306) ?? []);
  if (endpoints.length < hosts.length || !/^\/[^/]+$/.test(path) || /\p{Cc}/u.test(unescape(url)))
    throw badUrl(url, 'write mysql://user@host[:port][,host...]/database; an IPv6 address goes in brackets');
  const parameters = parametersOf(query);
  if (parameters.some(([name]) => !knownOptions.includes(name)))
    throw new UsageError(
      'the mysql:// URL has a parameter that lab does not know',
      `choose from: ${knownOptions.join(', ')}; put other options into ${mysqlPasswordFile}`,
    );
  const given = (names: readonly string[]): string[] =>
    names.flatMap((wanted) =>
      parameters.flatMap(([name, value]) => (name === wanted ? `--${name}${value && `=${value}`}` : [])),
    );
  const common = [
    ...given(fileOptions),
    ...ownOptions,
    ...given(knownOptions.slice(fileOptions.length)),
    ...(user === undefined ? [] : [`--user=${unescape(user)}`]),
    `--database=${unescape(path.slice(1))}`,
  ];
  // Without a port, the option files decide, and `localhost` means the socket.
  const servers = endpoints.map(({ host, port }, n) =>
    /:\d+$/.test(hosts[n] ?? '')
      ? [`--host=${host}`, `--port=${port}`, '--protocol=TCP']
      : [`--host=${host}`],
  );
  return {
    kind: 'database',
    url,
    endpoints,
    programs: ['mariadb', 'mysql'],
    packages: 'the package mariadb-client, or the client of MySQL',
    passwordFile: mysqlPasswordFile,
    logins: (program) =>
      (servers.length === 0 ? [[]] : servers).map(
        (server) => `LC_ALL=C exec ${[program, ...common, ...server].map(shellQuote).join(' ')}`,
      ),
    sql: statementsOn,
  };
}

function statementsOn(table: string): Statements {
  const isReadOnly = `(CONCAT(@@global.read_only) NOT IN ('0', 'OFF') OR @@global.innodb_read_only)`;
  // The name is split, so that two of these queries do not see each other.
  const isRunning = `info LIKE CONCAT('%${table.replace('_', "', '_")}%')`;
  const state = `SELECT CASE WHEN ${isReadOnly} THEN 'lab-read-only' WHEN EXISTS
    (SELECT 1 FROM information_schema.processlist WHERE ${isRunning}) THEN 'lab-busy' ELSE 'lab-ready' END;`;
  // read_only does not stop an administrator, so this fails in its place, with error 1242. Within a
  // transaction, a proxy that balances reads stays with the primary.
  const begin = `START TRANSACTION; SELECT (SELECT 1 UNION ALL SELECT 1 FROM DUAL WHERE ${isReadOnly});`;
  const drop = `${begin} DROP TABLE IF EXISTS ${table};`;
  return {
    state: `START TRANSACTION; ${state} ROLLBACK;`,
    check: drop,
    create: `${begin} CREATE TABLE IF NOT EXISTS ${table} (n BIGINT PRIMARY KEY, record VARCHAR(128) NOT NULL) ENGINE=InnoDB;`,
    trial: `${begin} INSERT INTO ${table} VALUES (-1, ''); SELECT n FROM ${table}; ROLLBACK;`,
    commit: `${begin} INSERT INTO ${table} VALUES ({number}, '{record}'); COMMIT /* ${table} */;`,
    acknowledgement: String.raw`^COMMIT\b.*\n-+\n+Query OK`,
    // The limit overrides sql_select_limit.
    read: `START TRANSACTION; ${state} SELECT record FROM ${table} LIMIT 4294967295; ROLLBACK;`,
    drop,
    noTable: /^ERROR 1146\b/m,
  };
}
