import { availableMemoryMib, neededMemoryMib } from '../../machines/host/capacity.ts';
import type { PackageSource } from '../../machines/platforms/package-source.ts';
import type { LabRequest } from '../../provider.ts';
import { HostError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import { hardwareOf, type Accelerator } from './arguments.ts';
import { ensureBase, type Base } from './base.ts';
import { chooseAccelerator } from './choose-accelerator.ts';
import { ensureImage, type Image } from './image.ts';
import type { WantedMachines } from './kept-machines.ts';

/** What the nodes of a new lab are cloned from. */
export interface Prepared {
  image: Image;
  /** The image of each node that runs another system. */
  otherImages: ReadonlyMap<string, Image>;
  accelerator: Accelerator;
  /** The base machine of each node. */
  bases: ReadonlyMap<string, Base>;
}

/** Does the part of a start that depends most on the host, without changing the lab's own folder. */
export async function prepareClones(
  { packages, time, virtualTime }: WantedMachines & { packages?: PackageSource },
  request: LabRequest,
  progress: Progress,
  signal: AbortSignal,
): Promise<Prepared> {
  const image = await ensureImage(request.platform, progress, signal, packages);
  const otherImages = new Map<string, Image>();
  for (const [node, platform] of Object.entries(request.otherPlatforms ?? {}))
    otherImages.set(node, await ensureImage(platform, progress, signal, packages));
  const accelerator = await progress.step('choose the accelerator', (inner) =>
    chooseAccelerator({ time, virtualTime }, image.kernel, inner, signal),
  );
  ensureMemory(request);
  const bases = new Map<string, Base>();
  for (const node of request.topology.nodes) {
    const hardware = hardwareOf(node, request.topology);
    const ownImage = otherImages.get(node.name) ?? image;
    bases.set(node.name, await ensureBase(ownImage, hardware, accelerator, progress, signal));
  }
  return { image, otherImages, accelerator, bases };
}

export function ensureMemory(request: LabRequest): void {
  const needed = neededMemoryMib(request.topology.nodes.map((node) => node.memoryMib));
  const free = availableMemoryMib();
  if (free < needed)
    throw new HostError(
      `not enough memory: the nodes need ${needed} MiB, and ${free} MiB are free`,
      'stop other clusters (lab down --all) or other programs',
    );
}
