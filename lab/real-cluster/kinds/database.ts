import type { ExecResult } from '../../machines/machine.ts';
import { clientProgram } from '../../run/writers/client-program.ts';
import { HostError, InfrastructureError, TimeoutError, ignoring } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { printable } from '../../util/text/printable.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';
import { preparationMs, programOn } from '../clients/client-machine.ts';
import type { OwnTable, Site, Usage } from '../clients/client.ts';
import { addressOn } from '../clients/watch-names.ts';
import type { Database, Statements } from './target.ts';

type Limits = Parameters<OwnTable['read']>[0];
type RunSql = (login: string, sql: string, limits: Limits) => Promise<ExecResult>;

/** Creates a new table, and shows that the client may use it. @throws HostError if it cannot */
export async function prepareDatabase(database: Database, site: Site, signal: AbortSignal): Promise<Usage> {
  const { url, endpoints, programs, packages } = database;
  const logins = database.logins(await programOn(site, programs, packages, signal));
  const name = site.folderName.replaceAll('-', '_');
  const sql = database.sql(name);
  const run = sqlRunner(site);
  const limits = { timeoutMs: preparationMs, signal };
  const { login, complaint } = await firstWritable(logins, (each) => run(each, sql.state, limits));
  if (login === undefined)
    throw new HostError(`${site.where} cannot write to ${url}: ${complaint}`, hintFor(complaint, database));
  const ensure = async (statements: string): Promise<string> => {
    const { status, stdout, stderr } = await run(login, statements, limits);
    if (status === 0) return stdout;
    throw new HostError(
      `${site.where} cannot use a table of its own in ${url}: ${complaintIn(stderr)}`,
      'the database must accept commits, and the user must be allowed to create, write, read and drop a table',
    );
  };
  if (/^lab-published$/m.test(await ensure(sql.check)))
    throw new HostError(
      `a publication in ${url} would include lab's table, and that would stop subscribers that lack it`,
      'name another database on the same servers',
    );
  site.removeAtEnd({ title: `the table ${name} in ${url}`, removal: removalOf(logins, sql) });
  await ensure(sql.create);
  await ensure(sql.trial);
  const [only] = endpoints.length === 1 ? endpoints : [];
  return {
    workload: 'sql-commit',
    endpoints,
    address: only && (await addressOn(site.machine, only.host, signal)),
    table: { name, read: (options) => readRows(logins, sql, (each) => run(each, sql.read, options)) },
    program: {
      program: clientProgram('commit-writer', { skipsMissed: true }),
      path: name,
      extraArguments: [sql.state, sql.create, sql.commit, sql.acknowledgement, ...logins],
    },
  };
}

function sqlRunner({ machine }: Site): RunSql {
  return async (login, sql, limits) => {
    const options = { ...limits, input: `${sql}\n`, allowFailure: true };
    const result = await machine.exec(login, options).catch(ignoring(TimeoutError));
    return result ?? { status: 1, stdout: '', stderr: `no answer within ${limits.timeoutMs / 1000} s` };
  };
}

const readOnly = 'the server is read-only';
const isWritable = (stdout: string): boolean => /^lab-(?:ready|busy)$/m.test(stdout);

/** Asks one server after the other, until one accepts writes. `complaint` has the reasons of the others. */
async function firstWritable(
  logins: readonly string[],
  ask: (login: string) => Promise<ExecResult>,
): Promise<{ login?: string; result?: ExecResult; complaint: string }> {
  const complaints = new Set<string>();
  for (const login of logins) {
    const result = await ask(login);
    if (isWritable(result.stdout)) return { login, result, complaint: complaintIn(result.stderr) };
    complaints.add(/^lab-read-only$/m.test(result.stdout) ? readOnly : complaintIn(result.stderr));
  }
  return { complaint: [...complaints].join('; ') };
}

/** A standby may only be behind, so its rows prove no loss. A primary without the table has lost them all. */
async function readRows(
  logins: readonly string[],
  { noTable }: Statements,
  read: (login: string) => Promise<ExecResult>,
): Promise<string> {
  const { result, complaint } = await firstWritable(logins, read);
  if (result?.status === 0) return result.stdout;
  if (result !== undefined && noTable.test(result.stderr)) return '';
  throw new InfrastructureError(complaint);
}

/** Returns the gist of a program's errors. It may quote a line of an option file, such as a mistyped password. */
function complaintIn(stderr: string): string {
  const lines = stderr.split('\n').filter((line) => !/^(?:\s|-+$|LOCATION:|LINE \d|$)/.test(line));
  const errors = lines.filter((line) => line.startsWith('ERROR'));
  const text = (errors.length > 0 ? errors : lines)
    .map((line) => line.replace(/(unknown (?:variable|option) ).*/, '$1in an option file or in the URL'))
    .join('; ');
  return printable(withoutSecrets(text)).slice(0, 600) || 'its client program has printed no reason';
}

function hintFor(complaint: string, { passwordFile, findingPrimary }: Database): string {
  if (/password|Access denied/i.test(complaint))
    return `check the user, and its password in ${passwordFile} on the client; that file needs mode 600`;
  if (!complaint.includes(readOnly)) return 'the database must work before the measurement begins';
  return findingPrimary ?? 'name the address at which your applications write';
}

/** The database may still be recovering, so the command tries for a while. */
function removalOf(logins: readonly string[], { drop }: Statements): string {
  const tries = logins.map((login) => `echo ${shellQuote(drop)} | (${login}) >/dev/null && exit 0`);
  return `for pause in 1 2 4 0; do ${tries.join('; ')}; sleep $pause; done; exit 1`;
}
