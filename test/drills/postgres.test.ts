import { expect } from 'chai';
import { recoveryPointOf } from '../../lab/results/clients/objectives.ts';
import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import { postgresNeeds, tlsNeeds } from '../needs.ts';
import {
  changesOf,
  drill,
  expectStallAsLogged,
  labProgram,
  leftoversOf,
  problemsOf,
  refusal,
} from './drill.ts';
import {
  inNetwork,
  ipv4Of,
  ipv6Of,
  makeCertificate,
  pointNameAt,
  type Network,
  writeFile,
} from './network.ts';
import {
  committed,
  labTables,
  loggedMs,
  password,
  promote,
  ready,
  sqlOn,
  startAgainOn,
  startPrimary,
  startStandby,
  stopPrimary,
} from './postgres.ts';

const both = `postgres://app@${ipv4Of(1)},${ipv4Of(2)}/app`;
const primaryOfBoth = `${both}?target_session_attrs=read-write`;

/**
 * Makes the primary cut its standby off before one commit, acknowledge `count` commits, and never answer the
 * next one. Returns the number of the first.
 */
async function plantLoss({ sh, until }: Network, count: number): Promise<number> {
  const table = await sh(sqlOn(1, labTables));
  const plan = `ALTER ROLE replicator NOLOGIN;
    BEGIN; LOCK ${table};
    CREATE TABLE plan AS SELECT max(n) + 10 AS first FROM ${table};
    CREATE FUNCTION plant() RETURNS trigger SECURITY DEFINER LANGUAGE plpgsql AS $$
    DECLARE step bigint := NEW.n - (SELECT first FROM plan);
    BEGIN
      IF inet_server_addr() <> '${ipv4Of(1)}' THEN RETURN NEW; END IF;
      IF step = 0 THEN
        WHILE (SELECT flush_lsn < pg_current_wal_flush_lsn() FROM pg_stat_replication) LOOP PERFORM pg_sleep(0.01); END LOOP;
        PERFORM pg_terminate_backend(pid, 60000) FROM pg_stat_replication;
      END IF;
      IF step >= ${count} THEN RAISE LOG 'the loss is planted'; PERFORM pg_sleep(600); END IF;
      RETURN NEW;
    END $$;
    CREATE TRIGGER plant BEFORE INSERT ON ${table} FOR EACH ROW EXECUTE FUNCTION plant();
    COMMIT; SELECT first FROM plan;`;
  const first = Number(await sh(sqlOn(1, plan)));
  await until("grep -q 'LOG:  the loss is planted' /run/pg1.log");
  return first;
}

