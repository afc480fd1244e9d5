import { hostArch } from '../../machines/host/architecture.ts';
import { combinedHostError, type Warning } from '../../machines/host/candidates.ts';
import { capacityOf, neededMemoryMib, shortages } from '../../machines/host/capacity.ts';
import { kernelOfCachedImage } from '../../machines/host/findings.ts';
import { cacheFolder } from '../../machines/host/folders.ts';
import { canInstall, ensureHostPackages, missingPackagesWarning } from '../../machines/host/install.ts';
import {
  findRequirements,
  isOutdated,
  missingRequirements,
  thisHost,
  type HostKind,
} from '../../machines/host/programs.ts';
import { namespaceRefusal } from '../../providers/qemu/namespaces.ts';
import { imageIsBuilt } from '../../providers/qemu/image.ts';
import { buildSettingsOf, platformOf } from '../../stack/application-settings.ts';
import { sameSettings } from '../../results/nights/night.ts';
import { ensureQemuParts } from '../../machines/host/qemu-versions.ts';
import { HostError } from '../../util/errors.ts';
import { vagrantCandidates } from './candidates.ts';
import { listLabs, rememberHome } from './known-labs.ts';
import { isFromOlderVersion, labsHome } from '../../run/cluster/lab-folder.ts';
import type { Progress } from '../../util/progress.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import type { CliContext } from '../program.ts';
import { ensureRunsOnArch } from '../../stack/arm-support.ts';
import { ensureProviderSupports } from '../../stack/provider-support.ts';
import { readClientFiles } from '../../run/writers/client-files.ts';
import { standInText } from '../../results/cluster/twin-facts.ts';

/**
 * Checks that this host has the programs, memory and disk space for the lab, and installs missing programs if
 * possible.
 * @throws HostError if the provider cannot run this lab, or with a list of everything that is still missing
 */
export async function prepareHost(context: CliContext, spec: LabSpec, progress: Progress): Promise<void> {
  ensureSupported(spec);
  await readClientFiles(spec.settings, context.cwd);
  await rememberHome(context, spec.home);
  await spec.stack.audit?.(spec.settings);
  for (const each of spec.stack.twin?.(spec.settings).standIns ?? [])
    progress.note(`stand-in: ${standInText(each)}`);
  if (spec.provider.name === 'qemu') await readyForQemu(context, spec, progress);
  else if (!(await isRunning(spec))) await readyForVagrant(context, spec);
}

/** @throws HostError if the lab cannot run on this host, whatever is installed */
function ensureSupported(spec: LabSpec): void {
  const { provider, stack, settings } = spec;
  if (provider.name !== 'virtualbox' && process.platform !== 'linux')
    throw new HostError(`provider ${provider.name} needs Linux`, 'use --provider virtualbox');
  ensureProviderSupports(provider, stack, settings);
  const cards = Math.max(...stack.topology(settings).nodes.map(({ nics }) => nics.length));
  if (provider.name === 'virtualbox' && cards > 7)
    throw new HostError(
      `${stack.name} needs ${cards} network cards in a machine, but VirtualBox has room for only 7 besides Vagrant's own`,
      'use another provider, or fewer networks',
    );
  if (provider.name !== 'qemu') ensureRunsOnArch(hostArch(), spec);
  else if (process.arch !== 'x64')
    throw new HostError(`provider qemu needs an x86-64 host, not ${process.arch}`, 'use --provider libvirt');
}

async function readyForQemu(context: CliContext, spec: LabSpec, progress: Progress): Promise<void> {
  const host = thisHost(context.env);
  const cache = cacheFolder(context.env);
  if (canInstall(host))
    await ensureHostPackages({ host, env: context.env, folder: cache, progress, signal: context.signal });
  const missing = missingRequirements(host);
  const existingLab = (await listLabs(spec.home)).find((lab) => lab.description.name === spec.name);
  if (existingLab?.state === 'running' && missing.length === 0) return;
  const folders = { cache, labs: labsHome(context.cwd) };
  const nodes = spec.stack.topology().nodes;
  // An unchanged lab is restored on the image that it was built from, which may be an older one.
  const stored = existingLab?.description;
  const isUnchanged =
    stored?.stack === spec.stack.name &&
    !isFromOlderVersion(stored) &&
    sameSettings(stored.settings, buildSettingsOf(spec.settings));
  const needed = {
    memoryMib: neededMemoryMib(nodes.map((node) => node.memoryMib)),
    imageIsBuilt: isUnchanged ? kernelOfCachedImage(cache) !== undefined : await areImagesBuilt(cache, spec),
  };
  // Versions are checked only for a new lab, because an existing lab has already worked with the installed
  // programs.
  const outdated = existingLab === undefined ? (await findRequirements(host)).filter(isOutdated) : [];
  const unusable = [...missing, ...outdated.map(({ requirement }) => requirement)].map(({ name }) => name);
  const obstacles = [
    ...(missing.length === 0 ? [] : [missingPackagesWarning(missing, host)]),
    ...outdated.map(({ requirement: { name, version: wanted }, version }) => ({
      why: `${name} ${version} is too old; lab needs ${wanted?.least ?? ''} or newer`,
      hint: "install a newer version, or use a newer release of this system; 'lab doctor' shows all requirements",
    })),
    ...(needed.imageIsBuilt ? [] : await namespaceProblems(host, unusable)),
    ...shortages(capacityOf(folders), needed, folders),
  ];
  if (obstacles.length > 0) throw combinedHostError(obstacles);
  if (existingLab === undefined) await ensureQemuParts();
  if (!needed.imageIsBuilt) progress.note("the first start downloads about 250 MB of Debian's packages");
}

/** @param unusable names of programs that are missing or too old */
async function namespaceProblems(host: HostKind, unusable: readonly string[]): Promise<Warning[]> {
  const refusal = unusable.includes('unshare') ? undefined : await namespaceRefusal(host);
  // Without newuidmap this test always fails, and the missing program is already reported. In that case,
  // report the failure only if a host setting must be changed too, i.e. if the remedy is a `sudo` command.
  if (refusal === undefined || (unusable.includes('newuidmap') && !refusal.remedy.startsWith('sudo ')))
    return [];
  return [{ why: `the system image cannot be built: ${refusal.why}`, hint: refusal.remedy }];
}

/** @throws HostError if Vagrant or the hypervisor does not work */
async function readyForVagrant(context: CliContext, { provider }: LabSpec): Promise<void> {
  const candidates = await vagrantCandidates(context.env, provider.name);
  const found = candidates.find(({ name }) => name === provider.name);
  if (found?.usable === false)
    throw combinedHostError(
      [found, ...(found.further ?? [])],
      `provider ${provider.name} does not work here: `,
    );
}

export async function isRunning(spec: Pick<LabSpec, 'home' | 'name'>): Promise<boolean> {
  const labs = await listLabs(spec.home);
  return labs.some((lab) => lab.description.name === spec.name && lab.state === 'running');
}

async function areImagesBuilt(
  cache: string,
  { stack, settings }: Pick<LabSpec, 'stack' | 'settings'>,
): Promise<boolean> {
  const platforms = [platformOf(stack, settings), ...Object.values(stack.otherPlatforms ?? {})];
  const built = await Promise.all(platforms.map((platform) => imageIsBuilt(cache, platform)));
  return built.every(Boolean);
}
