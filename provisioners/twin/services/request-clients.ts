import type { Resource } from '../../../lab/own-cluster/cluster.ts';
import { kindOf } from '../../../lab/own-cluster/resources.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { allEditions, wholeSecondsBetween } from '../../parts/guest/setting-values.ts';
import { wait } from '../../parts/guest/steps.ts';
import { clientsWithTimeout } from '../../parts/web/web-clients.ts';
import type { Layout } from '../layout.ts';
import type { Client } from '../machines.ts';
import { databasePort, dataFolderOf, postgresPrograms } from './database-servers.ts';
import { clientsCanUse, printEach, type ClientSetup } from './service.ts';

const timeout = 'client.timeout';

export const timeoutSetting: Setting = {
  name: timeout,
  description: 'How long a client waits for an answer.',
  unit: 's',
  defaults: allEditions(2),
  schema: wholeSecondsBetween(2, 600),
};

function workloadTiming(settings: Settings): { directory: string; intervalMs: number; timeoutMs: number } {
  return {
    directory: '',
    intervalMs: numberSetting(settings, 'probe.intervalMs'),
    timeoutMs: 1000 * numberSetting(settings, timeout),
  };
}

/** Commands that recover a copy of a database, as a takeover would, and write all records into a file. They open no port. */
const dump = {
  mariadb: (folder: string, file: string) =>
    `echo "SELECT record FROM lab.records INTO OUTFILE '${file}';" | mariadbd --bootstrap --user=mysql --datadir=${folder} --secure-file-priv= --innodb-use-native-aio=0`,
  postgresql: (folder: string, file: string, programs: string) =>
    `rm -f ${folder}/postmaster.pid; echo "COPY records (record) TO '${file}'" | setpriv --reuid=postgres --regid=postgres --init-groups ${programs}/postgres --single -D ${folder} postgres`,
};

export function databaseClientSetup(layout: Layout, clients: Client[], resource: Resource): ClientSetup {
  const address = layout.networks.service;
  const engine = kindOf(resource) === 'mariadb' ? 'mariadb' : 'postgresql';
  const port = databasePort(resource);
  const query = (sql: string): string =>
    engine === 'mariadb'
      ? `mariadb -h ${address} -P ${port} -u lab -NB -e "${sql}" lab`
      : `${postgresPrograms(layout)}/psql -h ${address} -p ${port} -U postgres -At -c "${sql}"`;
  return {
    settings: [timeoutSetting],
    title: engine === 'mariadb' ? 'MariaDB' : 'PostgreSQL',
    port,
    clients,
    steps: () => [
      wait(
        [clients[0]?.name ?? ''],
        'the table of the writers',
        query('CREATE TABLE IF NOT EXISTS records (writer VARCHAR(64), record VARCHAR(128))'),
      ),
    ],
    model: (settings) => ({
      ...clientsWithTimeout(settings, timeout),
      workload: { kind: 'sql-insert', engine, address, port, ...workloadTiming(settings) },
      health: clientsCanUse((client) => query(`INSERT INTO records VALUES ('health', '${client}')`)),
      read: (writers) =>
        printEach(writers, ({ path }) => query(`SELECT record FROM records WHERE writer = '${path}'`)),
    }),
    records: {
      path: dataFolderOf(layout, resource),
      fromReplica: (place, writers) =>
        [
          `out=$TMPDIR/lab-records-$$; ${dump[engine](place, '$out', postgresPrograms(layout))} >&2`,
          'rows=$(base64 -w0 $out); rm $out',
          ...writers.map(() => 'echo "$rows"'),
        ].join('\n'),
    },
  };
}

export function connectionClientSetup(
  { networks: { service: address }, options, mainFile, addCaveat }: Layout,
  clients: Client[],
  http: boolean,
): ClientSetup {
  const { port = 80 } = options;
  addCaveat(
    mainFile,
    `The clients ${http ? "request / from Debian's default site on" : 'connect to'} port ${port}. They write nothing, so data loss cannot be detected.`,
  );
  return {
    settings: [timeoutSetting],
    title: http ? 'HTTP' : `TCP port ${port}`,
    port,
    clients,
    steps: () => [],
    model: (settings) => ({
      ...clientsWithTimeout(settings, timeout),
      workload: { kind: 'connect', http, address, port, ...workloadTiming(settings) },
      health: clientsCanUse(() => `socat -u /dev/null TCP:${address}:${port},connect-timeout=10`),
    }),
  };
}
