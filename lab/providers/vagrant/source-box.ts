import { dirname } from 'node:path';
import { missingRequirements, thisHost } from '../../machines/host/programs.ts';
import { boxRequirements } from '../../machines/host/requirements.ts';
import type { Box } from '../../machines/platforms/box.ts';
import type { PackageSource } from '../../machines/platforms/package-source.ts';
import { baseBox, defaultBox, type Platform } from '../../machines/platforms/platform.ts';
import { HostError } from '../../util/errors.ts';
import type { Progress } from '../../util/progress.ts';
import type { BoxProvider } from './box/formats.ts';
import { ensureBox } from './box/ensure-box.ts';
import { hasBox, vagrant } from './command.ts';
import { preparedBox, type Preparation } from './prepared-box.ts';

export interface BoxHost {
  /** The host's operating system. Elsewhere in this file, a platform is a guest system, such as Debian 12. */
  platform: NodeJS.Platform;
  arch: string;
  /** Programs that packing a box needs, and that are not installed. */
  missing: readonly string[];
}

/**
 * `packed`: made from lab's system image. `prepared`: `box` with lab's packages added. `why` is shown to the
 * user.
 */
export type SourceBox = { why: string } & ({ use: 'packed' } | { use: 'prepared' | 'as it is'; box: Box });

/**
 * A twin's platform is an ordinary one (`parent`) with additional packages, so no ready-made box is enough
 * for it.
 */
const isTwin = ({ parent }: Platform): boolean => parent !== undefined;

export function thisBoxHost(): BoxHost {
  const missing = missingRequirements(thisHost(process.env), boxRequirements).map(({ name }) => name);
  return { platform: process.platform, arch: process.arch, missing };
}

/**
 * Chooses the first that is available: the box in lab.yaml, the system image (if this host can build it), or
 * a box with a plain system.
 * @throws HostError if none is available
 */
export function sourceBox(
  platform: Platform,
  provider: BoxProvider,
  host: BoxHost,
  configured?: Box,
): SourceBox {
  const title = ({ name, version = '' }: Box): string => `${name} ${version}`.trim();
  if (configured !== undefined) {
    const isBuiltByLab = configured.name.startsWith('lab/');
    const hasPackageList = platform.image !== undefined;
    const needsNoPreparation =
      !isTwin(platform) && (!hasPackageList || isBuiltByLab || configured.prepare === false);
    return {
      use: needsNoPreparation ? 'as it is' : 'prepared',
      box: configured,
      why: `${title(configured)} (from lab.yaml)`,
    };
  }
  const obstacle =
    platform.image === undefined ? `lab cannot build one for ${platform.title}` : buildObstacle(host);
  if (obstacle === undefined) return { use: 'packed', why: 'packed from the system image' };
  const { parent = platform } = platform;
  const box = defaultBox(parent, provider);
  if (box === undefined)
    throw new HostError(
      `there is no public box of ${platform.title}, and no system image: ${obstacle}`,
      `name your own box under boxes.${platform.name} in lab.yaml`,
    );
  const use = platform.image === undefined ? 'as it is' : 'prepared';
  const origin = baseBox(parent) === undefined ? 'public' : "from Debian's cloud image";
  return { use, box, why: `${title(box)} (${origin}; no system image, because ${obstacle})` };
}

function buildObstacle({ platform, arch, missing }: BoxHost): string | undefined {
  if (platform !== 'linux' || arch !== 'x64') return 'building it needs Linux on x86-64';
  return missing.length === 0 ? undefined : `this host lacks ${missing.join(', ')}`;
}

export interface BoxRequest extends Omit<Preparation, 'source'> {
  /** The box configured in lab.yaml, if any. */
  configured: Box | undefined;
}

/** Returns the box to clone the nodes from, after packing or preparing it if that has not been done yet. */
export async function boxOfNodes(request: BoxRequest, progress: Progress, signal: AbortSignal): Promise<Box> {
  const { platform, provider, configured, packages } = request;
  const source = sourceBox(platform, provider, thisBoxHost(), configured);
  progress.note(`box: ${source.why}`);
  if (source.use === 'packed') return await addPackedBox(platform, provider, progress, signal, packages);
  if (source.use === 'as it is') return source.box;
  try {
    return await preparedBox({ ...request, source: source.box }, progress, signal);
  } catch (error) {
    // If the user's own box cannot be prepared, use it unchanged, as it may have all packages. That is never
    // so for a twin, or for the base box.
    if (
      configured === undefined ||
      isTwin(platform) ||
      configured.name === baseBox(platform)?.name ||
      !(error instanceof HostError)
    )
      throw error;
    progress.note(
      `could not prepare ${configured.name}, so it is used as it is ("prepare: false" in lab.yaml skips the preparation): ${error.message}`,
    );
    return configured;
  }
}

/** Packs the system image of the platform as a box, and adds it to Vagrant's boxes. */
export async function addPackedBox(
  platform: Platform,
  provider: BoxProvider,
  progress: Progress,
  signal: AbortSignal,
  packages?: PackageSource,
): Promise<Box> {
  const { file, name } = await ensureBox(platform, provider, progress, signal, packages);
  const options = { cwd: dirname(file), progress, signal };
  const messages = await vagrant(['box', 'list'], { ...options, timeoutMs: 60_000 });
  if (!hasBox(messages, name, provider))
    await progress.step(`add the box ${name} to Vagrant`, (inner) =>
      vagrant(['box', 'add', '--name', name, '--provider', provider, file], {
        ...options,
        progress: inner,
        timeoutMs: 10 * 60_000,
      }),
    );
  return { name };
}
