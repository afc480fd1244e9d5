import type { StateQueries } from '../database/database.ts';

/** The names that MySQL uses since 8.0.22. It has dropped the older ones in 8.4. */
const currentNames = { sources: 'SHOW REPLICA STATUS;', replicas: 'SHOW REPLICAS;' };
const olderNames = { sources: 'SHOW SLAVE STATUS;', replicas: 'SHOW SLAVE HOSTS;' };
/** Only this shows the named connections of multi-source replication. */
const mariadbNames = { ...olderNames, sources: 'SHOW ALL SLAVES STATUS;' };

const members = 'performance_schema.replication_group_members';

/** The expressions for the state of a server, by name. NULL leaves a name out. */
type Facts = Record<string, string>;

/** The query reads only the rows of the status that its facts name in this way. */
const status = (name: string): string => `MAX(IF(variable_name = '${name}', variable_value, NULL))`;
const statusNames = (facts: Facts): string[] => [
  ...new Set(Object.values(facts).flatMap((sql) => sql.match(/(?<=variable_name = )'\w+'/g) ?? [])),
];

const address = "CONCAT(REPLACE(@@hostname, ' ', '_'), ':', @@port)";

const commonFacts: Facts = {
  read_only: "(CONCAT(@@global.read_only) NOT IN ('0', 'OFF') OR @@global.innodb_read_only)",
  id: '@@global.server_id',
  address,
  machine: address,
  // Both are taken from the start of the statement, so the difference never varies.
  started: `UNIX_TIMESTAMP() - ${status('Uptime')}`,
  uptime: status('Uptime'),
  cluster: status('wsrep_cluster_state_uuid'),
  view: `IF(${status('wsrep_ready')} = 'ON' AND ${status('wsrep_cluster_status')} = 'Primary',
    CONCAT(${status('wsrep_cluster_size')}, '/', ${status('wsrep_cluster_conf_id')}), NULL)`,
};

const groupFacts: Facts = {
  cluster: '@@global.group_replication_group_name',
  view: `(SELECT IF(SUM(member_id = @@global.server_uuid), CONCAT(COUNT(*), '/', BIT_XOR(CRC32(member_id))), NULL)
    FROM ${members} WHERE member_state = 'ONLINE')`,
};

type Works = (sql: string) => Promise<boolean>;

/** Returns the SQL for the state of MariaDB or MySQL. */
export async function mysqlStateQueries(version: string, works: Works): Promise<StateQueries> {
  const { names, facts, statusTable, grant, hasRight } = version.includes('MariaDB')
    ? await mariadbDialect(works)
    : await mysqlDialect(version, works);
  const replicas = (await works(names.replicas)) ? `${names.replicas} ` : '';
  const select = (more: Facts = {}): string => {
    const fields = Object.entries({ ...facts, ...more }).map(([name, sql]) => `CONCAT('${name}=', ${sql})`);
    const from = `FROM ${statusTable} WHERE variable_name IN (${statusNames(facts).join(', ')})`;
    return `${names.sources} SELECT CONCAT_WS(' ', 'lab-server', ${fields.join(', ')}) AS lab ${from};`.replaceAll(
      /\s+/g,
      ' ',
    );
  };
  // Within a transaction, a proxy that balances reads stays with the primary.
  const begin = 'START TRANSACTION;';
  return {
    state: `${begin} ${select()}`,
    survey: `${begin} ${replicas}${select()}`,
    inCommit: select(),
    atLogin: (table) => {
      // The name is split, so that two of these queries do not see each other.
      const isRunning = `info LIKE CONCAT('%${table.replace('_', "', '_")}%')`;
      return `${begin} ${select({ busy: `EXISTS (SELECT 1 FROM information_schema.processlist WHERE ${isRunning})` })}`;
    },
    grant,
    hasRight,
  };
}

interface Dialect extends Pick<StateQueries, 'grant' | 'hasRight'> {
  names: typeof currentNames;
  facts: Facts;
  statusTable: string;
}

async function mariadbDialect(works: Works): Promise<Dialect> {
  // server_uid is made of a hardware address and the port. Older releases lack it.
  const hasUid = await works('SELECT @@server_uid;');
  return {
    names: mariadbNames,
    facts: {
      ...commonFacts,
      data: "CONCAT(@@global.server_id, '-', CRC32(@@datadir))",
      ...(hasUid && { machine: `CONCAT(${address}, '-', CRC32(@@server_uid))` }),
    },
    statusTable: 'information_schema.global_status',
    grant: 'GRANT SLAVE MONITOR ON *.* TO <user> (before MariaDB 10.5.9: REPLICATION CLIENT)',
    hasRight: await works(mariadbNames.sources),
  };
}

async function mysqlDialect(version: string, works: Works): Promise<Dialect> {
  const isCurrent = version.localeCompare('8.0.22', 'en', { numeric: true }) >= 0;
  const names = isCurrent ? currentNames : olderNames;
  const seesSources = await works(names.sources);
  // A subquery with two rows is an error.
  const hasGroup = await works(
    'SELECT (SELECT 1 UNION ALL SELECT 1 FROM DUAL WHERE @@global.group_replication_group_name IS NULL);',
  );
  const seesGroup = !hasGroup || (await works(`SELECT 1 FROM ${members};`));
  const grants = [
    'GRANT REPLICATION CLIENT ON *.* TO <user>',
    ...(hasGroup ? [`GRANT SELECT ON ${members} TO <user>`] : []),
  ];
  return {
    names,
    facts: { ...commonFacts, data: '@@global.server_uuid', ...(hasGroup && groupFacts) },
    statusTable: 'performance_schema.global_status',
    grant: grants.join('; '),
    hasRight: seesSources && seesGroup,
  };
}
