import { expect } from 'chai';
import { mariadbNeeds, tlsNeeds } from '../needs.ts';
import { changesOf, drill, expectStallAsLogged, problemsOf, refusal } from './drill.ts';
import { labTables, mayMonitor, password, sqlOn, startServer } from './mariadb.ts';
import { inNetwork, ipv4Of, ipv6Of, makeCertificate, writeFile, type Network } from './network.ts';

/** The user `app` is an administrator, whom read_only does not stop. */
async function startPair(network: Network): Promise<void> {
  const { sh, until } = network;
  await startServer(network, 1);
  await startServer(network, 2, '--read-only');
  await sh(sqlOn(1, `CREATE DATABASE app; GRANT ALL ON *.* TO app IDENTIFIED BY '${password}'`));
  const source = `MASTER_HOST = '${ipv4Of(1)}', MASTER_USER = 'app', MASTER_PASSWORD = '${password}'`;
  await sh(sqlOn(2, `CHANGE MASTER TO ${source}; START SLAVE`));
  await until(sqlOn(2, 'SHOW GRANTS FOR app'));
  const awkward = [
    'safe-updates',
    'select-limit=5',
    'table',
    'force',
    'verbose',
    'xml',
    'delimiter=//',
    'init-command=SET autocommit=0',
  ];
  await sh(
    `umask 077; ${writeFile('.my.cnf', ['[client]', `password=${password}`, '[mysql]', ...awkward].join('\n'))}`,
  );
}

/** Returns when a server has answered lab's commits. */
async function commitsMs({ sh }: Network, n: number): Promise<number[]> {
  const lines = await sh(
    sqlOn(
      n,
      `SET SESSION wsrep_on = OFF; SELECT UNIX_TIMESTAMP(start_time) + TIME_TO_SEC(query_time) FROM mysql.slow_log WHERE sql_text LIKE 'COMMIT /* lab_%'`,
    ),
  );
  return lines
    .split('\n')
    .filter(Boolean)
    .map((seconds) => 1000 * Number(seconds));
}

describe('a drill of MariaDB with a replica [long]', () => {
  it('counts the lost commits, and writes nothing to the replica while that is read-only', () =>
    inNetwork(2, mariadbNeeds, async (network) => {
      const { sh, until } = network;
      await startPair(network);
      const url = `mysql://app@[${ipv6Of(2)}]:3306,${ipv4Of(1)}/app`;
      const seen = { kept: 0, keptLater: 0, answeredMs: [0], backMs: 0, processes: '' };
      const { record, text, everything } = await drill(network, [url], async (untilSaid) => {
        const table = `app.${await sh(sqlOn(1, labTables))}`;
        const rowsOn = async (n: number) => Number(await sh(sqlOn(n, `SELECT count(*) FROM ${table}`)));
        await sh(sqlOn(2, 'STOP SLAVE'));
        seen.kept = await rowsOn(2);
        await until(`test $(${sqlOn(1, `SELECT count(*) FROM ${table}`)}) -gt ${seen.kept + 10}`);
        seen.processes = await sh('cat /proc/[0-9]*/cmdline || true');
        await sh(sqlOn(1, 'SET GLOBAL read_only = 1'));
        await untilSaid('local is blocked');
        seen.answeredMs = await commitsMs(network, 1);
        await network.powerOff(1);
        await sh('sleep 3');
        seen.keptLater = await rowsOn(2);
        seen.backMs =
          1000 * Number(await sh(sqlOn(2, 'SET GLOBAL read_only = 0; SELECT UNIX_TIMESTAMP(NOW(3))')));
        await untilSaid('local works again');
      });
      const { kept, keptLater, answeredMs, backMs, processes } = seen;
      expect(keptLater).to.equal(kept);
      expect(record.clients[0]?.readBacks[0]?.missing, text).to.deep.equal([[kept, answeredMs.length - 1]]);
      expect(record.clients[0]?.errors).to.have.property('EROFS');
      expect(problemsOf(record)).to.deep.equal({ 'no-acknowledged-write-lost': 'fail' });
      expectStallAsLogged(record, [...answeredMs, ...(await commitsMs(network, 2))], backMs);
      expect(processes).to.contain('--database=app');
      expect(processes + everything).to.not.contain(password);
      expect(await sh(sqlOn(2, labTables))).to.equal('');
    }));

  it('loses nothing if the primary is paused, and does not get the client blocked there', () =>
    inNetwork(1, mariadbNeeds, async (network) => {
      const { sh } = network;
      await startServer(network, 1);
      await sh(
        sqlOn(1, 'CREATE DATABASE app; CREATE USER app; GRANT CREATE, INSERT, SELECT, DROP ON app.* TO app'),
      );
      await sh(sqlOn(1, mayMonitor));
      let backMs = 0;
      const { record, text } = await drill(network, [`mysql://app@${ipv4Of(1)}/app`], async (untilSaid) => {
        await network.signal(1, 'STOP');
        await sh('sleep 40');
        backMs = Date.now();
        await network.signal(1, 'CONT');
        await untilSaid('local works again');
      });
      expect([record.clients[0]?.lost, problemsOf(record)], text).to.deep.equal([
        0,
        { 'failover-seen': 'unknown' },
      ]);
      const aborted = await sh(sqlOn(1, "SHOW GLOBAL STATUS LIKE 'Aborted_connects'"));
      expect(Number(aborted.split('\t')[1])).to.be.within(1, 75);
      expectStallAsLogged(record, await commitsMs(network, 1), backMs);
    }));

  it('does not begin without a right, the password or an option, and does not repeat a mistyped password', () =>
    inNetwork(1, mariadbNeeds, async (network) => {
      const { sh } = network;
      await startServer(network, 1);
      await sh(
        sqlOn(
          1,
          `CREATE DATABASE app; GRANT CREATE, INSERT, SELECT ON app.* TO app IDENTIFIED BY '${password}'`,
        ),
      );
      await sh(sqlOn(1, mayMonitor));
      const url = `mysql://app@${ipv4Of(1)}/app?defaults-extra-file=${network.folder}/drill.cnf`;
      await sh(writeFile('drill.cnf', '[client]'));
      expect(await refusal(network, url)).to.match(/Access denied.*\nhint: .*~\/\.my\.cnf/);
      await sh(writeFile('drill.cnf', `[client]\npasswort=${password}`));
      expect(await refusal(network, url))
        .to.contain('unknown variable')
        .and.not.contain(password);
      await sh(writeFile('drill.cnf', `[client]\npassword=${password}`));
      expect(await refusal(network, `${url}&ssl-mode=REQUIRED`)).to.match(
        /ssl-mode in the URL\nhint: .*ssl-verify-server-cert/,
      );
      expect(await refusal(network, url)).to.contain('DROP command denied');
      await sh(sqlOn(1, 'GRANT DROP ON app.* TO app; REVOKE SELECT ON app.* FROM app'));
      expect(await refusal(network, url)).to.contain('SELECT command denied');
      expect(await sh(sqlOn(1, labTables))).to.equal('');
    }));
});

