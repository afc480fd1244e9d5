import { whyUnsuited, type Scenario } from '../../scenario.ts';
import { clusterRequest } from '../labs/request.ts';
import type { CliContext } from '../program.ts';
import { scenarios } from '../registry/scenarios.ts';

/** Returns the scenarios that apply to a stack, with the settings of lab.yaml. */
export async function scenariosFor(context: CliContext, stack: string): Promise<Scenario[]> {
  const cluster = await clusterRequest(context, { stack });
  return scenarios.filter((scenario) => whyUnsuited(scenario, cluster) === undefined);
}
