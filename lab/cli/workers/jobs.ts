import { cacheFolder } from '../../host/folders.ts';
import type { LabSpec } from '../../run/spec.ts';
import type { Pool } from '../../workers/pool.ts';
import { hostRoom, jobsFor, reduced, type Jobs } from '../../workers/room.ts';
import type { CliContext } from '../context.ts';
import { tell } from '../output.ts';
import { sourceOf } from '../scenarios/own-scenario.ts';

interface Asked {
  jobs?: number | undefined;
  keep?: boolean | undefined;
  keepFailed?: boolean | undefined;
}

/** How many of so many runs there are at a time. Says so if they are fewer than the user asked for. */
export async function jobsOf(
  context: CliContext,
  asked: Asked,
  spec: LabSpec,
  runs: number,
): Promise<number> {
  if (runs === 1 || asked.jobs === 1) return 1;
  const { count, note } = await fitting(context, asked, spec, runs);
  if (note !== undefined) tell(context, note);
  return Math.min(count, runs);
}

async function fitting(
  context: CliContext,
  { jobs, keep, keepFailed }: Asked,
  spec: LabSpec,
  runs: number,
): Promise<Jobs> {
  const { home, name, provider, stack, edition, settings } = spec;
  const asked = jobs === undefined ? undefined : Math.min(jobs, runs);
  if (keep === true || keepFailed === true)
    return reduced(asked ?? 1, 1, `--keep${keep === true ? '' : '-failed'} needs all runs on one cluster`);
  if (provider.copyOptions === undefined)
    return reduced(asked ?? 1, 1, `provider ${provider.name} cannot copy a cluster`);
  const topology = stack.topology(edition, settings);
  const { expectedAccelerator } = await import('../../providers/qemu/choose-accelerator.ts');
  const accelerator = await expectedAccelerator({ ...provider.copyOptions, home }, { name, topology });
  return jobsFor(asked, await hostRoom({ cache: cacheFolder(context.env), labs: home }, accelerator), [
    topology,
  ]);
}

export async function openWorkers(
  home: string,
  { keepsClusters }: { keepsClusters: boolean },
): Promise<Pool> {
  const { openPool } = await import('../../workers/pool.ts');
  return await openPool({ home, program: new URL('main.ts', import.meta.url), sourceOf, keepsClusters });
}
