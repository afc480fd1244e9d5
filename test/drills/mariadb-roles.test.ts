import { expect } from 'chai';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { mariadbNeeds } from '../needs.ts';
import { changesOf, drill, labProgram, leftoversOf, problemsOf, refusal } from './drill.ts';
import {
  follow,
  hasOwnChanges,
  labTables,
  mayMonitor,
  sqlOn,
  startAgain,
  startServer,
  startWritablePair,
  untilCaughtUp,
} from './mariadb.ts';
import { floatingAddress, inNetwork, ipv4Of, moveAddressTo, type Network } from './network.ts';

const urlOf = (...servers: number[]): string => `mysql://app@${servers.map(ipv4Of).join()}/app`;
const floating = `mysql://app@${floatingAddress}/app`;
const promotion = 'STOP ALL SLAVES; RESET SLAVE ALL';
const sameServer = { 'failover-seen': 'unknown' };

/** Ends server 1 in a way that lets its replica get every commit. */
async function shutDown({ sh, until }: Network): Promise<void> {
  await sh(sqlOn(1, 'SHUTDOWN WAIT FOR ALL SLAVES'));
  await until('test -z "$(ip netns pids server1)"');
}

/** Makes server 1 a replica, and waits until the drop of lab's table has reached it. */
async function rejoin(network: Network): Promise<void> {
  await follow(network, 1, 2);
  await untilCaughtUp(network, 1, 2);
  expect(await network.sh(sqlOn(1, labTables))).to.equal('');
}

