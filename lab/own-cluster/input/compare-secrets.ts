import { groupBy } from '../../util/group-by.ts';
import { joinDrbdFiles } from '../formats/drbd-includes.ts';
import { readKeepalived } from '../formats/keepalived.ts';
import { UnreadableError, sourcesOf, valueOf, type Option, type Source } from '../source.ts';
import { kindOf } from './file-kinds.ts';
import type { ServerFile } from './read-server.ts';

interface Comparison {
  differentSecrets: { name: string; files: string[] }[];
  uncomparedSecrets: { name: string; files: string[]; notFoundOn: string[] }[];
}

/** Returns the secrets that differ between the servers or were not found on all of them, without their values. */
export function compareSecrets(servers: Map<string, ServerFile[]>): Comparison {
  const secrets = [...servers].flatMap(([server, files]) =>
    secretsIn(files).map((each) => ({ ...each, server })),
  );
  const result: Comparison = { differentSecrets: [], uncomparedSecrets: [] };
  for (const [name, all] of groupBy(secrets, (each) => each.name)) {
    const byServer = groupBy(all, ({ server }) => server);
    const files = [...new Set(all.map(({ server, at }) => `${server}/${at.file}`))];
    // A resource may have a secret for each connection, so it is enough that one server has all the values.
    const hasAll = (own: Option[]) => all.every(({ value }) => own.some((each) => each.value === value));
    if (![...byServer.values()].some(hasAll)) result.differentSecrets.push({ name, files });
    const notFoundOn = [...servers.keys()].filter((server) => !byServer.has(server));
    if (notFoundOn.length > 0) result.uncomparedSecrets.push({ name, files, notFoundOn });
  }
  return result;
}

function secretsIn(files: readonly ServerFile[]): Option[] {
  const sources = files.map(({ path: file, original: text }) => ({
    file,
    text,
    kind: kindOf(file, text) ?? 'verbatim',
  }));
  return [vrrpSecrets, drbdSecrets].flatMap((read) => {
    try {
      return read(sources);
    } catch (error) {
      // The audit reports such a file.
      if (error instanceof UnreadableError) return [];
      throw error;
    }
  });
}

function vrrpSecrets(sources: Source[]): Option[] {
  const [root] = sourcesOf({ sources }, 'keepalived');
  return (root === undefined ? [] : readKeepalived(root, sources).instances).flatMap(({ options }) => {
    const name = `auth_pass of virtual router ${valueOf(options, 'virtual_router_id') ?? '?'}`;
    const found = options.findLast(({ value }) => value.startsWith('auth_pass '));
    // keepalived uses only the first 8 characters.
    return found ? { name, value: found.value.replace('auth_pass ', '').slice(0, 8), at: found.at } : [];
  });
}

function drbdSecrets(sources: Source[]): Option[] {
  const words = joinDrbdFiles(sourcesOf({ sources }, 'drbd')).lines.flatMap(({ text, at }) =>
    (text.match(/"(?:\\.|[^"\\])*"|[{};]|[^\s{};"]+/g) ?? []).map((word) => ({
      value: word.replace(/^"|"$/g, ''),
      at,
    })),
  );
  const common: typeof words = [];
  const resources = new Map<string, typeof words>();
  let section = common;
  for (const [n, word] of words.entries()) {
    const [before, opens] = [words[n - 1]?.value, words[n + 1]?.value === '{'];
    if (before === 'shared-secret') section.push(word);
    else if (before === 'resource' && opens) resources.set(word.value, (section = []));
    else if (word.value === 'common' && opens) section = common;
  }
  return [...resources].flatMap(([name, own]) =>
    (own.length > 0 ? own : common).map((each) => ({ ...each, name: `shared-secret of resource ${name}` })),
  );
}
