import { shellQuote } from '../../lab/util/programs/shell-quote.ts';
import type { ServicePart } from './cluster-model.ts';

/**
 * Describes a part of a service, such as its address or mount. A server has the part if the output of
 * `command` matches `pattern`.
 */
export function partCheckedBy(
  name: string,
  command: string,
  pattern: { test(output: string): boolean },
  [present, absent]: readonly [string, string],
): ServicePart {
  return {
    commands: { [name]: command },
    read: (output) => {
      const here = pattern.test(output(name));
      return { here, found: here ? present : absent };
    },
  };
}

export function addressPart(address: string): ServicePart {
  const messages = [`has ${address}`, `lacks ${address}`] as const;
  return partCheckedBy(
    'addresses',
    'ip -4 -o addr show',
    { test: (output) => output.includes(` ${address}/`) },
    messages,
  );
}

/**
 * Returns a part that is present while `directory` is mounted: from `device` if given, otherwise from any
 * device.
 */
export function mountPart(directory: string, device?: string): ServicePart {
  const isMount = ([source, target]: string[]): boolean =>
    target === directory && source === (device ?? source);
  return partCheckedBy(
    'mounts',
    'cat /proc/mounts',
    { test: (output) => output.split('\n').some((line) => isMount(line.split(' '))) },
    [`${directory} mounted`, `${directory} not mounted`],
  );
}

/**
 * Returns a grep command that matches if a program listens on a TCP port. In /proc/net/tcp, the state LISTEN
 * is `0A`.
 */
export function listensCommand(port: number, grepFlags = '-s'): string {
  const pattern = `:${port.toString(16).toUpperCase().padStart(4, '0')} 0*:0000 0A `;
  return `grep ${grepFlags} ${shellQuote(pattern)} /proc/net/tcp /proc/net/tcp6`;
}

/** Returns a part that is present while a TCP port is open. The daemon may run on all servers. */
export function portPart(port: number): ServicePart {
  const messages = [`port ${port} open`, `port ${port} closed`] as const;
  return { ...partCheckedBy(`port${port}`, listensCommand(port), / 0A /, messages), allowedOnStandby: true };
}