describe('a drill of Galera [long]', () => {
  it('loses nothing if one of three servers is cut off, over TLS', () =>
    inNetwork(3, [...mariadbNeeds, ...tlsNeeds], async (network) => {
      const { sh, until } = network;
      await sh(`${makeCertificate}; chown mysql /run/key.pem`);
      const servers = [1, 2, 3];
      for (const n of servers) {
        const galera = [
          '--wsrep-on --wsrep-provider=/usr/lib/galera/libgalera_smm.so --wsrep-provider-options=gcache.size=8M',
          `--wsrep-cluster-address=gcomm://${n === 1 ? '' : ipv4Of(1)} --wsrep-node-address=${ipv4Of(n)}`,
          '--binlog-format=ROW --ssl-cert=/run/ca.pem --ssl-key=/run/key.pem',
        ];
        await startServer(network, n, galera.join(' '));
        await until(`${sqlOn(n, "SHOW STATUS LIKE 'wsrep_local_state_comment'")} | grep Synced`);
      }
      await sh(sqlOn(1, "CREATE DATABASE app; GRANT ALL ON app.* TO app IDENTIFIED BY 'x' REQUIRE SSL"));
      await sh(sqlOn(1, mayMonitor));
      await until(`${sqlOn(3, 'SHOW GRANTS FOR app')} | grep MONITOR`);
      await sh(writeFile('.my.cnf', '[client]\npassword=x'));
      const url = `mysql://app@${servers.map(ipv4Of).join()}/app?ssl`;
      const { record, text } = await drill(network, [url], async (untilSaid) => {
        await sh('ip link set port1 down');
        await untilSaid('local is blocked');
        await untilSaid('local works again');
      });
      expect([record.clients[0]?.lost, problemsOf(record)], text).to.deep.equal([0, {}]);
      expect(changesOf(record)).to.deep.equal(['takeover']);
      const [first = [], ...others] = await Promise.all(servers.map((n) => commitsMs(network, n)));
      // The last commit on the first server has failed.
      const answeredMs = [...first.slice(0, -1), ...others.flat()];
      expectStallAsLogged(record, answeredMs, Math.min(...others.flat()));
      expect(await sh(sqlOn(2, labTables))).to.equal('');
    }));
});
