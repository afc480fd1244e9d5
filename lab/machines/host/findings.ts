import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { Candidate } from './candidates.ts';
import { capacityOf, kvmDevice, type Capacity, type KvmDevice } from './capacity.ts';
import { isNeeded, versionOf, whereIs, type HostKind } from './programs.ts';
import { requirements, type Requirement } from './requirements.ts';

export interface FoundRequirement {
  requirement: Requirement;
  where: string | undefined;
  version: string | undefined;
}

export interface Accelerator {
  name: 'kvm' | 'tcg';
  threads: 'multi' | 'single';
  why: string;
}

/** What was found on this host. */
export interface Findings {
  host: HostKind;
  nodeVersion: string;
  requirements: FoundRequirement[];
  capacity: Capacity;
  folders: { cache: string; labs: string };
  neededMemoryMib: number;
  imageIsBuilt: boolean;
  /** Whether this user may create the namespaces in which the system image is built, and if not, why. */
  namespaces: 'allowed' | 'not tested' | { why: string; remedy: string };
  kvm: KvmDevice;
  /** The accelerator with which a test kernel booted, or why no test was possible. */
  accelerator: Accelerator | { name: null; why: string };
  /** Why virtual time is not possible; undefined if it is. */
  virtualTimeRefusal: string | undefined;
  /** Providers that use Vagrant, the preferred one first. */
  candidates: Candidate[];
}

export interface FindingsRequest extends Pick<Findings, 'host' | 'folders' | 'neededMemoryMib'> {
  /** Tries the namespaces of the image build; only called if the programs for that are installed. */
  namespaceRefusal: () => Promise<{ why: string; remedy: string } | undefined>;
  /** Boots a kernel to test the accelerator; only called if QEMU is installed. */
  prove: () => Promise<Findings['accelerator']>;
  /** Tries the plugin for virtual time; only called if QEMU is installed. */
  virtualTimeRefusal: () => Promise<string | undefined>;
  /** Checks the providers that use Vagrant. */
  candidates: () => Promise<Candidate[]>;
}

/** Checks this host. Each program gets 5 s to print its version. */
export async function gatherFindings(request: FindingsRequest): Promise<Findings> {
  const { host, folders } = request;
  const [found, candidates, kvm] = await Promise.all([
    Promise.all(requirements.filter((each) => isNeeded(each, host)).map((each) => probe(each, host))),
    request.candidates(),
    kvmDevice(),
  ]);
  const isInstalled = (name: string): boolean =>
    found.every((each) => each.requirement.name !== name || each.where !== undefined);
  const hasQemu = isInstalled('qemu-system-x86_64');
  const canTryNamespaces = isInstalled('unshare') && isInstalled('newuidmap');
  return {
    host,
    nodeVersion: process.versions.node,
    requirements: found,
    capacity: capacityOf(folders),
    folders,
    neededMemoryMib: request.neededMemoryMib,
    imageIsBuilt: imageIsBuilt(folders.cache),
    namespaces: canTryNamespaces ? ((await request.namespaceRefusal()) ?? 'allowed') : 'not tested',
    kvm,
    accelerator: hasQemu ? await request.prove() : { name: null, why: 'QEMU is missing' },
    virtualTimeRefusal: hasQemu ? await request.virtualTimeRefusal() : 'QEMU is missing',
    candidates,
  };
}

async function probe(requirement: Requirement, host: HostKind): Promise<FoundRequirement> {
  const where = whereIs(requirement, host);
  const version =
    where === undefined || requirement.version === undefined
      ? undefined
      : await versionOf(where, requirement.version.argument);
  return { requirement, where, version };
}

/** Whether there is a complete system image. */
export function imageIsBuilt(cache: string): boolean {
  return finishedKernel(cache) !== undefined;
}

/** Returns the kernel of a complete system image. An image is complete if it has an image.json. */
export function finishedKernel(cache: string): string | undefined {
  const images = join(cache, 'images');
  if (!existsSync(images)) return undefined;
  return readdirSync(images)
    .filter((name) => existsSync(join(images, name, 'image.json')))
    .map((name) => join(images, name, 'vmlinuz'))
    .find((kernel) => existsSync(kernel));
}