describe('a drill of PostgreSQL', () => {
  it('counts the commits that an asynchronous standby has lost', () =>
    inNetwork(2, postgresNeeds, async (network) => {
      await startPrimary(network);
      await startStandby(network);
      let first = 0;
      let processes = '';
      const { record, text, everything } = await drill(network, [primaryOfBoth], async (untilSaid) => {
        first = await plantLoss(network, 8);
        processes = await network.sh('cat /proc/[0-9]*/cmdline || true');
        await network.powerOff(1);
        await untilSaid('local is blocked');
        await network.sh('sleep 3');
        await promote(network);
        await untilSaid('local works again');
      });
      expect(record.clients[0]?.readBacks[0], text).to.deep.include({
        lost: 8,
        missing: [[first, first + 7]],
      });
      expect(record.clients[0]?.samples.error[first + 8], 'the commit without an answer').to.be.a('string');
      expect(problemsOf(record)).to.deep.equal({ 'no-acknowledged-write-lost': 'fail' });
      const commitsMs = await loggedMs(network, committed);
      expectStallAsLogged(record, commitsMs, Math.max(...(await loggedMs(network, ready))));
      const lostMs = (commitsMs[first + 7] ?? 0) - (commitsMs[first - 1] ?? 0);
      expect(recoveryPointOf(record).figure?.seconds).to.be.closeTo(lostMs / 1000, 0.5);
      expect(processes).to.contain('psql');
      expect(processes + everything).to.not.contain(password);
      expect(await network.sh(sqlOn(2, labTables))).to.equal('');
      expect(text).to.contain(`${ipv4Of(2)} took over from ${ipv4Of(1)}.`);
      const table = record.measurement?.targets[0]?.table ?? '';
      expect(table).to.match(/^public\.lab_measure_/);
      expect(leftoversOf(record))
        .to.contain(`${table} may still be on ${ipv4Of(1)},`)
        .and.not.contain(ipv4Of(2));
    }));

  it('starts one psql at a time on a slow client [long]', () =>
    inNetwork(2, postgresNeeds, async (network) => {
      await startPrimary(network);
      await startStandby(network);
      const slowPsql = [
        '#!/usr/bin/perl',
        'sub note { open my $log, ">>", "/run/starts"; print $log "@_\\n" }',
        'note "begins"; 1 while (times)[0] < 0.5; note "ends"; exec "/usr/bin/psql", @ARGV;',
      ].join('\n');
      await network.sh(`mkdir /run/slow; ${writeFile('/run/slow/psql', slowPsql)}; chmod +x /run/slow/psql`);
      const directPath = network.env['PATH'] ?? '';
      network.env['PATH'] = `/run/slow:${directPath}`;
      let starts = '';
      await drill(network, [primaryOfBoth], async (untilSaid) => {
        network.env['PATH'] = directPath;
        await network.powerOff(1);
        await untilSaid('local is blocked');
        await network.sh(': >/run/starts');
        await network.until('[ $(grep -c ends /run/starts) -ge 6 ]');
        starts = await network.sh('cat /run/starts');
        await promote(network);
        await untilSaid('local works again');
      });
      expect(starts).to.not.contain('begins\nbegins');
    }));

  it('passes a loss within the RPO, over IPv6 [long]', () =>
    inNetwork(2, postgresNeeds, async (network) => {
      await startPrimary(network);
      await startStandby(network);
      const url = `postgresql://app@[${ipv6Of(2)}]:5432,${ipv4Of(1)}/app?target_session_attrs=read-write`;
      const { record, text } = await drill(
        network,
        [url, '--rto', '2m', '--rpo', '1m'],
        async (untilSaid) => {
          await plantLoss(network, 15);
          await network.signal(1, 'KILL');
          await untilSaid('local is blocked');
          await promote(network);
          await untilSaid('local works again');
        },
      );
      expect([record.clients[0]?.lost, problemsOf(record)], text).to.deep.equal([15, {}]);
    }));

  it('follows a name to the new primary, over TLS [long]', () =>
    inNetwork(2, [...postgresNeeds, ...tlsNeeds], async (network) => {
      const { sh } = network;
      await sh(`${makeCertificate}; chown postgres /run/key.pem`);
      await startPrimary(network);
      const tls = { ssl: 'on', ssl_cert_file: '/run/ca.pem', ssl_key_file: '/run/key.pem' };
      for (const [name, value] of Object.entries(tls))
        await sh(sqlOn(1, `ALTER SYSTEM SET ${name} = '${value}';`));
      await sh(sqlOn(1, 'SELECT pg_reload_conf();'));
      await startStandby(network);
      await pointNameAt(network, ipv4Of(1));
      const verified = 'app?sslmode=verify-full&sslrootcert=/run/ca.pem';
      expect(await refusal(network, `postgres://app@${ipv4Of(1)}/${verified}`)).to.contain(
        'does not match host name',
      );
      let backMs = 0;
      const { record, text } = await drill(
        network,
        [`postgres://app@www.example.test/${verified}`],
        async (untilSaid) => {
          await plantLoss(network, 3);
          await network.powerOff(1);
          await untilSaid('local is blocked');
          await promote(network);
          await sh('sleep 3');
          backMs = await pointNameAt(network, ipv4Of(2));
          await untilSaid('local works again');
        },
      );
      expect([record.clients[0]?.lost, changesOf(record)], text).to.deep.equal([3, ['takeover']]);
      expect(leftoversOf(record)).to.contain(`on the former primary ${ipv4Of(1)}:5432`);
      const changes = record.events.filter(({ kind }) => kind === 'name-changed');
      expect(changes.map(({ subject }) => subject)).to.deep.equal(['www.example.test']);
      expectStallAsLogged(record, await loggedMs(network, committed), backMs);
    }));

  it('names its table at once, and drops it even if lab is killed during a long outage [long]', () =>
    inNetwork(1, postgresNeeds, async (network) => {
      const { sh, until } = network;
      await startPrimary(network);
      const command = [...labProgram, 'measure', `postgres://app@${ipv4Of(1)}/app`].map(shellQuote).join(' ');
      const pid = await sh(`${command} >lab.log 2>&1 & echo $!`);
      await until("grep -q 'Cause the failover now' lab.log");
      expect(await sh('cat lab.log')).to.contain(`the table public.${await sh(sqlOn(1, labTables))} in`);
      await stopPrimary(network);
      await sh(`kill -KILL ${pid}; sleep 20`);
      await startAgainOn(network, 1);
      await until(`tables=$(${sqlOn(1, labTables)}); test -z "$tables"`);
    }));

  it('goes on if the new primary never got the table, and does not confirm the RPO [long]', () =>
    inNetwork(2, postgresNeeds, async (network) => {
      await startPrimary(network);
      await startStandby(network, "-o '-c primary_conninfo='");
      const { record, text } = await drill(network, [primaryOfBoth, '--rpo', '1h'], async (untilSaid) => {
        await network.signal(1, 'KILL');
        await untilSaid('local is blocked');
        await promote(network);
        await untilSaid('local works again');
      });
      expect(problemsOf(record), text).to.deep.equal({ 'loss-within-rpo': 'unknown' });
      expect(record.clients[0]?.lost).to.equal((await loggedMs(network, committed, '/run/pg1.log')).length);
    }));

  it('takes a standby for an outage, proves no loss by it, and names the table that is left [long]', () =>
    inNetwork(2, postgresNeeds, async (network) => {
      await startPrimary(network);
      await startStandby(network);
      const { record, text } = await drill(network, [both], async (untilSaid) => {
        await network.signal(1, 'KILL');
        await untilSaid('local is blocked');
      });
      expect(problemsOf(record), text).to.include({
        'clients-resume': 'fail',
        'no-acknowledged-write-lost': 'unknown',
      });
      expect(record.clients[0]?.errors).to.have.property('EROFS');
      expect(record.measurement?.cautions.join()).to.contain('target_session_attrs=read-write');
      expect(leftoversOf(record)).to.contain(
        `${await network.sh(sqlOn(2, labTables))} is still on ${ipv4Of(2)},`,
      );
    }));

  it('leaves only one connection hanging while a synchronous standby is away [long]', () =>
    inNetwork(2, postgresNeeds, async (network) => {
      await startPrimary(network);
      await startStandby(network);
      await network.sh(
        sqlOn(1, "ALTER SYSTEM SET synchronous_standby_names = '*'; SELECT pg_reload_conf();"),
      );
      let waiting = '';
      let backMs = 0;
      const { record, text } = await drill(network, [primaryOfBoth], async (untilSaid) => {
        await network.signal(2, 'STOP');
        await untilSaid('local is blocked');
        await network.sh('sleep 8');
        waiting = await network.sh(
          sqlOn(1, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep';"),
        );
        backMs = Date.now();
        await network.signal(2, 'CONT');
        await untilSaid('local works again');
      });
      expect([waiting, record.clients[0]?.errors, problemsOf(record)], text).to.deep.equal([
        '1',
        {},
        { 'failover-seen': 'unknown' },
      ]);
      expectStallAsLogged(record, await loggedMs(network, committed), backMs);
    }));

  it('does not begin without the password, the right or the primary, or if a publication would take the table [long]', () =>
    inNetwork(2, postgresNeeds, async (network) => {
      await startPrimary(network);
      await startStandby(network);
      const primary = `postgres://app@${ipv4Of(1)}`;
      expect(await refusal(network, `postgres://app@${ipv4Of(2)},${ipv4Of(1)}/app`)).to.match(
        /read-only\nhint: add target_session_attrs/,
      );
      await network.sh(sqlOn(1, 'REVOKE CREATE ON SCHEMA public FROM PUBLIC;', 'postgres'));
      expect(await refusal(network, `${primary}/postgres`)).to.contain('permission denied for schema public');
      await network.sh(sqlOn(1, 'CREATE PUBLICATION everything FOR ALL TABLES;'));
      expect(await refusal(network, `${primary}/app`)).to.contain('a publication in');
      await network.sh('rm .pgpass');
      expect(await refusal(network, `${primary}/app`)).to.match(/no password supplied\nhint: .*~\/\.pgpass/);
      expect(await network.sh(sqlOn(1, labTables))).to.equal('');
    }));
});
