import type { StateQueries } from '../database/database.ts';

const isReadOnly = "current_setting('transaction_read_only') = 'on'";
const thisDatabase = '(SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database())';

/** The expressions for the state of a server, by name. NULL leaves a name out. */
const commonFacts = {
  read_only: `(${isReadOnly})::int`,
  data: "'unknown'",
  address: "coalesce(host(inet_server_addr()), 'socket') || ':' || current_setting('port')",
  started: 'extract(epoch FROM pg_postmaster_start_time())',
  uptime: 'extract(epoch FROM clock_timestamp() - pg_postmaster_start_time())::bigint',
};

/** An administrator or a cloud may have withheld these. */
const optionalFacts = {
  data: '(SELECT system_identifier FROM pg_catalog.pg_control_system())',
  timeline: 'CASE WHEN NOT pg_is_in_recovery() THEN left(pg_walfile_name(pg_current_wal_lsn()), 8) END',
  // A subscriber of logical replication is a replica that accepts writes.
  sources: `(SELECT CASE WHEN subenabled THEN '0:running' ELSE '0:stopped' END FROM pg_catalog.pg_subscription WHERE subdbid = ${thisDatabase} ORDER BY 1 LIMIT 1)`,
};

function select(facts: Record<string, string>): string {
  const fields = Object.entries(facts).map(([name, sql]) => `'${name}=' || (${sql})`);
  return `SELECT concat_ws(' ', 'lab-server', ${fields.join(', ')});`;
}

/** Returns the SQL for the state of PostgreSQL, as far as the user may run it. */
export async function postgresStateQueries(works: (sql: string) => Promise<boolean>): Promise<StateQueries> {
  const usable: Record<string, string> = {};
  const allWork = await works(select(optionalFacts));
  for (const [name, sql] of Object.entries(optionalFacts))
    if (allWork || (await works(select({ [name]: sql })))) usable[name] = sql;
  const facts = { ...commonFacts, ...usable };
  return {
    state: select(facts),
    survey: select(facts),
    inCommit: select(facts),
    atLogin: (table) => {
      // The name is split, so that two of these queries do not see each other.
      const isRunning = `state = 'active' AND query LIKE '%${table.replace('_', "' || '_")}%'`;
      const busy = `EXISTS (SELECT 1 FROM pg_catalog.pg_stat_activity WHERE ${isRunning})::int`;
      return `\\echo lab-connected\n${select({ ...facts, busy })}`;
    },
    grant: 'GRANT SELECT (subdbid, subenabled) ON pg_catalog.pg_subscription TO <user>',
    hasRight: 'sources' in usable,
  };
}
