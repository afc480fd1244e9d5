// A snapshot undoes only what is written to the project's own disks.
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { nodeNamed } from '../../machines/topology.ts';
import type { Lab } from '../../provider.ts';
import { isOnNetwork, mountOf, optionOf, parseMount, type Mount } from '../../real-cluster/clients/mounts.ts';
import type { Target } from '../../real-cluster/kinds/target.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { hasAddress, type KnownMachine } from '../machines/known-machines.ts';
import { machineOfTarget } from './roles.ts';

type Machines = Pick<Lab, 'machine'>;

/**
 * Returns the target with the user who is to use it: Vagrant's own, or root for a folder in which that one may
 * not write.
 * @throws UsageError if the target is outside the project
 */
export async function checkedTarget(
  target: Target,
  lab: Machines,
  machines: readonly KnownMachine[],
  signal: AbortSignal,
): Promise<Target> {
  const name = machineOfTarget(target);
  const ensureInside = async (hosts: readonly string[]): Promise<void> => {
    for (const host of hosts) {
      const addresses = await addressesOf(host, name === undefined ? undefined : lab.machine(name), signal);
      if (addresses.length === 0) throw refusal(target, `${name ?? 'this host'} cannot resolve ${host}`);
      const [reason] = addresses.flatMap((each) => whyOutside(each, name, machines) ?? []);
      if (reason !== undefined) throw refusal(target, reason);
    }
  };
  const { reach } = target;
  if ('isOwnClient' in reach) return target;
  if ('doubt' in reach) throw doubt(target, reach.doubt, 'write each host into the URL, and no service');
  if ('hosts' in reach) {
    if (reach.usesSocket === true && name === undefined) throw refusal(target, 'it is a socket of this host');
    await ensureInside(reach.hosts);
    await ensureNotOverridden(target, reach.overriddenBy ?? [], { lab, machines }, signal);
    return { ...target, ensureInside };
  }

  if (name === undefined) throw refusal(target, 'it is a folder of this host');
  const { ssh, syncedFolders } = nodeNamed(machines, name);
  const path = shellQuote(reach.folder);
  const command = `readlink -f ${path} || echo ${path}
    sudo -n -u ${shellQuote(ssh.user)} test -w ${path} && echo writable
    cat /proc/self/mountinfo`;
  const [realPath = '', ...lines] = (await lab.machine(name).exec(command, { signal })).stdout.split('\n');
  const synced = syncedFolders.find((folder) => `${realPath}/`.startsWith(`${folder.replace(/\/$/, '')}/`));
  if (synced !== undefined) throw refusal(target, `it is in the synced folder ${synced}`);
  const mount = mountOf(
    realPath,
    lines.flatMap((line) => parseMount(line) ?? []),
  );
  if (mount !== undefined && hostTypes.includes(mount.type))
    throw refusal(target, 'it is a folder of this host');
  if (mount !== undefined && isOnNetwork(mount)) await ensureInside(serversOfMount(mount));
  const needsRoot = target.destination === name && !lines.includes('writable');
  return needsRoot ? { ...target, destination: `root@${name}` } : target;
}

const hostTypes = ['vboxsf', '9p', 'virtiofs'];

const isLoopback = (address: string): boolean => address.startsWith('127.') || address === '::1';

/** @param client the machine that uses the address; undefined for this host */
function whyOutside(
  address: string,
  client: string | undefined,
  machines: readonly KnownMachine[],
): string | undefined {
  if (client !== undefined && isLoopback(address)) return undefined;
  const holders = machines.filter((each) => hasAddress(each, address));
  if (holders.length === 0) return `no machine of the project has the address ${address}`;
  if (client !== undefined) return undefined;
  // Examples are the bridge of Docker, and the NAT of VirtualBox.
  if (Object.values(networkInterfaces()).some((all) => all?.some((each) => each.address === address)))
    return `this host has the address ${address} too`;
  if (holders.length > 1 && holders.length === machines.length)
    return `every machine has the address ${address}, so it leads to none of them from this host`;
  return undefined;
}

async function ensureNotOverridden(
  target: Target,
  variables: readonly string[],
  { lab, machines }: { lab: Machines; machines: readonly KnownMachine[] },
  signal: AbortSignal,
): Promise<void> {
  if (variables.length === 0) return;
  const name = machineOfTarget(target);
  let isSet = (variable: string): boolean => (process.env[variable] ?? '') !== '';
  if (name !== undefined) {
    const [, user = nodeNamed(machines, name).ssh.user] = /^(.*)@/.exec(target.destination ?? '') ?? [];
    const { stdout } = await lab.machine(name).exec(`sudo -n -i -u ${shellQuote(user)} env`, { signal });
    isSet = (variable) => new RegExp(`^${variable}=.`, 'm').test(stdout);
  }
  const set = variables.find(isSet);
  if (set !== undefined)
    throw doubt(target, `${set} on ${name ?? 'this host'} can override its hosts`, `unset ${set} there`);
}

function doubt({ text }: Target, reason: string, hint: string): UsageError {
  return new UsageError(
    `lab cannot tell whether the target ${inQuotes(text)} is inside the project: ${reason}`,
    hint,
  );
}

function refusal({ text }: Target, reason: string): UsageError {
  return new UsageError(
    `the target ${inQuotes(text)} is not inside the project: ${reason}`,
    "name what the machines serve themselves, e.g. app:/mnt/shared; for any other cluster, use 'lab measure'",
  );
}

/** The source of a mount is `host:/path`, `a,b:/path` or `//host/share`. A cluster file system names a disk. */
function serversOfMount(mount: Mount): string[] {
  const address = optionOf(mount, 'addr');
  if (address !== undefined) return [address];
  const [, ofShare, ofPath] = /^(?:\/\/([^/]+)|(?:[^@/]*@)?([^/]+):)/.exec(mount.source) ?? [];
  return (ofShare ?? ofPath)?.split(',').map((host) => host.replace(/:\d+$/, '')) ?? [];
}

/** Resolves a name as the client does. */
async function addressesOf(
  host: string,
  client: ReturnType<Lab['machine']> | undefined,
  signal: AbortSignal,
): Promise<string[]> {
  if (isIP(host) !== 0) return [host];
  if (client === undefined) {
    const found = await lookup(host, { all: true }).catch(() => []);
    return found.map(({ address }) => address);
  }
  const { stdout } = await client.exec(`getent ahosts ${shellQuote(host)}`, { signal, allowFailure: true });
  return [...new Set(stdout.match(/^\S+/gm))];
}
