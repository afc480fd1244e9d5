import { normalize } from 'node:path/posix';
import { HostError, InfrastructureError, UsageError, inQuotes } from '../../util/errors.ts';
import { guestProgram } from '../../util/programs/guest-program.ts';
import { lastLines, runProgram } from '../../util/programs/run-program.ts';
import { plainCommandOptions } from '../../util/programs/ssh-options.ts';
import { mentionsIn, serviceFormats } from '../formats/service-formats.ts';
import { linesOf, uncommented } from '../source.ts';
import { kindOf } from './file-kinds.ts';
import { maskFor } from './file-secrets.ts';

/** A file that was copied from a server, with its secrets replaced. */
export interface ServerFile {
  path: string;
  text: string;
  /** The text with its secrets. Never store or print it. */
  original: string;
  /** The numbers of the lines that had a secret. */
  replaced: number[];
}

export interface Access {
  /** Read the files with sudo, which must not ask for a password. */
  sudo: boolean;
  env: Readonly<Record<string, string>>;
  signal: AbortSignal;
}

/** Long enough for the user to type an ssh password. */
const timeoutMs = 120_000;

/**
 * Returns the name of a server's folder.
 * @throws UsageError unless the destination has the form host or user@host
 */
export function folderOfServer(destination: string): string {
  const [, host] = /^(?:\w[\w.@-]*@)?(\w[\w.:-]*)$/.exec(destination) ?? [];
  if (host === undefined)
    throw new UsageError(
      `${inQuotes(destination)} is not a host name`,
      'write host or user@host; put ports and other options into ~/.ssh/config',
    );
  return host;
}

/**
 * Reads the files of a cluster from one of its servers, with the user's own ssh. Nothing on the server is
 * changed.
 * @throws HostError if ssh fails or permission to read a file is denied; InfrastructureError if the answer is
 *   incomplete
 */
export async function readServer(destination: string, { sudo, env, signal }: Access): Promise<ServerFile[]> {
  const input = guestProgram(new URL('read-server.sh', import.meta.url));
  const words = [...plainCommandOptions, destination, `cd / && ${sudo ? 'sudo -n ' : ''}sh -s`];
  const result = await runProgram('ssh', words, { input, env, signal, timeoutMs, endWith: 'TERM' });
  if (!result.succeeded)
    throw new HostError(
      `ssh ${destination} ${result.how}: ${lastLines(result.stderr, 3)}`,
      `check that 'ssh ${destination} ${sudo ? 'sudo -n ' : ''}true' works`,
    );
  // Any output before the first NUL comes from the login, e.g. a banner, and is ignored.
  const parts = [...result.stdout.matchAll(/\0([a-z]+) ([^\0]*)\0([^\0]*)/g)].map(
    ([, kind, path = '', text = '']) => ({ kind, path: normalize(path), text }),
  );
  const refused = parts.filter(({ kind }) => kind === 'refused').map(({ path }) => `/${path}`);
  if (refused.length > 0)
    throw new HostError(
      `${destination}: permission denied: ${[...new Set(refused)].join(', ')}`,
      'log in as root, or add --sudo',
    );
  const hasSafePath = ({ path }: { path: string }): boolean =>
    path.split('/').every((name) => /^[^\p{Cc}\\]+$/u.test(name) && !/^\.\.?$/.test(name));
  if (parts.pop()?.kind !== 'end' || !parts.every(hasSafePath))
    throw new InfrastructureError(`the output from ${destination} is incomplete or damaged`, 'try again');
  // The Map removes duplicates, because a file may be included twice.
  const texts = new Map(parts.map(({ kind = '', path, text }) => [path, withoutUnreadLines(kind, text)]));
  const files = [...texts].map(([file, text]) => ({ file, text }));
  const mask = maskFor(files);
  return files.map(({ file: path, text: original }) => {
    const text = mask({ file: path, kind: kindOf(path, original) ?? 'verbatim', text: original });
    const lines = original.split('\n');
    const replaced = text.split('\n').flatMap((line, n) => (line === lines[n] ? [] : n + 1));
    return { path, text, original, replaced };
  });
}

/** In the file of a service, blanks all lines that the audit does not read, because any may have a secret. */
function withoutUnreadLines(kind: string, text: string): string {
  const format = serviceFormats.find(({ service }) => service === kind);
  if (format === undefined) return text;
  const lines = linesOf({ file: '', text });
  const read = new Set(format.parse(lines).map(({ at }) => at.line));
  let continues = false;
  const kept = lines.map((line) => {
    const code = /^\s*;/.test(line.text) ? '' : uncommented(line.text).trimEnd();
    const isHeading = /^\s*\[[^\]]*\]$/.test(code);
    const isKept =
      continues || isHeading || read.has(line.at.line) || mentionsIn({ ...line, text: code }).length > 0;
    continues = isKept && code.endsWith('\\');
    return isKept ? code : '';
  });
  return kept.join('\n');
}
