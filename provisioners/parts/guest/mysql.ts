import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import { file, packages, startService, wait } from './steps.ts';

export const mysqlAddress = '127.0.0.1';

/**
 * Returns an option file for MariaDB 10.11, read after the packaged ones. The buffer pool is small to save
 * memory.
 */
export function mysqlConf(isolation: string): string {
  return `[mysqld]
transaction-isolation = ${isolation}
bind-address = ${mysqlAddress}
innodb_buffer_pool_size = 16M
`;
}

/**
 * Installs MySQL outside the cluster: it starts at boot on every node.
 * @param isolation the transaction isolation level in option file syntax, e.g. READ-COMMITTED
 */
export function mysqlSteps(nodes: readonly string[], isolation: string): PlanStep[] {
  return [
    packages(nodes, ['mariadb-server']),
    file(nodes, '/etc/mysql/mariadb.conf.d/90-lab.cnf', mysqlConf(isolation), {
      why: 'Unlike SET GLOBAL, an option file still applies after a restart.',
    }),
    startService(nodes, 'MySQL', 'mariadb.service', { timeoutMs: 300_000 }),
    wait(
      nodes,
      'MySQL to use this isolation level',
      `found=$(${mysqlQuery}); echo "$found"; echo "$found" | grep -q '^${isolation}\t'`,
    ),
  ];
}

/** Prints the isolation level and the bind address of the running server, and then its listening sockets. */
export const mysqlQuery =
  "mysql -N -B -e 'select @@global.tx_isolation, @@global.bind_address'; ss -H -l -t -n 'sport = :3306'";

/**
 * Returns the problems in the output of `mysqlQuery`; none if the server has this isolation level and listens
 * only on `mysqlAddress`.
 */
export function mysqlProblems(text: string, wantedIsolation: string): string[] {
  const [, isolation, bindAddress] = /^([A-Z-]+)\t(\S+)$/m.exec(text) ?? [];
  if (isolation === undefined || bindAddress === undefined) return ['no answer'];
  const listens = [...text.matchAll(/^LISTEN +\d+ +\d+ +(\S+):3306 /gm)].map((found) => found[1] ?? '');
  return [
    ...(isolation === wantedIsolation ? [] : [`isolation level ${isolation}`]),
    ...(bindAddress === mysqlAddress ? [] : [`bound to ${bindAddress}`]),
    ...(listens.length > 0 && listens.every((address) => address === mysqlAddress)
      ? []
      : [`listens on ${listens.length === 0 ? 'nothing' : listens.join(', ')}`]),
  ];
}
