// The clients of a twin's database commit as those of `lab measure` do.
import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { kindOf } from '../../../lab/own-cluster/resources.ts';
import type { SqlCommit, WriterData } from '../../../lab/probe.ts';
import type { Database } from '../../../lab/real-cluster/database/database.ts';
import { writerArguments } from '../../../lab/real-cluster/database/writer-arguments.ts';
import { parseMysql } from '../../../lab/real-cluster/kinds/mysql.ts';
import { parsePostgres } from '../../../lab/real-cluster/kinds/postgres.ts';
import { partsOf, type UrlParts } from '../../../lab/real-cluster/kinds/url.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { wait } from '../../parts/guest/steps.ts';
import type { Client } from '../basics/client.ts';
import type { Layout } from '../layout/layout.ts';
import { databasePort, dataFolderOf, postgresPrograms } from './database-servers.ts';
import { timeoutSetting } from './request-clients.ts';
import { clientsCanUse, printEach, type ClientSetup } from './service.ts';

export interface Engine {
  title: string;
  program: string;
  schema: string;
  databaseWith(loginSeconds: number): Database;
  query(sql: string): string;
  /** Recovers a copy of the database as a takeover would, and writes a query's rows into `$out`. It opens no port. */
  dump(folder: string, before: readonly string[], select: string): string;
}

function urlParts(url: string): UrlParts {
  const parts = partsOf(url);
  if (parts === undefined) throw new TypeError(`${url} is no URL`);
  return parts;
}

function mariadbAt(address: string, port: number): Engine {
  return {
    title: 'MariaDB',
    program: 'mariadb',
    schema: 'lab',
    databaseWith: (seconds) =>
      parseMysql(urlParts(`mysql://lab@${address}:${port}/lab?connect-timeout=${seconds}`)),
    query: (sql) => `mariadb -h ${address} -P ${port} -u lab -NB -e "${sql}" lab`,
    dump: (folder, before, select) => {
      const sql = `${[...before, select].join('\n')} INTO OUTFILE '$out';`;
      const options = `--user=mysql --datadir=${folder} --secure-file-priv= --innodb-use-native-aio=0`;
      return `echo "${sql}" | mariadbd --bootstrap ${options}`;
    },
  };
}

export function postgresAt(address: string, port: number, programs: string): Engine {
  return {
    title: 'PostgreSQL',
    program: `${programs}/psql`,
    schema: 'public',
    databaseWith: (seconds) =>
      parsePostgres(
        urlParts(
          `postgres://postgres@${address}:${port}/postgres?sslmode=disable&connect_timeout=${seconds}`,
        ),
      ),
    query: (sql) => `${programs}/psql -h ${address} -p ${port} -U postgres -Atq -c "${sql}"`,
    dump: (folder, before, select) => {
      const sql = `${before.join(' ')} COPY (${select}) TO '$out'`;
      const asPostgres = 'setpriv --reuid=postgres --regid=postgres --init-groups';
      const server = `${asPostgres} ${programs}/postgres --single -D ${folder} postgres`;
      return `rm -f ${folder}/postmaster.pid; echo "${sql}" | ${server}`;
    },
  };
}

const tableOf = (path: string): string => path.slice(1).replaceAll('-', '_');

export function commitWorkload(engine: Engine, loginSeconds: number, intervalMs: number): SqlCommit {
  const database = engine.databaseWith(loginSeconds);
  return {
    kind: 'sql-commit',
    directory: '',
    intervalMs,
    argumentsFor: async (path) => {
      const name = tableOf(path);
      return writerArguments({
        name,
        // The twin's user has every right.
        queries: await database.stateQueries(engine.title, () => Promise.resolve(true)),
        sql: database.sql(engine.schema, name),
        logins: database.logins(engine.program),
        known: [],
        primaryFile: `/tmp/${name}`,
      });
    },
  };
}

export function databaseClientSetup(layout: Layout, clients: Client[], resource: Resource): ClientSetup {
  const address = layout.networks.service;
  const port = databasePort(resource);
  const engine =
    kindOf(resource) === 'mariadb'
      ? mariadbAt(address, port)
      : postgresAt(address, port, postgresPrograms(layout));
  const statementsOf = ({ path }: WriterData) => engine.databaseWith(0).sql(engine.schema, tableOf(path));
  // A server that has lost a writer's table has lost all its rows, so the table is created before it is read.
  const creation = (writer: WriterData): string => statementsOf(writer).create;
  const selection = (writer: WriterData): string => `SELECT record FROM ${statementsOf(writer).table}`;
  return {
    settings: [{ ...timeoutSetting, description: 'How long a client waits for a login.' }],
    title: engine.title,
    port,
    clients,
    steps: () => [
      wait(
        [clients[0]?.name ?? ''],
        'a table for health checks',
        engine.query('CREATE TABLE IF NOT EXISTS health (client VARCHAR(64))'),
      ),
    ],
    model: (settings) => {
      const seconds = numberSetting(settings, timeoutSetting.name);
      const from = `${timeoutSetting.name}=${seconds}: the clients log in again four times a second, and a login may take this long`;
      return {
        phases: () => [phase('reconnect', {})],
        terms: () => [{ name: 'login of the clients', seconds, from, phases: ['reconnect'] }],
        workload: commitWorkload(engine, seconds, numberSetting(settings, 'probe.intervalMs')),
        health: clientsCanUse((client) => engine.query(`INSERT INTO health VALUES ('${client}')`)),
        read: (writers) =>
          printEach(writers, (writer) => engine.query(`${creation(writer)} ${selection(writer)}`)),
      };
    },
    records: {
      path: dataFolderOf(layout, resource),
      fromReplica: (place, writers) =>
        [
          `out=$TMPDIR/lab-records-$$; ${engine.dump(place, writers.map(creation), writers.map(selection).join(' UNION ALL '))} >&2`,
          'rows=$(base64 -w0 $out); rm $out',
          ...writers.map(() => 'echo "$rows"'),
        ].join('\n'),
    },
  };
}
