import { containerOf } from '../../results/clients/workloads.ts';
import { clientProgram } from '../../run/writers/client-program.ts';
import { HostError } from '../../util/errors.ts';
import { shownUrl } from '../../util/text/shown-url.ts';
import { preparationMs, programOn } from '../clients/client-machine.ts';
import type { OnClient, Usage } from '../clients/usage.ts';
import { addressOn } from '../clients/watch-names.ts';
import type { Place } from '../kinds/target.ts';
import { askHosts, stateLimitMs } from './ask-hosts.ts';
import { complaintAbout, ownHintFor } from './complaints.ts';
import { withServersFound } from './discover.ts';
import { cannotWrite, takeFirstLook } from './first-look.ts';
import { ownTable } from './own-table.ts';
import { tableCreation } from './table-removal.ts';
import { writerArguments } from './writer-arguments.ts';
import { withFarewell, type Database } from './database.ts';
import { reachOf } from './reach.ts';

export function databasePlace(parsed: Database): Place {
  const database = { ...parsed, url: shownUrl(parsed.url) };
  return {
    writesData: true,
    reach: reachOf(database),
    prepare: async (client, signal) =>
      await prepareDatabase(await withServersFound(database, client, signal), client, signal),
  };
}

/** Creates a new table on the primary, and shows that the client may use it. @throws HostError if it cannot */
async function prepareDatabase(database: Database, site: OnClient, signal: AbortSignal): Promise<Usage> {
  const { url, endpoints, programs, packages } = database;
  const noun = containerOf(database.workload);
  const program = await programOn(site, programs, packages, signal);
  const hosts = database.hosts(program);
  const logins = database.logins(program);
  const { queries, before } = await takeFirstLook(database, hosts, site, signal);
  const known = before.flatMap(({ server }) => server ?? []);
  const stateSql = queries.state;

  const answers = await askHosts(
    site.machine,
    { known, stateSql, logins },
    { timeoutMs: stateLimitMs, signal },
  );
  const first = answers.findIndex(({ server }) => server?.role === 'primary');
  if (first < 0) throw cannotWrite(complaintAbout(answers, database), database, site);
  const cannotUse = (complaint: string): HostError =>
    new HostError(
      `${site.where} cannot use a ${noun} of its own in ${url}: ${complaint}`,
      ownHintFor(complaint, database) ??
        `the database must accept commits, and the user must be allowed to create, write, read and drop a ${noun}`,
    );
  const ensure = async (sql: string): Promise<string> => {
    const question = {
      known,
      stateSql,
      sql: withFarewell(sql, database),
      logins: logins.slice(first, first + 1),
    };
    const results = await askHosts(site.machine, question, { timeoutMs: preparationMs, signal });
    if (results[0]?.isDone === true) return results[0].output;
    throw cannotUse(complaintAbout(results, database));
  };

  const name = site.folderName.replaceAll('-', '_');
  const schema = await database.schema(ensure);
  if (schema === undefined) throw cannotUse('search_path has no schema that the user may use');
  const sql = database.sql(schema, name);
  if (/^lab-published$/m.test(await ensure(sql.check)))
    throw new HostError(
      `a publication in ${url} would include lab's table, and that would stop subscribers that lack it`,
      'name another database on the same servers',
    );
  const completeProcess = answers[first]?.server?.process;
  const primaryFile = `${site.keeper.folder}/primary`;
  site.removeAtEnd(tableCreation({ database, hosts, sql, known, stateSql, primaryFile, completeProcess }));
  site.announce(`lab creates the ${noun} ${sql.table} in ${url}, and drops it at the end.`);
  await ensure(sql.create);
  await ensure(sql.trial);
  const [only] = endpoints.length === 1 ? endpoints : [];
  return {
    workload: database.workload,
    endpoints,
    address: only && (await addressOn(site.machine, only.host, signal)),
    table: ownTable({ database, hosts, sql, site, queries, before, primaryFile }),
    program: {
      program: clientProgram('commit-writer', { skipsMissed: true }),
      path: name,
      extraArguments: writerArguments({ name, queries, sql, logins, known, primaryFile }),
    },
  };
}
