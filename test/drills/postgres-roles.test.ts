import { expect } from 'chai';
import { pgbouncerNeeds, postgresNeeds } from '../needs.ts';
import { changesOf, drill, leftoversOf, problemsOf, refusal } from './drill.ts';
import { floatingAddress, inNetwork, ipv4Of, moveAddressTo, writeFile, type Network } from './network.ts';
import {
  labTables,
  promote,
  sqlOn,
  startAgainOn,
  startPrimary,
  startStandby,
  stopPrimary,
} from './postgres.ts';

const both = `postgres://app@${ipv4Of(1)},${ipv4Of(2)}/app?target_session_attrs=read-write`;
const floating = `postgres://app@${floatingAddress}/app`;
const sameServer = { 'failover-seen': 'unknown' };

const pgbouncerSettings = [
  'listen_addr = *',
  'listen_port = 5432',
  'unix_socket_dir =',
  'auth_type = any',
  'admin_users = postgres',
  'pool_mode = transaction',
];
const pgbouncerConfigOf = (n: number): string =>
  writeFile(
    '/run/pgbouncer.ini',
    ['[databases]', `app = host=${ipv4Of(n)} user=postgres`, '[pgbouncer]', ...pgbouncerSettings].join('\n'),
  );

/** Starts PgBouncer on server `n`, in front of server 1. */
async function startPgbouncer({ on, until }: Network, n: number): Promise<void> {
  await on(n, `${pgbouncerConfigOf(1)}; pgbouncer -u postgres /run/pgbouncer.ini >/run/pgbouncer.log 2>&1 &`);
  await until(sqlOn(n, 'SELECT 1;'));
}

