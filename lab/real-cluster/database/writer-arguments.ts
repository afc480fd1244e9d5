import { knownArgument } from './ask-hosts.ts';
import type { StateQueries, Statements } from './database.ts';
import type { ServerState } from './server-state.ts';

interface WriterPlace {
  /** The name of the table, without its schema. */
  name: string;
  queries: StateQueries;
  sql: Statements;
  logins: readonly string[];
  /** What lab has seen of the servers. If that is nothing, the writer creates the table. */
  known: readonly ServerState[];
  /** Where the writer keeps the current primary. */
  primaryFile: string;
}

/** Returns the arguments of commit-writer.pl. */
export function writerArguments({ name, queries, sql, logins, known, primaryFile }: WriterPlace): string[] {
  const statements = [
    queries.atLogin(name),
    sql.newest,
    sql.create,
    `${sql.prepare} ${queries.inCommit}`,
    sql.commit,
  ];
  return [knownArgument(known), primaryFile, ...statements, sql.acknowledgement, ...logins];
}
