import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { ipv4Of, type Network } from './network.ts';

export const password = 'Tr0ub4dor-s3cret';

export const sqlOn = (n: number, sql: string): string =>
  `mariadb --no-defaults -BN -S /run/db${n}.sock -u root -e ${shellQuote(sql)}`;
export const mayMonitor = 'GRANT SLAVE MONITOR ON *.* TO app';
export const labTables =
  "SELECT table_name FROM information_schema.tables WHERE table_name LIKE 'lab_measure_%'";

const commonOptions = (n: number): string =>
  `--no-defaults --datadir=/run/db${n} --innodb-log-file-size=8M --innodb-buffer-pool-size=16M`;

export async function startServer(network: Network, n: number, more = ''): Promise<void> {
  await network.on(n, `mariadb-install-db ${commonOptions(n)} --user=mysql --skip-test-db >/dev/null`);
  await startAgain(network, n, more);
}

/** Starts the data of server `n`, by default on that server. */
export async function startAgain({ on, until }: Network, n: number, more = '', machine = n): Promise<void> {
  const replication = `--server-id=${n} --log-bin=binlog --binlog-format=STATEMENT`;
  const log = `--slow-query-log --long-query-time=0 --log-output=TABLE`;
  const options = `${commonOptions(n)} --user=mysql --socket=/run/db${n}.sock --skip-name-resolve ${replication} ${log} ${more}`;
  await on(machine, `mariadbd ${options} >/run/db${n}.log 2>&1 &`);
  await until(sqlOn(n, 'SELECT 1'));
}

/**
 * Starts servers 1 and 2, both writable, of which the second replicates from the first.
 * @param rights what the user `app` may do besides using its database
 */
export async function startWritablePair(
  network: Network,
  rights = 'SLAVE MONITOR',
  connection = '',
): Promise<void> {
  const users = `SET sql_log_bin = 0; CREATE DATABASE app; CREATE USER app, replicator; GRANT ALL ON app.* TO app;
    GRANT ${rights} ON *.* TO app; GRANT REPLICATION SLAVE ON *.* TO replicator`;
  for (const n of [1, 2]) {
    await startServer(network, n, '--gtid-strict-mode --log-slave-updates');
    await network.sh(sqlOn(n, users));
  }
  await follow(network, 2, 1, connection);
}

export async function follow(
  { sh, until }: Network,
  n: number,
  source: number,
  connection = '',
): Promise<void> {
  const from = `MASTER_HOST = '${ipv4Of(source)}', MASTER_USER = 'replicator', MASTER_CONNECT_RETRY = 1`;
  await sh(
    sqlOn(n, `CHANGE MASTER '${connection}' TO ${from}, MASTER_USE_GTID = current_pos; START ALL SLAVES`),
  );
  await until(`${sqlOn(n, 'SHOW ALL SLAVES STATUS')} | grep -P '\\tYes\\tYes\\t'`);
}

/** Waits until a server has every change of another one. */
export async function untilCaughtUp({ sh, until }: Network, n: number, source: number): Promise<void> {
  const position = await sh(sqlOn(source, 'SELECT @@gtid_binlog_pos'));
  await until(`test $(${sqlOn(n, `SELECT MASTER_GTID_WAIT('${position}', 1)`)}) = 0`);
}

/** Returns true if a server has itself written anything to its binary log. */
export async function hasOwnChanges({ sh }: Network, n: number): Promise<boolean> {
  return (await sh(sqlOn(n, 'SELECT @@gtid_binlog_state'))).includes(`0-${n}-`);
}
