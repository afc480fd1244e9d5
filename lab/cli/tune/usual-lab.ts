import { sameLab } from '../../run/cluster/description.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { listLabs, providerOfLab } from '../labs/known-labs.ts';

/**
 * Returns the lab that `lab scenario` would use for this cluster, so that neither command builds it again.
 * Returns undefined if that lab is in use, or if another cluster has its name.
 */
export async function usualLabOf(tuned: LabSpec): Promise<LabSpec | undefined> {
  const spec = { ...tuned, name: tuned.stack.name };
  if ((await providerOfLab(spec.home, spec.name)) === undefined) return spec;
  const lab = (await listLabs(spec.home)).find(({ description }) => description.name === spec.name);
  const isIdle = lab?.state === 'stopped' && lab.busyWith === null;
  return isIdle && sameLab(lab.description, spec) ? spec : undefined;
}
