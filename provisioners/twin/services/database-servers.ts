import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { isBelow, kindOf, movingWith, resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { valueOf } from '../../../lab/own-cluster/source.ts';
import { file, run } from '../../parts/guest/steps.ts';
import { NoTwinError, plainWord } from '../basics/input.ts';
import type { Layout } from '../layout/layout.ts';
import { serviceSettingsOf } from '../../../lab/own-cluster/audit/data/service-settings.ts';
import { lazyOptionsOf } from './lazy-options.ts';
import type { Preparation } from './service.ts';
import { always, onActionOf } from '../basics/occasions.ts';

export function postgresPrograms({ system }: Layout): string {
  return `/usr/lib/postgresql/${system.databases.postgresql}/bin`;
}

export function databasePort(resource: Resource): number {
  const inOptions = /(?<![\w-])(?:--port[= ]|-[pP]|-c *port=) *(\d+)/.exec(
    valueOf(resource.params, 'additional_parameters', 'start_opt') ?? '',
  )?.[1];
  return Number(
    valueOf(resource.params, 'pgport') ?? inOptions ?? (kindOf(resource) === 'mariadb' ? 3306 : 5432),
  );
}

/**
 * Returns the data folder of a database: the user's if it is on one of the service's file systems, or else a
 * new one there.
 */
export function dataFolderOf({ configuration, storage, addCaveat }: Layout, resource: Resource): string {
  const mounts = storage.mounts.filter((mount) =>
    movingWith(configuration, resource).includes(mount.resource),
  );
  const settings = serviceSettingsOf(configuration).find((each) => each.resource === resource);
  const given =
    valueOf(settings?.folders, 'datadir', 'pgdata', 'data_directory') ??
    valueOf(resource.params, 'datadir', 'pgdata') ??
    (kindOf(resource) === 'mariadb' ? '/var/lib/mysql' : '/var/lib/pgsql/data');
  if (mounts.some(({ directory }) => isBelow(given, directory)))
    return plainWord(given, 'the folder', resource.at);
  if (mounts[0] === undefined)
    throw new NoTwinError(
      resource.at,
      `no file system moves with ${resource.id}`,
      'twins support databases on DRBD or a shared disk, but not databases that replicate themselves',
    );
  const folder = `${mounts[0].directory}/${kindOf(resource)}`;
  addCaveat(
    resource.at,
    `The files do not put the data of ${resource.id} on the replicated disk; the twin stores it in ${folder}.`,
    { what: `the twin's choice to keep the data of ${resource.id} on the cluster's disk`, when: always },
  );
  return folder;
}

export function prepareDatabase(layout: Layout, kind: 'mariadb' | 'postgresql'): Preparation | undefined {
  const [resource, second] = resourcesOf(layout.configuration, kind);
  if (second !== undefined)
    throw new NoTwinError(second.at, `${second.id} is a second ${kind}`, 'remove it in a copy of the files');
  if (resource === undefined) return undefined;
  const lazy = lazyOptionsOf(layout, kind);
  const flushing =
    lazy.length > 0 ? `with your ${lazy.join(', ')} on all servers` : 'that flushes each commit';
  layout.addCaveat(
    resource.at,
    `${resource.id} is an empty ${kind === 'mariadb' ? 'MariaDB' : 'PostgreSQL'} ${layout.system.databases[kind]} ${flushing}. A large database takes longer to recover.`,
    { what: "an empty database with lab's configuration", when: onActionOf(resource) },
  );
  const prepare = kind === 'mariadb' ? mariadb : postgresql;
  return prepare(layout, dataFolderOf(layout, resource), databasePort(resource), lazy);
}

function mariadb({ nodes }: Layout, folder: string, port: number, lazy: readonly string[]): Preparation {
  const options = [
    `datadir=${folder}`,
    `port=${port}`,
    'bind-address=0.0.0.0',
    'skip-name-resolve',
    'innodb_buffer_pool_size=16M',
    'innodb_log_file_size=8M',
    'aria_pagecache_buffer_size=4M',
    'key_buffer_size=1M',
    ...lazy,
  ];
  const account =
    'FLUSH PRIVILEGES;\\nCREATE DATABASE lab;\\nCREATE USER lab;\\nGRANT ALL ON lab.* TO lab;\\nGRANT SLAVE MONITOR ON *.* TO lab;\\n';
  return {
    steps: [
      file(nodes, '/etc/mysql/mariadb.conf.d/90-lab.cnf', `[mysqld]\n${options.join('\n')}\n`),
      run(
        nodes,
        'Prepare MariaDB',
        ['install -d -o mysql -g mysql /var/log/mysql', "echo '#!/bin/sh' >/etc/mysql/debian-start"],
        {
          why: "Debian's script would check every table after each start.",
        },
      ),
    ],
    initialData: [
      `mariadb-install-db --user=mysql --datadir=${folder} --skip-test-db </dev/null`,
      `printf '${account}' | mariadbd --bootstrap --user=mysql`,
    ],
  };
}

function postgresql(layout: Layout, folder: string, port: number, lazy: readonly string[]): Preparation {
  const { nodes } = layout;
  const options = [
    "listen_addresses='*'",
    `port=${port}`,
    'shared_buffers=16MB',
    'min_wal_size=32MB',
    'max_wal_size=32MB',
    ...lazy,
  ];
  const unit = `[Service]\nType=notify\nUser=postgres\nExecStart=${postgresPrograms(layout)}/postgres -D ${folder}\nKillMode=mixed\nKillSignal=SIGINT\n`;
  return {
    steps: [
      file(nodes, '/etc/systemd/system/lab-postgresql.service', unit),
      run(nodes, 'Put the empty database aside', [
        'mv /var/lib/postgresql/*/main /var/lib/postgresql.new',
        'rm -r /etc/postgresql/*',
      ]),
    ],
    initialData: [
      `mkdir -p ${folder}; rm -rf ${folder}/lost+found; cp -a /var/lib/postgresql.new/. ${folder}`,
      `printf "${options.join('\\n')}\\n" >${folder}/postgresql.conf`,
      `printf 'local all all trust\\nhost all all all trust\\n' >${folder}/pg_hba.conf`,
      `: >${folder}/pg_ident.conf; chown -R postgres: ${folder}`,
    ],
  };
}
