/** What one client measures. */
export type Target = Place & {
  /** As the user wrote it. */
  text: string;
  /** The client's name in the record. */
  client: string;
  /** What ssh connects to; undefined for this machine. */
  destination: string | undefined;
};

export type Place = Folder | Address | Database | { kind: 'own-client' };

export interface Folder {
  kind: 'folder';
  path: string;
}

export interface Endpoint {
  /** A name, or an address without brackets. */
  host: string;
  port: number;
}

export interface Address extends Endpoint {
  kind: 'address';
  protocol: 'tcp' | 'http' | 'https';
  /** With its query. */
  path: string;
}

/** A database, and how its own client program talks to it. */
export interface Database {
  kind: 'database';
  url: string;
  endpoints: Endpoint[];
  /** The names that the program may have, and what to install. */
  programs: string[];
  packages: string;
  passwordFile: string;
  /** What to change if the URL names several servers, but the program does not look for the primary. */
  findingPrimary?: string;
  /** Returns a shell command for each server to try. It runs the SQL on its input, and ends at an error. */
  logins: (program: string) => string[];
  sql: (table: string) => Statements;
}

/** The SQL for lab's table. None of it changes a server that is read-only. */
export interface Statements {
  /** Prints `lab-read-only`, `lab-busy` if a statement on the table is still running, or else `lab-ready`. */
  state: string;
  /** Fails if the table could not be removed again. Prints `lab-published` if it must not be created. */
  check: string;
  create: string;
  /** Fails if a right on the table is missing. It leaves no row. */
  trial: string;
  /** Commits the row `{number}` with the text `{record}`. */
  commit: string;
  /** A pattern in Perl for what the program prints once the server has acknowledged that. */
  acknowledgement: string;
  /** Prints the state, and then the text of each row. */
  read: string;
  drop: string;
  /** Matches the error of a server that does not have the table. */
  noTable: RegExp;
}

export const isDataTarget = ({ kind }: Place): boolean => kind === 'folder' || kind === 'database';
