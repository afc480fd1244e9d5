import { capacityOf, ensureCapacity, neededMemoryMib } from '../../host/capacity.ts';
import { imageIsBuilt } from '../../host/findings.ts';
import { cacheFolder } from '../../host/folders.ts';
import { ensureHostPackages } from '../../host/install.ts';
import { missingRequirements, outdatedRequirements, thisHost } from '../../host/programs.ts';
import type { HostKind } from '../../host/programs.ts';
import { ensureQemuParts } from '../../providers/qemu/versions.ts';
import { HostError } from '../../util/errors.ts';
import { vagrantCandidates } from './candidates.ts';
import { listLabs } from './known-labs.ts';
import { rememberHome } from './lab-homes.ts';
import { labsHome } from '../../run/lab-folder.ts';
import type { Progress } from '../../util/progress.ts';
import type { LabSpec } from '../../run/spec.ts';
import type { CliContext } from '../context.ts';
import { ensureRunsOn } from '../../stack/arm-support.ts';
import { standInText } from '../../results/twin-facts.ts';

/**
 * Checks that this host has the programs, memory and disk space for the lab, and installs missing programs if possible.
 * @throws HostError if something is still missing
 */
export async function readyHost(context: CliContext, spec: LabSpec, progress: Progress): Promise<void> {
  await rememberHome(context, spec.home);
  await spec.stack.audit?.();
  for (const each of spec.stack.twin?.(spec.settings).standIns ?? [])
    progress.note(`stand-in: ${standInText(each)}`);
  if (spec.provider.name !== 'qemu') {
    await readyForVagrant(context, spec);
    return;
  }
  const host = thisHost(context.env);
  const cache = cacheFolder(context.env);
  if (missingRequirements(host).length > 0)
    await ensureHostPackages({ host, env: context.env, folder: cache, progress, signal: context.signal });
  const known = (await listLabs(spec.home)).find((lab) => lab.description.name === spec.name);
  if (known?.state === 'running') return;
  if (known === undefined) await refuseOutdated(host).then(ensureQemuParts);
  const folders = { cache, labs: labsHome(context.cwd) };
  const nodes = spec.stack.topology(spec.edition).nodes;
  ensureCapacity(
    capacityOf(folders),
    {
      memoryMib: neededMemoryMib(nodes.map((node) => node.memoryMib)),
      imageIsBuilt: imageIsBuilt(cache),
    },
    folders,
  );
}

/** @throws HostError if Vagrant or the hypervisor does not work */
async function readyForVagrant(context: CliContext, spec: LabSpec): Promise<void> {
  const { name: provider } = spec.provider;
  const known = (await listLabs(spec.home)).find((lab) => lab.description.name === spec.name);
  if (known?.state === 'running') return;
  ensureRunsOn(process.arch, spec);
  const candidate = (await vagrantCandidates(context.env)).find(({ name }) => name === provider);
  if (candidate?.usable === true) return;
  throw new HostError(
    `provider ${provider} does not work here: ${candidate?.why ?? 'it is unknown'}`,
    candidate?.hint ?? "see 'lab doctor'",
  );
}

/** Only for new labs: an existing one has worked with the installed versions. */
async function refuseOutdated(host: HostKind): Promise<void> {
  const outdated = await outdatedRequirements(host);
  if (outdated.length === 0) return;
  const told = outdated.map(
    ({ requirement: { name, version: wanted }, version }) =>
      `${name} ${version} is too old; lab needs ${wanted?.least ?? ''} or newer`,
  );
  throw new HostError(
    told.join('\n'),
    "install a newer version, or use a newer release of this system; 'lab doctor' shows all requirements",
  );
}

export async function isRunning(spec: Pick<LabSpec, 'home' | 'name'>): Promise<boolean> {
  const labs = await listLabs(spec.home);
  return labs.some((lab) => lab.description.name === spec.name && lab.state === 'running');
}
