// Redis on each server of a network, with a Sentinel beside it.
import { ipv4Of, writeFile, type Network } from './network.ts';

export const password = 'correct horse; battery';
const sentinelPassword = 'staple';

/** Returns a command that sends something to the Redis of server `n`. */
export const redisOn = (n: number, words: string): string =>
  `REDISCLI_AUTH='${password}' redis-cli -h ${ipv4Of(n)} ${words}`;

export const sentinelOn = (n: number, words: string): string =>
  `REDISCLI_AUTH=${sentinelPassword} redis-cli -h ${ipv4Of(n)} -p 26379 ${words}`;

export const labKeysOn = (n: number): string => redisOn(n, "keys 'lab_measure_*'");

/** Starts Redis without persistence. @param options further lines of its configuration */
export async function startRedis({ on, until }: Network, n: number, ...options: string[]): Promise<void> {
  const config = [
    ...['daemonize yes', 'protected-mode no', 'save ""', 'repl-diskless-sync-delay 0'],
    ...[`dir /run/redis${n}`, `logfile log`, `pidfile /run/redis${n}/pid`],
    ...[`requirepass "${password}"`, `masterauth "${password}"`, ...options],
  ];
  await on(
    n,
    `rm -rf redis${n}; mkdir redis${n}; ${writeFile(`redis${n}/conf`, config.join('\n'))}; redis-server redis${n}/conf`,
  );
  await until(`${redisOn(n, 'ping')} | grep -q PONG`);
}

/** Starts a primary on server 1, and a replica on server 2. The client gets the passwords, as Windows saves them. */
export async function startPair(network: Network, ...ofReplica: string[]): Promise<void> {
  await startRedis(network, 1);
  await startRedis(network, 2, `replicaof ${ipv4Of(1)} 6379`, ...ofReplica);
  const lines = `\uFEFFpassword=${password}\r\nsentinel-password = ${sentinelPassword}\r`;
  await network.sh(`umask 077; ${writeFile('.redis-passwords', lines)}`);
  await network.until(`${redisOn(2, 'info replication')} | grep -q master_link_status:up`);
}

/** Starts a Sentinel on each of the servers 1 to 3, and waits until they know each other. */
export async function startSentinels({ on, until }: Network): Promise<void> {
  for (const n of [1, 2, 3]) {
    const config = [
      ...['daemonize yes', `logfile /run/sentinel${n}.log`, `pidfile /run/sentinel${n}.pid`],
      `requirepass ${sentinelPassword}`,
      `sentinel monitor shop ${ipv4Of(1)} 6379 2`,
      `sentinel auth-pass shop "${password}"`,
      'sentinel down-after-milliseconds shop 3000',
      'sentinel failover-timeout shop 10000',
    ];
    await on(
      n,
      `${writeFile(`sentinel${n}.conf`, config.join('\n'))}; redis-sentinel /run/sentinel${n}.conf`,
    );
  }
  for (const n of [1, 2, 3]) {
    await until(`${sentinelOn(n, 'info sentinel')} | grep -q 'status=ok.*slaves=1,sentinels=3'`);
    await until(`${sentinelOn(n, 'sentinel replicas shop')} | grep -A1 -x master-link-status | grep -qx ok`);
  }
}
