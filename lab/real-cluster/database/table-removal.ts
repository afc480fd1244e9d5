import { containerOf } from '../../results/clients/workloads.ts';
import { clientProgram } from '../../run/writers/client-program.ts';
import { perlCommand } from '../../util/programs/guest-program.ts';
import type { Creation } from '../clients/usage.ts';
import { knownArgument, type Question } from './ask-hosts.ts';
import { withFarewell, type Database, type Host, type Statements } from './database.ts';

export interface Removal extends Pick<Question, 'known' | 'stateSql'> {
  database: Database;
  hosts: readonly Host[];
  sql: Statements;
  /** Where the writer keeps the current primary. */
  primaryFile: string;
  /** The process of a server that has every row that was ever committed, if one is known. */
  completeProcess?: string | undefined;
  /** The servers that have had the table, and that no host of the URL leads to any more. */
  formerServers?: readonly string[];
}

/** Returns lab's table as something to remove. drop-table.pl decides where it is dropped. */
export function tableCreation(removal: Removal): Creation {
  const {
    database,
    hosts,
    sql,
    known,
    stateSql,
    primaryFile,
    completeProcess = '',
    formerServers = [],
  } = removal;
  const rowsSql = `${sql.count} ${sql.newest.replace('{number}', String(Number.MAX_SAFE_INTEGER))}`;
  const words = [
    stateSql,
    primaryFile,
    rowsSql,
    sql.noTable.source,
    withFarewell(sql.drop, database),
    completeProcess,
  ];
  const table = `${containerOf(database.workload)} ${sql.table}`;
  const logins = hosts.map(({ login }) => login);
  return {
    title: `the ${table} in ${database.url}`,
    removal: perlCommand(clientProgram('drop-table'), knownArgument(known), ...words, ...logins),
    leftovers: (output) => {
      const states =
        output
          .findLast((line) => line.startsWith('lab-tables '))
          ?.split(' ')
          .slice(1) ?? [];
      const places = [
        ...hosts.map(({ name }, n) => ({ name, word: states[n] ?? 'silent' })),
        ...formerServers.map((name) => ({ name, word: 'former' })),
      ];
      return leftoverSentences(table, places);
    },
  };
}

const onPrimary = 'Drop it there if that server becomes a primary again; never on a replica.';
const onReplica = 'lab drops nothing on a replica; it goes when the drop on the primary arrives there.';

/** Says where the table may be left, and what to do about it. */
function leftoverSentences(table: string, places: readonly { name: string; word: string }[]): string[] {
  const left = places.filter(({ word }) => word !== 'gone');
  return [...Map.groupBy(left, ({ word }) => word)].map(([word, group]) => {
    const names = [...new Set(group.map(({ name }) => name))].join(' and ');
    if (word === 'silent') return `The ${table} may still be on ${names}, which did not answer. ${onPrimary}`;
    if (word === 'former') return `The ${table} may still be on the former primary ${names}. ${onPrimary}`;
    if (word === 'unproven')
      return `The ${table} is still on ${names}, because lab cannot prove that this is the only primary. Drop it only on the primary, if that still has it. A drop on a former primary may keep that from rejoining.`;
    if (word === 'primary') return `lab could not drop the ${table} on ${names}; please do that.`;
    if (word === 'paired')
      return `The ${table} is still on ${names}. Drop it on one server of the pair when each has caught up with the other; a row that arrives later would stop the replication.`;
    return `The ${table} is still on ${names}, which is not a primary. ${onReplica}`;
  });
}
