import type { Endpoint } from '../kinds/url.ts';

/** A database, and how its own client program talks to it. */
export interface Database extends Dialect {
  /** As messages show it. */
  url: string;
  endpoints: Endpoint[];
  /** The names that the program may have, and what to install. */
  programs: string[];
  packages: string;
  passwordFile: string;
  /** The variables that lead the program elsewhere, whichever host the URL names. */
  overriddenBy?: readonly string[];
  /** What to change if the URL names several servers, but the program does not look for the primary. */
  findingPrimary?: string;
  /** The options of the program that the URL sets. */
  optionsInUrl: string[];
  /** What to do if the program lacks one of them, or if the server is a writable replica. */
  hints: {
    unknownOption: string;
    replica: string;
    stoppedReplica: string;
    /** What to do about further errors of the program. */
    ofErrors?: readonly (readonly [error: RegExp, hint: string])[];
  };
  /** Present if the hosts of the URL only know where the servers are. */
  discover?: {
    /** Each prints `lab-endpoint <host> <port>` for every server that it knows. */
    commands: readonly string[];
    databaseAt: (servers: readonly Endpoint[]) => Database;
  };
  /** How long a former primary may stay writable in a healthy cluster, if that is more than a moment. */
  demotesWithinMs?: number;
  /** Returns the shell commands that the writer tries. Each runs the SQL on its input, and ends at an error. */
  logins: (program: string) => string[];
  /** Returns such a command for each host of the URL, which reaches it whatever its role is. */
  hosts: (program: string) => Host[];
  /** @param works returns true if some SQL succeeds on every host that is up */
  stateQueries: (version: string, works: (sql: string) => Promise<boolean>) => Promise<StateQueries>;
  /** Returns the schema for lab's table, quoted for SQL. @param run returns the output of SQL on the primary */
  schema: (run: (sql: string) => Promise<string>) => Promise<string | undefined>;
  sql: (schema: string, name: string) => Statements;
}

export interface Host {
  /** As in the URL. */
  name: string;
  login: string;
}

/** The SQL that makes a server print its state, in the form that database-server.pl reads. */
export interface StateQueries {
  state: string;
  /** With what is only needed before the drill: the servers that replicate from it. */
  survey: string;
  /** For use between `prepare` and `commit`. */
  inCommit: string;
  /** With `busy`, which says that a statement on the table is still running. */
  atLogin: (name: string) => string;
  /** The GRANT that the user needs to see the state of the replication. */
  grant: string;
  hasRight: boolean;
}

/** The SQL for lab's table. It runs after that for the state, on the same connection. */
export interface Statements {
  /** Its name, with the schema. */
  table: string;
  /** Fails if the table could not be removed again. Prints `lab-published` if it must not be created. */
  check: string;
  create: string;
  /** Fails if a right on the table is missing. It leaves no row. */
  trial: string;
  /** These two commit the row `{number}` with the text `{record}`. The first alone leaves nothing behind. */
  prepare: string;
  commit: string;
  /** A pattern in Perl for what the program prints once the server has acknowledged that. */
  acknowledgement: string;
  /** Prints the text of each row. */
  read: string;
  /** Prints `lab-rows <count>`. */
  count: string;
  /** Prints `lab-newest` and the highest number of a row before `{number}`, or -1. */
  newest: string;
  drop: string;
  /** Matches the error of a server that does not have the table, in Perl too. */
  noTable: RegExp;
}

export interface Dialect {
  /** The kind of its writer in the record. */
  workload: string;
  /** These print `lab-version <version>` and `lab-done`. */
  greeting: string;
  farewell: string;
}

export const sqlDialect: Dialect = {
  workload: 'sql-commit',
  greeting: "SELECT CONCAT('lab-version ', VERSION()) AS lab;",
  farewell: "SELECT 'lab-done' AS lab;",
};

/** Lets the program show that some SQL has succeeded. */
export const withFarewell = (sql: string, { farewell }: Dialect): string => `${sql}\n${farewell}`;
