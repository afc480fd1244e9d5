import { faultsWindow } from '../../lab/results/clients/final-repair.ts';
import type { RunRecord } from '../../lab/results/record.ts';

/** Returns true for a scenario in YAML, or for a try of a hunt. */
export const isFromSteps = ({ windows }: Pick<RunRecord, 'windows'>): boolean =>
  windows[0]?.name === faultsWindow;

/** Names a run. A scenario in YAML is only named after its file, so its title says more. */
export function headingOf(
  record: Pick<RunRecord, 'windows' | 'scenario' | 'stack' | 'title' | 'measurement' | 'kind'>,
): string {
  const { scenario, stack, title, measurement, kind } = record;
  if (kind === 'real' && measurement !== undefined)
    return measurement.name === null ? title : `${measurement.name}: ${title}`;
  return isFromSteps(record) ? `${title} (${stack})` : `${scenario} on ${stack}`;
}
