import { z } from 'zod';
import { guestProgram, perlCommand } from '../../util/programs/guest-program.ts';
import { withoutSecrets, withoutTokens } from '../../util/text/secrets.ts';
import { routineFiles } from './questions.ts';
import { outputOf, type Failed, type InspectedMachine } from './replies.ts';

/** The configuration files of a machine by their paths. A file that was not read has no lines. */
export const Files = z.record(
  z.string(),
  z.strictObject({ owner: z.string(), mode: z.string(), lines: z.array(z.string()).optional() }),
);
export type Files = z.infer<typeof Files>;
type File = Files[string];

const folders = ['/etc', '/usr/local'];

/** @param sinceSeconds only the files that have changed since then, on the machine's clock, are read */
export async function readFiles(
  machine: InspectedMachine,
  sinceSeconds: number,
  signal: AbortSignal,
): Promise<Files | Failed> {
  const program = guestProgram(new URL('read-files.pl', import.meta.url));
  const command = `timeout 15 nice ${perlCommand(program, sinceSeconds, '/proc/mounts', ...folders)}`;
  const output = await outputOf(machine, command, { timeoutMs: 25_000, signal });
  return typeof output === 'string' ? filesIn(output) : output;
}

export const isFailed = (files: Files | Failed): files is Failed => typeof files.why === 'string';

/** Parses the output of read-files.pl. */
export function filesIn(output: string): Files {
  const files: Files = {};
  let lines: string[] = [];
  for (const line of output.split('\n')) {
    const [path = '', owner = '', mode = '', state] = line.split('\t');
    if (line.startsWith(' ')) lines.push(line.trim());
    else if (state !== undefined) {
      lines = [];
      files[path] = { owner, mode, ...(state === 'read' && { lines }) };
    }
  }
  return files;
}

const isOnSystemDisk = (path: string): boolean => folders.some((each) => `${path}/`.startsWith(`${each}/`));

/**
 * Returns one line for each file of a server that differs from the healthy cluster.
 * @param healthy by server. A file on another disk may have come from any of them.
 */
export function editsOf(server: string, now: Files, healthy: Readonly<Record<string, Files>>): string[] {
  const own = healthy[server] ?? {};
  const former = (path: string): File | undefined =>
    own[path] ??
    (isOnSystemDisk(path) ? undefined : Object.values(healthy).find((each) => each[path])?.[path]);
  const paths = new Set([...Object.keys(own).filter(isOnSystemDisk), ...Object.keys(now)]);
  return [...paths]
    .filter((path) => path !== '/etc/hosts' && !routineFiles.test(path))
    .flatMap((path) => {
      const changes = changesOf(former(path), now[path]);
      return changes.length === 0 ? [] : `${path}: ${changes.join('; ')}`;
    });
}

function changesOf(before: File | undefined, now: File | undefined): string[] {
  if (now === undefined) return ['deleted'];
  if (before === undefined) return now.lines?.length ? [`new, with ${quoted(now.lines, now)}`] : ['new'];
  const added = now.lines === undefined ? [] : surplusOf(now.lines, before.lines ?? []);
  // A file that has become private or too large is not read, but has not lost its lines.
  const removed = now.lines?.length ? surplusOf(before.lines ?? [], now.lines) : [];
  return [
    ...(added.length === 0 ? [] : [`added ${quoted(added, now)}`]),
    ...(removed.length === 0 ? [] : [`removed ${quoted(removed, before)}`]),
    ...(now.owner === before.owner ? [] : [`owner ${now.owner} instead of ${before.owner}`]),
    ...(now.mode === before.mode ? [] : [`mode ${now.mode} instead of ${before.mode}`]),
  ];
}

/** Returns the lines that occur more often in one list than in the other. */
function surplusOf(lines: readonly string[], others: readonly string[]): string[] {
  const unmatched = [...others];
  return lines.filter((line) => {
    const n = unmatched.indexOf(line);
    if (n !== -1) unmatched.splice(n, 1);
    return n === -1;
  });
}

const maxQuotedLines = 4;

/** The whole file is masked, because a secret such as a key can only be recognised by the lines around it. */
function quoted(lines: readonly string[], { lines: all = [] }: File): string {
  const masked = withoutTokens(withoutSecrets(all.join('\n'))).split('\n');
  const shown = lines.slice(0, maxQuotedLines).map((line) => `“${masked[all.indexOf(line)] ?? ''}”`);
  const rest = lines.length - shown.length;
  return shown.join(', ') + (rest === 0 ? '' : ` and ${rest} more`);
}
