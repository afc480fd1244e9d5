// The way from the unchanged twin to a variant: the change plan, and the scenarios that rehearse it.
import { systems } from '../../../provisioners/twin/basics/system.ts';
import { serversOf } from '../../../provisioners/twin/layout/servers.ts';
import { cibFile } from '../../../provisioners/twin/pacemaker/load-cib.ts';
import { rehearsalScenarios } from '../../../scenarios/parts/rehearsal/scenarios.ts';
import type { RehearsedPlan } from '../../rehearsed-plan.ts';
import type { Route } from '../../campaigns/tune/subject.ts';
import type { PlannedServer } from '../../own-cluster/change-plan/part.ts';
import { planOf } from '../../own-cluster/change-plan/plan-of.ts';
import { scriptsOf } from '../../own-cluster/change-plan/scripts.ts';
import { differenceOf, stateCommand, stateOfFiles } from '../../own-cluster/change-plan/server-state.ts';
import type { OwnCluster } from '../../own-cluster/cluster.ts';
import type { Edit } from '../../own-cluster/formats/edit.ts';
import { firstLineOf } from '../../own-cluster/source.ts';
import { isRehearsed, rehearsedPartOf, restartedIn, type ChangePlan } from '../../results/change-plan.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';

type Twin = Pick<LabSpec, 'stack' | 'settings'>;

function serversIn(cluster: OwnCluster): ReturnType<typeof serversOf> {
  const [configuration] = cluster.configurations;
  return serversOf(cluster, { configuration, mainFile: firstLineOf(undefined), addCaveat: () => undefined });
}

/** Returns the files that are written to a server of a twin when it is built, or to any if none is named. */
function filesOn({ stack, settings }: Twin, node?: string): Map<string, string> {
  const secrets = Object.fromEntries(stack.secretNames.map((name) => [name, name]));
  const steps = stack.plan(settings, secrets).sections.flatMap((section) => section.steps);
  const files = steps.filter((step) => step.kind === 'file');
  return new Map(
    files
      .filter(({ nodes }) => node === undefined || nodes.includes(node))
      .map(({ path, content }) => [path, content]),
  );
}

/**
 * @param edits for each of the cluster's configurations
 * @param twin that of the unchanged cluster
 * @throws CannotEdit
 */
export function changePlanOf(cluster: OwnCluster, edits: readonly Edit[][], twin: Twin): ChangePlan {
  const [first, ...others] = serversIn(cluster);
  const planned = ({ node, host, configuration }: typeof first, n: number): PlannedServer => {
    const files = filesOn(twin, node);
    return {
      host,
      // The servers with DRBD come first.
      hasReplica: n < 2,
      configuration,
      edits: edits[cluster.configurations.indexOf(configuration)] ?? [],
      twinFile: (path) => files.get(path),
    };
  };
  const servers = [planned(first, 0), ...others.map((server, n) => planned(server, n + 1))] as const;
  const { stack, settings } = twin;
  const system = Object.values(systems).find(
    ({ platform }) => platform.name === stack.platform(settings).name,
  );
  const standIns = stack.twin?.(settings).standIns ?? [];
  return planOf(servers, stack.service().address, { release: system?.release, standIns });
}

/** Returns undefined if the twin can run nothing of the plan. */
export function routeOf(
  cluster: OwnCluster,
  plan: ChangePlan,
  spec: LabSpec,
  patched: Twin,
): Route | undefined {
  const tried = rehearsedPartOf(plan);
  if (tried.stages.length === 0) return undefined;
  const isWhole = plan.commands.every(isRehearsed);
  const servers = serversIn(cluster).map(({ node, host }) => ({ node, host }));
  const stateOn = (twin: Twin, node: string): string[] =>
    stateOfFiles(filesOn(twin, node), filesOn(twin).get(cibFile));
  const expected = servers.map(
    ({ node }) => [node, differenceOf(stateOn(spec, node), stateOn(patched, node))] as const,
  );
  const rehearsed: RehearsedPlan = {
    scripts: scriptsOf(tried),
    stages: tried.stages.map(({ number }) => ({
      number,
      restartsService: restartedIn(tried, number) !== null,
    })),
    servers,
    stateCommand: stateCommand(tried.stages.flatMap(({ files }) => files)),
    expected: isWhole ? Object.fromEntries(expected) : null,
  };
  return { spec, isWhole, ...rehearsalScenarios(rehearsed) };
}
