import { HostError, TimeoutError, ignoring } from '../../util/errors.ts';
import type { OnClient } from '../clients/usage.ts';
import { askHosts, hostStatesOf, noAnswerWithin, stateLimitMs } from './ask-hosts.ts';
import { complaintAbout, hintFor } from './complaints.ts';
import type { Database, Host, StateQueries } from './database.ts';
import { isWritableReplica, separatePrimariesOf, type HostState } from './server-state.ts';

/** What lab knows of a healthy database. */
export interface FirstLook {
  queries: StateQueries;
  before: HostState[];
}

/**
 * Finds out what each host is, without changing anything.
 * @throws HostError if there is no single primary, or lab could not recognise the next one
 */
export async function takeFirstLook(
  database: Database,
  hosts: readonly Host[],
  site: OnClient,
  signal: AbortSignal,
): Promise<FirstLook> {
  const { url } = database;
  const queries = await queriesFor(database, hosts, site, signal);
  if (!queries.hasRight)
    throw new HostError(
      `the user of ${url} may not see which server replicates, so lab could write to a replica`,
      `grant that on every server: ${queries.grant}`,
    );
  const question = { known: [], stateSql: queries.survey, logins: hosts.map(({ login }) => login) };
  const answers = await askHosts(site.machine, question, { timeoutMs: stateLimitMs, signal });
  const before = hostStatesOf(hosts, answers);
  const primary = before.find(({ server }) => server?.role === 'primary')?.server;
  if (primary === undefined) throw cannotWrite(complaintAbout(answers, database), database, site);
  const refusing = before.findIndex(({ refuses }) => refuses === true);
  if (refusing >= 0) {
    const complaint = complaintAbout(answers.slice(refusing, refusing + 1), database);
    throw new HostError(
      `${hosts[refusing]?.name} refuses the login, so lab cannot tell whether it is a second primary: ${complaint}`,
      'the user must be able to log in to every host of the URL that is up',
    );
  }
  const separate = separatePrimariesOf(before);
  if (separate.length > 0)
    throw new HostError(
      `${separate.join(' and ')} are writable primaries, and do not replicate from each other`,
      'name the servers of one cluster; if they are that, it has a split brain',
    );
  const follower = before.find(
    ({ server }) =>
      primary.cluster !== '' && server?.cluster === primary.cluster && isWritableReplica(server),
  );
  if (follower !== undefined)
    throw new HostError(
      `${follower.host} replicates from another server, so its whole cluster is a replica`,
      'name the cluster to which your applications write',
    );
  return { queries, before };
}

export function cannotWrite(complaint: string, database: Database, { where }: OnClient): HostError {
  return new HostError(
    `${where} cannot write to ${database.url}: ${complaint}`,
    hintFor(complaint, database),
  );
}

/** The SQL for the state depends on the software and on the user's rights, so lab tries it on each host that is up. */
async function queriesFor(
  database: Database,
  hosts: readonly Host[],
  site: OnClient,
  signal: AbortSignal,
): Promise<StateQueries> {
  const run = async ({ login }: Host, sql: string) => {
    const options = { timeoutMs: stateLimitMs, signal, input: `${sql}\n`, allowFailure: true };
    const result = await site.machine.exec(login, options).catch(ignoring(TimeoutError));
    return result ?? { status: 1, stdout: '', stderr: noAnswerWithin(stateLimitMs) };
  };
  const greetings = await Promise.all(hosts.map((host) => run(host, database.greeting)));
  const versions = greetings.map(({ stdout }) => /^(?:\| )?lab-version (.*)/m.exec(stdout)?.[1]);
  const version = versions.find((each) => each !== undefined);
  if (version === undefined) {
    const answers = greetings.map(({ stderr }) => ({ server: undefined, output: stderr }));
    throw cannotWrite(complaintAbout(answers, database), database, site);
  }
  const working = hosts.filter((_, n) => versions[n] !== undefined);
  const works = async (sql: string): Promise<boolean> => {
    const results = await Promise.all(working.map((host) => run(host, sql)));
    return results.every(({ status }) => status === 0);
  };
  return await database.stateQueries(version, works);
}
