import type { ServerRole } from '../../results/measurement.ts';
import { printable } from '../../util/text/printable.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';
import type { Answer } from './ask-hosts.ts';
import type { Database } from './database.ts';

const roleInWords: Readonly<Record<Exclude<ServerRole, 'primary'>, string>> = {
  'read-only': 'the server is read-only',
  replica: 'the server accepts writes, but replicates from another one',
  'stopped-replica': 'the server accepts writes, but is a replica whose replication is stopped',
  outsider: 'the server is not a working member of its cluster',
};

/** Says why some logins have led to no primary, or why the SQL has failed there. */
export function complaintAbout(
  answers: readonly Pick<Answer, 'server' | 'output'>[],
  database: Database,
): string {
  const complaints = answers.map(({ server, output }) =>
    server === undefined || server.role === 'primary' ? gistOf(output, database) : roleInWords[server.role],
  );
  return [...new Set(complaints)].join('; ');
}

const noReason = 'lab cannot read the answer of its client program';

/** A program may quote a line of an option file, such as a mistyped password. */
function gistOf(output: string, { optionsInUrl }: Database): string {
  const lines = output.split('\n').filter((line) => !/^(?:\s|-+$|LOCATION:|LINE \d|$)/.test(line));
  const errors = lines.filter((line) => line.startsWith('ERROR'));
  const text = (errors.length > 0 ? errors : lines)
    .map((line) =>
      line.replace(/(unknown (?:variable|option) )'?-*([\w-]*).*/, (_, start: string, name: string) =>
        optionsInUrl.includes(name) ? `${start}${name} in the URL` : `${start}in an option file`,
      ),
    )
    .join('; ');
  return printable(withoutSecrets(text)).slice(0, 600) || noReason;
}

export const ownHintFor = (complaint: string, { hints }: Database): string | undefined =>
  hints.ofErrors?.find(([error]) => error.test(complaint))?.[1];

export function hintFor(complaint: string, database: Database): string {
  const { passwordFile, findingPrimary, hints } = database;
  const ownHint = ownHintFor(complaint, database);
  if (ownHint !== undefined) return ownHint;
  if (/unknown \w+ [\w-]+ in the URL/.test(complaint)) return hints.unknownOption;
  if (complaint.includes('in an option file') || complaint === noReason)
    return `check the option files on the client, such as ${passwordFile}`;
  if (/password|Access denied/i.test(complaint))
    return `check the user, and its password in ${passwordFile} on the client; that file needs mode 600`;
  if (complaint.includes(roleInWords.replica)) return hints.replica;
  if (complaint.includes(roleInWords['stopped-replica'])) return hints.stoppedReplica;
  if (!complaint.includes('is read-only')) return 'the database must work before the measurement begins';
  return findingPrimary ?? 'name the address at which your applications write';
}
