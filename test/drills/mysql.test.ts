import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { execa } from 'execa';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { mariadbNeeds } from '../needs.ts';
import { changesOf, drill, leftoversOf, problemsOf, refusal } from './drill.ts';
import { labTables } from './mariadb.ts';
import { inNetwork, ipv4Of, writeFile, type Network } from './network.ts';

/** Debian has no MySQL, so it comes from conda-forge, unless LAB_TEST_MYSQL names a folder with it. */
let prefix = process.env['LAB_TEST_MYSQL'] ?? '';

const sqlOn = (n: number, sql: string): string =>
  `${prefix}/bin/mysql --no-defaults -BN -S /run/db${n}.sock -u root -e ${shellQuote(sql)}`;
const urlOf = (...servers: number[]): string => `mysql://app@${servers.map(ipv4Of).join()}/app`;
const grant = (right: string): string => `SET sql_log_bin = 0; GRANT ${right} TO app`;

async function startServer({ on, until, sh }: Network, n: number, more = ''): Promise<void> {
  const sizes = '--innodb-buffer-pool-size=16M --innodb-redo-log-capacity=8M';
  const mysqld = `${prefix}/bin/mysqld --no-defaults --user=root --datadir=/run/db${n} ${sizes}`;
  const replication = `--server-id=${n} --report-host=${ipv4Of(n)} --gtid-mode=ON --enforce-gtid-consistency`;
  const options = `--socket=/run/db${n}.sock --mysqlx=0 --skip-name-resolve ${replication} ${more}`;
  await on(
    n,
    `${mysqld} --initialize-insecure 2>/run/db${n}.log; ${mysqld} ${options} >>/run/db${n}.log 2>&1 &`,
  );
  await until(sqlOn(n, 'SELECT 1'));
  const users = `SET sql_log_bin = 0; CREATE DATABASE app; CREATE USER app, replicator; GRANT ALL ON app.* TO app;
    GRANT REPLICATION SLAVE, CONNECTION_ADMIN ON *.* TO replicator`;
  await sh(sqlOn(n, users));
}

/** lab prefers MariaDB's client, so the client gets MySQL's under that name. */
async function useClientOfMysql({ sh }: Network): Promise<void> {
  await sh(`${writeFile('/run/mysql', `#!/bin/sh\nexec ${prefix}/bin/mysql "$@"`)}; chmod +x /run/mysql`);
  await sh(`mount --bind /run/mysql $(command -v mariadb); ${writeFile('.my.cnf', '[mysql]\nverbose')}`);
}

describe('a drill of MySQL [long]', () => {
  before(async () => {
    if (prefix !== '') return;
    prefix = join(mkdtempSync(join(tmpdir(), 'mysql-')), 'mysql');
    const packages = ['--channel', 'conda-forge', 'mysql-server', 'mysql-client'];
    await execa('micromamba', ['create', '--quiet', '--yes', '--prefix', prefix, ...packages], {
      timeout: 540_000,
    });
  });

  it('needs the right to see the replication, and commits on a writable replica only after its promotion', () =>
    inNetwork(2, mariadbNeeds, async (network) => {
      const { sh, until } = network;
      await useClientOfMysql(network);
      await Promise.all([1, 2].map((n) => startServer(network, n)));
      const source = `SOURCE_HOST = '${ipv4Of(1)}', SOURCE_USER = 'replicator', SOURCE_AUTO_POSITION = 1`;
      await sh(sqlOn(2, `CHANGE REPLICATION SOURCE TO ${source} FOR CHANNEL 'named'; START REPLICA`));
      expect(await refusal(network, urlOf(1))).to.contain('GRANT REPLICATION CLIENT');
      for (const n of [1, 2]) await sh(sqlOn(n, grant('REPLICATION CLIENT ON *.*')));
      const { record, text } = await drill(network, [urlOf(2, 1)], async (untilSaid) => {
        await sh(sqlOn(1, 'SET GLOBAL super_read_only = 1'));
        await untilSaid('local is blocked');
        const executed = await sh(sqlOn(1, 'SELECT @@gtid_executed'));
        await until(`test "$(${sqlOn(2, 'SELECT @@gtid_executed')})" = ${shellQuote(executed)}`);
        await sh(`${sqlOn(2, 'STOP REPLICA')}; sleep 2`);
        expect(await sh(sqlOn(2, 'SELECT @@gtid_executed'))).to.equal(executed);
        await sh(sqlOn(2, 'RESET REPLICA ALL'));
        await untilSaid('local works again');
      });
      expect([record.clients[0]?.lost, problemsOf(record), changesOf(record)], text).to.deep.equal([
        0,
        {},
        ['takeover'],
      ]);
      expect(await sh(sqlOn(2, labTables))).to.equal('');
      expect(leftoversOf(record)).to.contain(`is still on ${ipv4Of(1)}`);
    }));

  for (const mode of ['single', 'multi'])
    it(`loses nothing if a member of Group Replication dies, in ${mode}-primary mode`, () =>
      inNetwork(3, mariadbNeeds, async (network) => {
        const { sh, until } = network;
        const servers = [1, 2, 3];
        const settingsOf = (n: number): string[] => [
          'group-name=aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa',
          'start-on-boot=OFF',
          `local-address=${ipv4Of(n)}:33061`,
          `group-seeds=${ipv4Of(1)}:33061`,
          `ip-allowlist=${ipv4Of(0)}/24`,
          `bootstrap-group=${n === 1 ? 'ON' : 'OFF'}`,
          `single-primary-mode=${mode === 'single' ? 'ON' : 'OFF'}`,
        ];
        const optionsOf = (n: number): string =>
          ['--plugin-load-add=group_replication.so', ...settingsOf(n)].join(' --group-replication-');
        await Promise.all(servers.map((n) => startServer(network, n, optionsOf(n))));
        const members = 'performance_schema.replication_group_members';
        for (const n of servers) await sh(sqlOn(n, grant('REPLICATION CLIENT ON *.*')));
        expect(await refusal(network, urlOf(...servers))).to.contain(`GRANT SELECT ON ${members}`);
        for (const n of servers) await sh(sqlOn(n, grant(`SELECT ON ${members}`)));
        expect(await refusal(network, urlOf(1))).to.contain('not a working member');
        for (const n of servers) await sh(sqlOn(n, "START GROUP_REPLICATION USER = 'replicator'"));
        await until(
          `test $(${sqlOn(3, `SELECT count(*) FROM ${members} WHERE member_state = 'ONLINE'`)}) = 3`,
        );
        const { record, text } = await drill(network, [urlOf(...servers)], async () => {
          const count = sqlOn(2, `SELECT count(*) FROM app.${await sh(sqlOn(1, labTables))}`);
          await network.signal(1, 'KILL');
          await until(`test $(${count}) -gt ${Number(await sh(count)) + 20}`);
        });
        expect([record.clients[0]?.lost, problemsOf(record), changesOf(record)], text).to.deep.equal([
          0,
          {},
          ['takeover'],
        ]);
        expect([await sh(sqlOn(2, labTables)), await sh(sqlOn(3, labTables))]).to.deep.equal(['', '']);
      }));
});
