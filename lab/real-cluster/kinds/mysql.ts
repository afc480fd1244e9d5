import { unescape } from 'node:querystring';
import { UsageError } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { databasePlace } from '../database/database-place.ts';
import { sqlDialect, type Database, type Statements } from '../database/database.ts';
import { mysqlStateQueries } from './mysql-state.ts';
import type { UrlKind } from './target.ts';
import { badUrl, endpointOf, parametersOf, type UrlParts } from './url.ts';

export const mysqlPasswordFile = '~/.my.cnf';

export const mysql: UrlKind = {
  schemes: ['mysql'],
  aliases: ['mariadb'],
  passwordHint: `put it into ${mysqlPasswordFile} on the client, as password=... below [client], with mode 600`,
  proposals: { 3306: (hosts) => [`mysql://USER@${hosts.join()}/DATABASE`] },
  parse: (parts) => databasePlace(parseMysql(parts)),
};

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
  ...['--column-names', '--delimiter=;'],
  ...[
    'reconnect',
    'force',
    'table',
    'vertical',
    'xml',
    'html',
    'quick',
    'column-type-info',
    'safe-updates',
  ].map((name) => `--skip-${name}`),
];

const hints = {
  unknownOption:
    "MariaDB's client has ssl and ssl-verify-server-cert, and MySQL's has ssl-mode and login-path; lab uses mariadb if that is installed",
  replica:
    'name the primary; if two servers replicate from each other, name both, or let the user run SHOW REPLICA STATUS and list the replicas',
  stoppedReplica:
    'lab counts a replica as promoted after RESET SLAVE ALL or RESET REPLICA ALL, or if it sees read_only switched off',
};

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
  const logins = (program: string): string[] =>
    (servers.length === 0 ? [[]] : servers).map(
      (server) => `LC_ALL=C exec ${[program, ...common, ...server].map(shellQuote).join(' ')}`,
    );
  return {
    ...sqlDialect,
    url,
    endpoints,
    programs: ['mariadb', 'mysql'],
    packages: 'the package mariadb-client, or the client of MySQL',
    passwordFile: mysqlPasswordFile,
    optionsInUrl: parameters.map(([name]) => name),
    hints,
    logins,
    hosts: (program) => logins(program).map((login, n) => ({ name: hosts[n] ?? 'the server', login })),
    stateQueries: mysqlStateQueries,
    schema: () => Promise.resolve(quoted(unescape(path.slice(1)))),
    sql: statementsOn,
  };
}

/** Any word may stand before the dot of a qualified name, even a reserved one. */
const quoted = (name: string): string =>
  /^[a-z_]\w*$/i.test(name) ? name : `\`${name.replaceAll('`', '``')}\``;

function statementsOn(schema: string, name: string): Statements {
  const table = `${schema}.${name}`;
  const drop = `DROP TABLE IF EXISTS ${table};`;
  return {
    table,
    check: drop,
    create: `CREATE TABLE IF NOT EXISTS ${table} (n BIGINT PRIMARY KEY, record VARCHAR(128) NOT NULL) ENGINE=InnoDB;`,
    trial: `INSERT INTO ${table} VALUES (-1, ''); SELECT n FROM ${table}; ROLLBACK;`,
    // The state is read after the row is written, because a switchover may hold the INSERT until the server is a replica.
    prepare: `START TRANSACTION; INSERT INTO ${table} VALUES ({number}, '{record}');`,
    commit: `COMMIT /* ${name} */;`,
    acknowledgement: String.raw`^COMMIT\b.*\n-+\n+Query OK`,
    // The limit overrides sql_select_limit.
    read: `SELECT record FROM ${table} LIMIT 4294967295; ROLLBACK;`,
    count: `SELECT CONCAT('lab-rows ', COUNT(*)) AS lab FROM ${table};`,
    newest: `SELECT CONCAT('lab-newest ', COALESCE(MAX(n), -1)) AS lab FROM ${table} WHERE n < {number};`,
    drop,
    noTable: /^ERROR 1146\b/m,
  };
}
