import { expect } from 'chai';
import { patroniNeeds } from '../needs.ts';
import { drill, expectStallAsLogged, problemsOf } from './drill.ts';
import { inNetwork, ipv4Of, writeFile, type Network } from './network.ts';
import { access, asPostgres, committed, createApp, labTables, loggedMs, ready, sqlOn } from './postgres.ts';

const etcd = `${ipv4Of(3)}:2379`;

/** JSON is valid YAML. A ttl of 20 s is the least that Patroni accepts. */
function configOf(n: number): string {
  const parameters = { unix_socket_directories: '', log_line_prefix: '%n ', log_min_duration_statement: 0 };
  return JSON.stringify({
    scope: 'drill',
    name: `server${n}`,
    restapi: { listen: `${ipv4Of(n)}:8008`, connect_address: `${ipv4Of(n)}:8008` },
    etcd3: { hosts: etcd },
    watchdog: { mode: 'off' },
    bootstrap: {
      dcs: { ttl: 20, loop_wait: 2, retry_timeout: 8, synchronous_mode: true },
      initdb: ['no-sync'],
      pg_hba: access,
    },
    postgresql: {
      listen: `${ipv4Of(n)}:5432`,
      connect_address: `${ipv4Of(n)}:5432`,
      data_dir: `/run/pg${n}`,
      pgpass: `/run/pgpass${n}`,
      authentication: {
        superuser: { username: 'postgres' },
        replication: { username: 'replicator', password: 'x' },
      },
      basebackup: { checkpoint: 'fast' },
      parameters,
    },
  });
}

/** Server 1 becomes the leader, and server 2 its synchronous standby. Server 3 runs etcd. */
async function startCluster(network: Network): Promise<void> {
  const { on, until } = network;
  const urls = `--listen-client-urls http://${etcd} --advertise-client-urls http://${etcd}`;
  await on(3, `etcd --data-dir /run/etcd ${urls} >/run/etcd.log 2>&1 &`);
  const start = (n: number) =>
    on(n, asPostgres(`${writeFile(`${n}.yml`, configOf(n))}; patroni ${n}.yml >/run/pg${n}.log 2>&1 &`));
  await start(1);
  await until("grep -q 'the leader with the lock' /run/pg1.log");
  await createApp(network, 1);
  await start(2);
  await until("grep -q 'Synchronous standby status assigned' /run/pg1.log");
}

const url = `postgres://app@${ipv4Of(1)},${ipv4Of(2)}/app?target_session_attrs=read-write`;

describe('a drill of Patroni with etcd, in synchronous mode [long]', () => {
  for (const [fault, signal] of [
    ['a kill', 'KILL'],
    ['a pause', 'STOP'],
  ] as const)
    it(`loses nothing in a failover after ${fault}`, () =>
      inNetwork(3, patroniNeeds, async (network) => {
        await startCluster(network);
        const { record, text } = await drill(network, [url, '--rto', '3m'], async (untilSaid) => {
          await network.signal(1, signal);
          await untilSaid('local works again');
        });
        expect([record.clients[0]?.lost, problemsOf(record)], text).to.deep.equal([0, {}]);
        const backMs = Math.max(...(await loggedMs(network, ready, '/run/pg2.log')));
        expectStallAsLogged(record, await loggedMs(network, committed), backMs);
        expect(await network.sh(sqlOn(2, labTables))).to.equal('');
      }));
});
