import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { ipv4Of, writeFile, type Network } from './network.ts';

export const password = 'Tr0ub4dor-s3cret';

/** Debian keeps the server's programs out of the PATH. */
export const postgresPrograms = '$(ls -d /usr/lib/postgresql/*/bin | sort -V | tail -1)';

/** Returns a command that runs a script as the user postgres. */
export const asPostgres = (script: string): string =>
  `PATH=${postgresPrograms}:$PATH HOME=/run setpriv --reuid postgres --regid postgres --clear-groups sh -ec ${shellQuote(script)}`;

export const access = [
  'host all postgres all trust',
  'host replication all all trust',
  'host all all all scram-sha-256',
];

/** Runs SQL as the administrator, in the database `app` unless another is named. */
export const sqlOn = (n: number, sql: string, database = 'app'): string =>
  `echo ${shellQuote(sql)} | psql -XqAt -v ON_ERROR_STOP=1 -h ${ipv4Of(n)} -U postgres ${database}`;

/** Creates the user and the database `app`, and gives the client the password. */
export async function createApp({ sh }: Network, n: number): Promise<void> {
  await sh(
    sqlOn(n, `CREATE ROLE app LOGIN PASSWORD '${password}'; CREATE DATABASE app OWNER app;`, 'postgres'),
  );
  await sh(`umask 077; ${writeFile('.pgpass', `*:*:*:*:${password}`)}`);
}

const start = (n: number): string => `pg_ctl -s -t 170 -D /run/pg${n} -l /run/pg${n}.log start`;

export const stopPrimary = ({ sh }: Network) =>
  sh(asPostgres('cd /run; pg_ctl -s -t 170 -D /run/pg1 -m fast stop'));

/** Starts the data of the primary again, on server `n`. */
export const startAgainOn = ({ on }: Network, n: number) => on(n, asPostgres(start(1)));

export const promote = ({ sh }: Network) => sh(sqlOn(2, 'SELECT pg_promote();'));

export async function startPrimary(network: Network, { isLogged = true } = {}): Promise<void> {
  const settings = ["listen_addresses = '*'", "unix_socket_directories = ''", "log_line_prefix = '%n '"];
  if (isLogged) settings.push('log_min_duration_statement = 0');
  const script = [
    'initdb --no-sync -A trust /run/pg1',
    writeFile('/run/pg1/postgresql.auto.conf', settings.join('\n')),
    writeFile('/run/pg1/pg_hba.conf', access.join('\n')),
    start(1),
  ];
  await network.on(1, asPostgres(script.join('\n')));
  await createApp(network, 1);
}

/** Makes server 2 an asynchronous standby. */
export async function startStandby({ sh, on }: Network, options = ''): Promise<void> {
  await sh(sqlOn(1, 'CREATE ROLE replicator LOGIN REPLICATION;'));
  const copy = `pg_basebackup -h ${ipv4Of(1)} -U replicator -D /run/pg2 -R --checkpoint fast --no-sync`;
  await on(2, asPostgres(`${copy}; ${start(2)} ${options}`));
}

/** Returns the times of the lines in the servers' logs that match a pattern. */
export async function loggedMs({ sh }: Network, pattern: string, files = '/run/pg?.log'): Promise<number[]> {
  const lines = await sh(`grep -hE ${shellQuote(pattern)} ${files}`);
  return lines.split('\n').map((line) => 1000 * Number.parseFloat(line));
}

/** PostgreSQL logs the duration of a statement when it has been committed. */
export const committed = 'duration: .* INSERT INTO public.lab_measure_.* VALUES \\([0-9]';
export const ready = 'database system is ready to accept connections';

export const labTables = "SELECT tablename FROM pg_tables WHERE tablename LIKE 'lab_measure_%';";
