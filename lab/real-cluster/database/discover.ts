import { TimeoutError, ignoring } from '../../util/errors.ts';
import type { OnClient } from '../clients/usage.ts';
import { endpointOf } from '../kinds/url.ts';
import { isRefusal, noAnswerWithin, stateLimitMs } from './ask-hosts.ts';
import { complaintAbout } from './complaints.ts';
import type { Database } from './database.ts';
import { cannotWrite } from './first-look.ts';

/**
 * Returns the database with the servers that the hosts of its URL name, if they are only go-betweens.
 * @throws HostError if none answers, or one refuses; UsageError if lab may not use a server
 */
export async function withServersFound(
  database: Database,
  site: OnClient,
  signal: AbortSignal,
): Promise<Database> {
  const { discover } = database;
  if (discover === undefined) return database;
  const options = { timeoutMs: stateLimitMs, signal, allowFailure: true };
  const results = await Promise.all(
    discover.commands.map((command) => site.machine.exec(command, options).catch(ignoring(TimeoutError))),
  );
  const failures = results
    .filter((result) => result?.status !== 0)
    .map((result) => ({ server: undefined, output: result?.stderr ?? noAnswerWithin(stateLimitMs) }));
  const complaints = failures.length === results.length ? failures : failures.filter(isRefusal);
  if (complaints.length > 0) throw cannotWrite(complaintAbout(complaints, database), database, site);

  const lines = new Set(results.flatMap((result) => result?.stdout.match(/^lab-endpoint .*/gm) ?? []));
  const servers = [...lines].map((line) => {
    const [, host = '', port] = line.split(' ');
    const endpoint = endpointOf(`${host.includes(':') ? `[${host}]` : host}:${port}`, 0);
    if (endpoint === undefined)
      throw cannotWrite('it names a server with an invalid address', database, site);
    return endpoint;
  });
  await site.ensureAllowed(servers.map(({ host }) => host));
  return discover.databaseAt(servers);
}
