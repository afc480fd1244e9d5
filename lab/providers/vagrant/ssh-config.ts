import { InfrastructureError } from '../../util/errors.ts';
import type { VagrantMessage } from './command.ts';

/** The SSH login of Vagrant's own user on a machine. */
export interface VagrantAccess {
  host: string;
  port: number;
  user: string;
  identityFile: string;
  /** The files of further keys that Vagrant would try. */
  otherKeys: string[];
}

/** Returns the text in the messages of `vagrant ssh-config`. */
export function sshConfigIn(messages: readonly VagrantMessage[]): string {
  return messages
    .filter(({ type }) => type === 'ssh-config')
    .map(({ data }) => data.join(','))
    .join('\n');
}

/**
 * Parses the output of `vagrant ssh-config` (ssh_config(5)), by machine. lab uses this login once, to install
 * its own key for root, because `vagrant ssh` is too slow for running commands.
 * @throws InfrastructureError if the entry of a machine is incomplete
 */
export function parseSshConfig(text: string): Map<string, VagrantAccess> {
  const machines = new Map<string, Map<string, string[]>>();
  let current: Map<string, string[]> | undefined;
  for (const line of text.split(/\r?\n/)) {
    const found = /^\s*(\w+)\s+(\S.*?)\s*$/.exec(line);
    if (found === null) continue;
    const [, key = '', quoted = ''] = found;
    const value = quoted.replace(/^"(.*)"$/, '$1');
    if (key === 'Host') {
      current = new Map();
      machines.set(value, current);
    } else current?.getOrInsert(key, []).push(value);
  }
  return new Map([...machines].map(([name, options]) => [name, accessOf(name, options)]));
}

function accessOf(name: string, options: ReadonlyMap<string, string[]>): VagrantAccess {
  const host = options.get('HostName')?.[0];
  const user = options.get('User')?.[0];
  const [identityFile, ...otherKeys] = options.get('IdentityFile') ?? [];
  const port = Number(options.get('Port')?.[0] ?? '22');
  const isPort = Number.isInteger(port) && port >= 1 && port <= 65535;
  if (host === undefined || user === undefined || identityFile === undefined || !isPort)
    throw new InfrastructureError(
      `vagrant ssh-config has no complete entry for ${name}: ${JSON.stringify([...options])}`,
    );
  return { host, port, user, identityFile, otherKeys };
}

/**
 * On Windows, turns a path of MSYS or Cygwin, such as /c/Users or /cygdrive/c/Users, into C:/Users. Vagrant
 * prints those in their shells.
 */
export function nativePath(path: string, platform: NodeJS.Platform = process.platform): string {
  if (platform !== 'win32') return path;
  return path.replace(/^(?:\/cygdrive)?\/([a-z])\//i, (_, drive: string) => `${drive.toUpperCase()}:/`);
}
