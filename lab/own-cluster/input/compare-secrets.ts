import { secretStandIn } from '../../util/text/secrets.ts';
import { joinDrbdFiles } from '../formats/drbd/includes.ts';
import { parametersOf, parameterUse } from '../formats/keepalived/syntax.ts';
import { entriesOf } from '../model/keepalived.ts';
import { joinKeepalived } from '../formats/keepalived/includes.ts';
import { readKeepalived } from '../formats/keepalived/read.ts';
import { UnreadableError, sourcesOf, valueOf, type Option, type Source } from '../source.ts';
import { kindOf } from './file-kinds.ts';
import type { ServerFile } from './read-server.ts';
import type { ComparedSecret } from '../cluster.ts';
import { wordOf, blocksNamed, blocksWithin } from '../formats/blocks.ts';
import { parseDrbd } from '../formats/drbd/syntax.ts';

type OriginalFile = Pick<ServerFile, 'path' | 'original'>;

export function compareSecrets(servers: Map<string, OriginalFile[]>): ComparedSecret[] {
  const secrets = [...servers].flatMap(([server, files]) =>
    secretsIn(files).flatMap((each) => (isMasked(each.value) ? [] : { ...each, server })),
  );
  return [...Map.groupBy(secrets, (each) => each.name)].map(([name, all]) => {
    const byServer = Map.groupBy(all, ({ server }) => server);
    // Each DRBD connection may have its own secret, and a server may list only its own connections. So report
    // a mismatch only if no server's list contains every value.
    const hasAll = (own: Option[]) => all.every(({ value }) => own.some((each) => each.value === value));
    return {
      name,
      places: all.map(({ server, at }) => ({ server, at })),
      differs: ![...byServer.values()].some(hasAll),
      notFoundOn: [...servers.keys()].filter((server) => !byServer.has(server)),
    };
  });
}

/** Returns true if `lab collect`, a sosreport or a template has put something else in place of the secret. */
const isMasked = (value: string): boolean =>
  value.startsWith(secretStandIn.slice(0, 8)) || /^(?:\*+$|\{\{)/.test(value);

function secretsIn(files: readonly OriginalFile[]): Option[] {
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
  if (root === undefined) return [];
  const parameters = parametersOf(joinKeepalived(root, sources));
  const expanded = (source: Source): Source => ({
    ...source,
    text: source.text.replace(parameterUse, (written, name: string) => parameters.get(name) ?? written),
  });
  return readKeepalived(expanded(root), sources.map(expanded)).instances.flatMap(({ options }) => {
    const router = `virtual router ${valueOf(options, 'virtual_router_id') ?? '?'}`;
    const passwords = options
      .filter(({ value }) => value.startsWith('auth_pass '))
      .slice(-1)
      // keepalived uses only the first 8 characters.
      .map(({ value, at }) => ({
        name: `auth_pass of ${router}`,
        value: value.replace('auth_pass ', '').slice(0, 8),
        at,
      }));
    const keys = entriesOf(options, 'auth_hmac').flatMap(({ value, at }) => {
      const [, id, key = ''] = /^key (\S+) (.+)/.exec(value) ?? [];
      // lab does not read the file of a key, so equal paths say nothing about the keys.
      if (id === undefined || key.startsWith('file:')) return [];
      return { name: `auth_hmac key ${id} of ${router}`, value: bytesOfKey(key), at };
    });
    return [...passwords, ...keys];
  });
}

/** Returns one character for each byte, because a key may be written as text or in hexadecimal. */
function bytesOfKey(key: string): string {
  const [, digits] = /^hex:((?:[\da-fA-F]{2})+)$/.exec(key) ?? [];
  return (digits === undefined ? Buffer.from(key) : Buffer.from(digits, 'hex')).toString('latin1');
}

function drbdSecrets(sources: Source[]): Option[] {
  const blocks = parseDrbd(joinDrbdFiles(sourcesOf({ sources }, 'drbd')).lines);
  const common = blocksWithin(blocksNamed(blocks, 'common'), 'shared-secret');
  return blocksNamed(blocks, 'resource').flatMap((resource) => {
    const own = blocksWithin([resource], 'shared-secret');
    const name = `shared-secret of resource ${wordOf(resource, 1)}`;
    return (own.length > 0 ? own : common).map((each) => ({ name, value: wordOf(each, 1), at: each.at }));
  });
}