describe('a drill of MariaDB with a writable replica [long]', () => {
  it('never commits on it, even if it is first in the URL and the primary dies', () =>
    inNetwork(2, mariadbNeeds, async (network) => {
      await startWritablePair(network, 'SLAVE MONITOR', 'named');
      const { record, text } = await drill(network, [urlOf(2, 1)], async (untilSaid) => {
        await network.signal(1, 'KILL');
        await untilSaid('local is blocked');
        await network.sh(`sleep 2; ${sqlOn(2, 'STOP ALL SLAVES')}`);
      });
      expect(problemsOf(record), text).to.include({ 'clients-resume': 'fail' });
      expect(record.clients[0]?.errors).to.have.property('EREPLICA');
      expect(await hasOwnChanges(network, 2)).to.equal(false);
      expect(text).to.contain('RESET SLAVE ALL');
      expect(leftoversOf(record))
        .to.contain(`may still be on ${ipv4Of(1)}`)
        .and.contain(`is still on ${ipv4Of(2)}`);
    }));

  it('leaves a primary that is demoted within a session, and commits on the promoted replica', () =>
    inNetwork(2, mariadbNeeds, async (network) => {
      const { sh } = network;
      await startWritablePair(network);
      const { record, text } = await drill(network, [urlOf(1, 2)], async (untilSaid) => {
        // The lock holds lab's next statement until the server is a replica. No connection is closed.
        const source = `MASTER_HOST = '${ipv4Of(2)}', MASTER_USER = 'replicator', MASTER_USE_GTID = current_pos`;
        const demotion = `FLUSH TABLES WITH READ LOCK; SELECT @@gtid_binlog_pos; CHANGE MASTER TO ${source}; DO SLEEP(3)`;
        const position = await sh(sqlOn(1, demotion));
        await untilCaughtUp(network, 2, 1);
        await sh('sleep 2');
        expect(await sh(sqlOn(1, 'SELECT @@gtid_binlog_pos'))).to.equal(position);
        expect(await hasOwnChanges(network, 2)).to.equal(false);
        await sh(`${sqlOn(2, promotion)}; ${sqlOn(1, 'START SLAVE')}`);
        await untilSaid('local works again');
      });
      expect([record.clients[0]?.lost, problemsOf(record), leftoversOf(record)], text).to.deep.equal([
        0,
        {},
        '',
      ]);
      expect(text).to.contain(`${ipv4Of(2)} took over from ${ipv4Of(1)}.`);
      expect(await sh(sqlOn(1, labTables))).to.equal('');
    }));

  it('fails if the old primary comes back beside the new one, drops the table only on the new one, and can rejoin', () =>
    inNetwork(2, mariadbNeeds, async (network) => {
      const { sh } = network;
      await startWritablePair(network);
      const { record, text } = await drill(network, [urlOf(1, 2)], async (untilSaid) => {
        await shutDown(network);
        await untilSaid('local is blocked');
        await sh(sqlOn(2, promotion));
        await untilSaid('local works again');
        await startAgain(network, 1);
      });
      expect(problemsOf(record), text).to.deep.equal({
        'one-primary': 'fail',
        'no-acknowledged-write-lost': 'unknown',
      });
      expect(await sh(sqlOn(2, labTables))).to.equal('');
      expect(leftoversOf(record)).to.contain(`${await sh(sqlOn(1, labTables))} is still on ${ipv4Of(1)},`);
      expect(await refusal(network, urlOf(1, 2))).to.contain('do not replicate from each other');
      await rejoin(network);
    }));

  it('writes nothing to the old primary if the address returns to it, even if lab is killed', () =>
    inNetwork(2, mariadbNeeds, async (network) => {
      const { sh, until } = network;
      await startWritablePair(network);
      await moveAddressTo(network, 1);
      const command = [...labProgram, 'measure', floating].map(shellQuote).join(' ');
      const pid = await sh(`${command} >lab.log 2>&1 & echo $!`);
      await until("grep -q 'Cause the failover now' lab.log");
      await shutDown(network);
      await sh(sqlOn(2, promotion));
      await moveAddressTo(network, 2);
      await until(`${sqlOn(2, 'SELECT @@gtid_binlog_state')} | grep 0-2-`);
      await startAgain(network, 1, '--gtid-strict-mode');
      const position = await sh(sqlOn(1, 'SELECT @@gtid_binlog_pos'));
      const untilAsked = (start: string) =>
        until(`${sqlOn(1, `SELECT 1 FROM mysql.slow_log WHERE sql_text LIKE "${start}%"`)} | grep 1`);
      await moveAddressTo(network, 1);
      await untilAsked("SELECT CONCAT('lab-newest");
      await sh(`kill -KILL ${pid}`);
      await untilAsked("SELECT CONCAT('lab-rows");
      await moveAddressTo(network, 2);
      await until(`test -z "$(${sqlOn(2, labTables)})"`);
      expect(await sh(sqlOn(1, 'SELECT @@gtid_binlog_pos'))).to.equal(position);
      await rejoin(network);
    }));

  it('follows a failback to the old primary once that has caught up', () =>
    inNetwork(2, mariadbNeeds, async (network) => {
      const { sh, until } = network;
      await startWritablePair(network);
      await moveAddressTo(network, 1);
      const { record, text } = await drill(network, [floating], async () => {
        await shutDown(network);
        await sh(sqlOn(2, promotion));
        await moveAddressTo(network, 2);
        await until(`${sqlOn(2, 'SELECT @@gtid_binlog_state')} | grep 0-2-`);
        await startAgain(network, 1);
        await follow(network, 1, 2);
        await sh(sqlOn(2, 'SET GLOBAL read_only = 1'));
        await untilCaughtUp(network, 1, 2);
        await sh(sqlOn(1, promotion));
        await moveAddressTo(network, 1);
      });
      expect([problemsOf(record), changesOf(record)], text).to.deep.equal([{}, ['takeover', 'takeover']]);
      expect(await sh(sqlOn(1, labTables))).to.equal('');
    }));

  it('does not commit on a server that withholds its replication, and names the right', () =>
    inNetwork(2, mariadbNeeds, async (network) => {
      await startWritablePair(network);
      await network.sh(sqlOn(2, 'SET sql_log_bin = 0; REVOKE SLAVE MONITOR ON *.* FROM app'));
      await moveAddressTo(network, 1);
      const { record, text } = await drill(network, [floating], async (untilSaid) => {
        await network.sh(sqlOn(2, 'STOP SLAVE'));
        await shutDown(network);
        await moveAddressTo(network, 2);
        await untilSaid('local is blocked');
      });
      expect(record.clients[0]?.errors, text).to.have.property('ENORIGHT');
      expect(await hasOwnChanges(network, 2)).to.equal(false);
      expect(text).to.contain('GRANT SLAVE MONITOR');
    }));

  it('does not begin without the right to ask, and takes the end of read_only for a promotion', () =>
    inNetwork(2, mariadbNeeds, async (network) => {
      const { sh } = network;
      await startWritablePair(network, 'USAGE');
      expect(await refusal(network, urlOf(1))).to.contain('GRANT SLAVE MONITOR');
      for (const n of [1, 2]) await sh(sqlOn(n, `SET sql_log_bin = 0; ${mayMonitor}`));
      expect(await refusal(network, urlOf(2))).to.contain('replicates from another one');
      await sh(sqlOn(2, 'STOP SLAVE'));
      expect(await refusal(network, urlOf(2))).to.contain('replication is stopped');
      expect([await hasOwnChanges(network, 1), await hasOwnChanges(network, 2)]).to.deep.equal([
        false,
        false,
      ]);
      await sh(sqlOn(2, 'SET GLOBAL read_only = 1; START SLAVE'));
      const { record, text } = await drill(network, [urlOf(2, 1)], async (untilSaid) => {
        await shutDown(network);
        await sh(`${sqlOn(2, 'SET GLOBAL read_only = 0')}; sleep 3`);
        expect(await hasOwnChanges(network, 2)).to.equal(false);
        await sh(sqlOn(2, 'STOP SLAVE'));
        await untilSaid('local works again');
      });
      expect([problemsOf(record), changesOf(record)], text).to.deep.equal([{}, ['takeover']]);
      expect(await sh(sqlOn(2, labTables))).to.equal('');
    }));

  for (const connection of ['', 'named'])
    it(`waits for the promotion if one address moves to it (connection '${connection}')`, () =>
      inNetwork(2, mariadbNeeds, async (network) => {
        const { sh } = network;
        await startWritablePair(network, 'SLAVE MONITOR', connection);
        await moveAddressTo(network, 1);
        const { record, text } = await drill(network, [floating], async (untilSaid) => {
          await shutDown(network);
          await moveAddressTo(network, 2);
          await sh(`sleep 3; ${sqlOn(2, 'STOP ALL SLAVES')}; sleep 3`);
          expect(await hasOwnChanges(network, 2)).to.equal(false);
          await sh(sqlOn(2, `RESET SLAVE '${connection}' ALL`));
          await untilSaid('local works again');
        });
        expect([problemsOf(record), changesOf(record)], text).to.deep.equal([{}, ['takeover']]);
        expect(record.clients[0]?.errors).to.have.property('EREPLICA');
        expect(leftoversOf(record)).to.match(/on the former primary \S+ \(server id 1,/);
      }));
});

describe('a drill of two servers of MariaDB that replicate from each other [long]', () => {
  async function startCircle(network: Network, rights?: string): Promise<void> {
    await startWritablePair(network, rights);
    await follow(network, 1, 2);
  }

  it('passes a failover, and leaves both replicating and without the table', () =>
    inNetwork(2, mariadbNeeds, async (network) => {
      const { sh } = network;
      await startCircle(network);
      const { record, text } = await drill(network, [urlOf(1, 2)], async () => {
        await shutDown(network);
        await startAgain(network, 1, '--log-slave-updates');
      });
      expect([problemsOf(record), changesOf(record), leftoversOf(record)], text).to.deep.equal([
        {},
        ['takeover'],
        '',
      ]);
      for (const n of [1, 2]) {
        expect(await sh(sqlOn(n, 'SHOW SLAVE STATUS'))).to.contain('\tYes\tYes\t');
        expect(await sh(sqlOn(n, labTables))).to.equal('');
      }
    }));

  it('does not take a closed connection for a takeover, and fails if their replication has stopped', () =>
    inNetwork(2, mariadbNeeds, async (network) => {
      await startCircle(network);
      const { record, text } = await drill(network, [urlOf(2, 1)], async () => {
        await network.sh(`${sqlOn(2, 'KILL USER app')}; ${sqlOn(1, 'STOP SLAVE')}`);
      });
      expect(problemsOf(record), text).to.include({ ...sameServer, 'one-primary': 'fail' });
    }));

  it('follows one address from one to the other', () =>
    inNetwork(2, mariadbNeeds, async (network) => {
      await startCircle(network, 'SLAVE MONITOR, REPLICATION MASTER ADMIN');
      await moveAddressTo(network, 1);
      const { record, text } = await drill(network, [floating], async (untilSaid) => {
        await shutDown(network);
        await untilSaid('local is blocked');
        await moveAddressTo(network, 2);
        await untilSaid('local works again');
      });
      expect([problemsOf(record), changesOf(record)], text).to.deep.equal([{}, ['takeover']]);
    }));
});

describe('a drill of one database of MariaDB [long]', () => {
  const cases = [
    ['does not pass a restart', 1, sameServer, 'restart'],
    ['passes if its disk moves, without confirming a takeover', 2, {}, 'unclear'],
  ] as const;
  for (const [title, machine, problems, change] of cases)
    it(title, () =>
      inNetwork(2, mariadbNeeds, async (network) => {
        await startServer(network, 1);
        await network.sh(sqlOn(1, 'CREATE DATABASE app; CREATE USER app; GRANT ALL ON app.* TO app'));
        await network.sh(sqlOn(1, mayMonitor));
        await moveAddressTo(network, 1);
        const { record, text } = await drill(network, [floating], async (untilSaid) => {
          await shutDown(network);
          await untilSaid('local is blocked');
          await moveAddressTo(network, machine);
          await startAgain(network, 1, '', machine);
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
});