describe('the servers in a drill of PostgreSQL [long]', () => {
  it('are the same after a switchover that has aborted', () =>
    inNetwork(2, postgresNeeds, async (network) => {
      await startPrimary(network);
      await startStandby(network);
      const { record, text } = await drill(network, [both, '--rto', '30'], async () => {
        await network.sh(
          sqlOn(1, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'app';"),
        );
      });
      expect([problemsOf(record), leftoversOf(record)], text).to.deep.equal([sameServer, '']);
      expect(text)
        .to.contain(`the same server, ${ipv4Of(1)}, answered`)
        .and.not.contain('meets the RTO');
    }));

  const restarts = [
    ['are the same after a restart', both, 1, sameServer, 'restart'],
    ['are the same after a restart behind one address', floating, 1, sameServer, 'restart'],
    ['cannot be told apart if a disk moves', floating, 3, {}, 'unclear'],
  ] as const;
  for (const [title, url, machine, problems, change] of restarts)
    it(title, () =>
      inNetwork(3, postgresNeeds, async (network) => {
        await startPrimary(network);
        if (url === both) await startStandby(network);
        await moveAddressTo(network, 1);
        const { record, text } = await drill(network, [url], async (untilSaid) => {
          await stopPrimary(network);
          await untilSaid('local is blocked');
          await moveAddressTo(network, machine);
          await startAgainOn(network, machine);
          await untilSaid('local works again');
        });
        expect([problemsOf(record), changesOf(record), leftoversOf(record)], text).to.deep.equal([
          problems,
          [change],
          '',
        ]);
        expect(text.includes('No takeover was confirmed')).to.equal(change === 'unclear');
      }),
    );

  it('must not both be primaries at the end, and only the new one loses the table', () =>
    inNetwork(2, postgresNeeds, async (network) => {
      const { sh } = network;
      await startPrimary(network);
      await startStandby(network);
      const inQuery = `postgres://app@/app?host=${ipv4Of(1)},${ipv4Of(2)}&target_session_attrs=read-write`;
      const { record, text } = await drill(network, [inQuery], async (untilSaid) => {
        await stopPrimary(network);
        await untilSaid('local is blocked');
        await promote(network);
        await untilSaid('local works again');
        await startAgainOn(network, 1);
      });
      expect(problemsOf(record), text).to.deep.equal({
        'one-primary': 'fail',
        'no-acknowledged-write-lost': 'unknown',
      });
      expect(await sh(sqlOn(2, labTables))).to.equal('');
      expect(leftoversOf(record)).to.contain(`${await sh(sqlOn(1, labTables))} is still on ${ipv4Of(1)},`);
    }));

  it('are not known to be down if they refuse the login', () =>
    inNetwork(2, postgresNeeds, async (network) => {
      await startPrimary(network);
      await startStandby(network);
      const { record, text } = await drill(network, [both], async (untilSaid) => {
        await stopPrimary(network);
        await untilSaid('local is blocked');
        await promote(network);
        await untilSaid('local works again');
        await network.sh(writeFile('/run/pg1/pg_hba.conf', 'host all all all reject'));
        await startAgainOn(network, 1);
      });
      expect(problemsOf(record), text).to.deep.equal({ 'one-primary': 'unknown' });
      expect(await refusal(network, both)).to.contain(`${ipv4Of(1)} refuses the login`);
    }));

  it('are the same after a restart behind a proxy', () =>
    inNetwork(2, pgbouncerNeeds, async (network) => {
      await startPrimary(network);
      await startPgbouncer(network, 2);
      // The client must not know the server's MAC address.
      await network.sh('ip neighbour flush all');
      const { record, text } = await drill(
        network,
        [`postgres://app@${ipv4Of(2)}/app`],
        async (untilSaid) => {
          await stopPrimary(network);
          await untilSaid('local is blocked');
          await startAgainOn(network, 1);
          await untilSaid('local works again');
        },
      );
      expect([problemsOf(record), changesOf(record)], text).to.deep.equal([sameServer, ['no-promotion']]);
    }));

  it('are the same after a restart under another address', () =>
    inNetwork(2, postgresNeeds, async (network) => {
      await startPrimary(network);
      await moveAddressTo(network, 1);
      const url = `postgres://app@${floatingAddress},${ipv4Of(1)}/app`;
      const { record, text } = await drill(network, [url], async (untilSaid) => {
        await stopPrimary(network);
        await untilSaid('local is blocked');
        await moveAddressTo(network, 2);
        await startAgainOn(network, 1);
        await untilSaid('local works again');
      });
      expect([problemsOf(record), changesOf(record)], text).to.deep.equal([sameServer, ['no-promotion']]);
    }));

  it('may differ in their search_path, also behind one address', () =>
    inNetwork(2, postgresNeeds, async (network) => {
      const { sh } = network;
      await startPrimary(network);
      await sh(sqlOn(1, 'CREATE SCHEMA "My shop" AUTHORIZATION app;'));
      await startStandby(network);
      await sh(sqlOn(1, 'ALTER SYSTEM SET search_path = "My shop", public; SELECT pg_reload_conf();'));
      await moveAddressTo(network, 1);
      const { record, text } = await drill(network, [floating], async (untilSaid) => {
        await stopPrimary(network);
        await untilSaid('local is blocked');
        await moveAddressTo(network, 2);
        await promote(network);
        await untilSaid('local works again');
      });
      expect([record.clients[0]?.lost, problemsOf(record)], text).to.deep.equal([0, {}]);
      expect(text).to.match(/\(timeline 2, .*\) took over from .*\(timeline 1, /);
      expect(leftoversOf(record)).to.match(/"My shop"\.lab_measure_\w+ may still be on the former primary/);
      expect(await sh(sqlOn(2, labTables))).to.equal('');
    }));

  it('include no subscriber of logical replication', () =>
    inNetwork(1, postgresNeeds, async (network) => {
      await startPrimary(network);
      const subscription = `CREATE SUBSCRIPTION copy CONNECTION 'host=${ipv4Of(1)}' PUBLICATION orders WITH (connect = false);`;
      const refusalAfter = async (sql: string): Promise<string> => {
        await network.sh(sqlOn(1, sql));
        return await refusal(network, `postgres://app@${ipv4Of(1)}/app`);
      };
      expect(await refusalAfter(subscription)).to.contain('replication is stopped');
      expect(await refusalAfter('ALTER SUBSCRIPTION copy ENABLE;')).to.contain('has a subscription');
      expect(await refusalAfter('REVOKE SELECT ON pg_subscription FROM PUBLIC;')).to.contain('GRANT SELECT');
    }));
});

describe('a drill through PgBouncer [long]', () => {
  it('holds few connections while that is paused, and sees the switchover behind it', () =>
    inNetwork(3, pgbouncerNeeds, async (network) => {
      const { sh } = network;
      await startPrimary(network);
      await startStandby(network);
      await startPgbouncer(network, 3);
      const admin = (command: string) => sh(sqlOn(3, `${command};`, 'pgbouncer'));
      const counts: number[] = [];
      const { record, text } = await drill(
        network,
        [`postgres://app@${ipv4Of(3)}/app`],
        async (untilSaid) => {
          await admin('PAUSE app');
          while (counts.length < 8) {
            await sh('sleep 1');
            counts.push(
              (await admin('SHOW CLIENTS')).split('\n').filter((line) => line.includes('|app|')).length,
            );
          }
          await stopPrimary(network);
          await promote(network);
          await sh(pgbouncerConfigOf(2));
          await admin('RELOAD; RESUME app');
          await untilSaid('local works again');
        },
      );
      expect(Math.max(...counts), counts.join()).to.be.within(1, 6);
      expect([record.clients[0]?.lost, problemsOf(record)], text).to.deep.equal([0, {}]);
      expect(text).to.contain(`${ipv4Of(2)}:5432 took over from ${ipv4Of(1)}:5432.`);
    }));
});
