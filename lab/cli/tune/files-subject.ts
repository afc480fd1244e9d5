import { join } from 'node:path';
import { wakeClients, whyNoPortblock } from '../../own-cluster/patch/portblock.ts';
import { remediesOf } from '../../own-cluster/patch/remedies.ts';
import { writePatch } from '../../own-cluster/patch/write-patch.ts';
import type { Change, Subject, Variant } from '../../campaigns/tune/subject.ts';
import { isGap, type AuditFinding } from '../../own-cluster/audit/finding.ts';
import type { OwnCluster } from '../../own-cluster/cluster.ts';
import { usualDeviceSeconds } from '../../own-cluster/fence-agents.ts';
import { collect } from '../../own-cluster/input/collect.ts';
import { resourcesOf } from '../../own-cluster/resources.ts';
import { placeText } from '../../own-cluster/source.ts';
import { buildHash } from '../../run/cluster/description.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { resolveSettings, withAssignments } from '../../stack/settings.ts';
import { shortHash } from '../../util/ids/short-hash.ts';
import { auditCluster } from '../audit/audit-cluster.ts';
import { openCluster, type OpenedCluster } from '../load/open-cluster.ts';
import { builtStack, stackFrom } from '../load/own-stack.ts';
import { assignments } from '../options.ts';
import type { CliContext } from '../program.ts';
import { detectionRulesOf } from './detection-rules.ts';
import { flawsAmong, isDealtWith } from './flaws.ts';
import { emptyPlan } from '../../results/change-plan.ts';
import { changePlanOf, routeOf } from './route.ts';
import { CannotEdit } from '../../own-cluster/formats/edit.ts';
import { editedCluster } from '../../own-cluster/patch/edits/edited-cluster.ts';
import { agentSettings, bugsToCorrect } from '../../own-cluster/patch/corrections/needed.ts';
import { packagedBugs } from '../../own-cluster/packaged-bugs.ts';
import { correctsAgents } from '../../../provisioners/twin/machines/corrections.ts';
import { fenceDeviceEdits } from '../../own-cluster/patch/fence-device.ts';
import type { FileChange } from '../../own-cluster/patch/change.ts';

export interface FilesRequest {
  /** The twin of the unchanged files. */
  spec: LabSpec;
  path: string;
  /** The settings that the user gave. They describe the user's system, so they hold before and after. */
  givenSettings: Readonly<Record<string, unknown>>;
  /** A private folder for the patched copies of the files. */
  copies: string;
}

/** Tunes a user's own files. Each variant has a patched copy, and a plan that changes the running twin. */
export async function filesSubject(request: FilesRequest, context: CliContext): Promise<Subject> {
  const { spec, path } = request;
  const original = await audited(path, context);
  const { cluster, findings } = original;
  const remedies = remediesOf(cluster, findings).changes;
  const variants = new Map<string, Promise<Variant>>();
  const instructions = { diff: '', ...emptyPlan, set: [], unpatched: [] };
  const unchanged = unchangedTwins(spec, cluster);
  await spec.stack.audit?.(unchanged.before.settings);
  return {
    changes: [
      ...remedies.map((change): Change => ({ ...change, purpose: 'flaw' })),
      ...wakeClients(cluster).map((change): Change => ({ ...change, purpose: 'stall' })),
    ],
    variant: (changes) => {
      if (changes.length === 0)
        return Promise.resolve({ spec: unchanged.before, flaws: flawsAmong(findings), instructions });
      const key = shortHash(JSON.stringify(changes), 8);
      return variants.getOrInsertComputed(key, () =>
        patchedVariant({ ...request, spec: unchanged.toChange }, original, changes, key, context),
      );
    },
    ...detectionRulesOf(cluster),
    acceptsSplitBrain: findings.some(({ id, accepted }) => id === 'no-fencing' && accepted !== undefined),
    fenceDevice: fenceDeviceFor(cluster, findings),
    assumptions: assumptionsOf(request, cluster, findings),
  };
}

/**
 * The plan runs on a twin with every bug of the agents that the user may have, so that its corrections are tried.
 * That twin also serves as the cluster before the changes, unless such a bug would make that look worse than usual.
 */
function unchangedTwins(
  spec: LabSpec,
  { configurations }: OwnCluster,
): Record<'before' | 'toChange', LabSpec> {
  const toChange = { ...spec, settings: withAssignments(spec, agentSettings(configurations, [])) };
  // The usual twin may exist already.
  if (buildHash(toChange) === buildHash(spec)) return { before: spec, toChange: spec };
  const bugs = bugsToCorrect(configurations, []).map((name) => packagedBugs[name]);
  const isSame = bugs.every(
    (bug) => correctsAgents(spec.settings, bug) === correctsAgents(toChange.settings, bug),
  );
  return { before: isSame ? toChange : spec, toChange };
}

function fenceDeviceFor(
  { configurations: [configuration] }: OwnCluster,
  findings: readonly AuditFinding[],
): Change | undefined {
  const isUnfenced = flawsAmong(findings).some(
    ({ id, severity }) => id === 'no-fencing' && severity === 'serious',
  );
  if (!isUnfenced || fenceDeviceEdits(configuration) === undefined) return undefined;
  const change: Change & FileChange = {
    change: 'add a fence device',
    purpose: 'flaw',
    recipe: { kind: 'fence-device' },
  };
  return change;
}

async function audited(
  path: string,
  context: CliContext,
): Promise<OpenedCluster & { findings: AuditFinding[] }> {
  const { cwd, signal } = context;
  const opened = await openCluster(await collect(path, signal), context);
  const { findings } = await auditCluster(opened, { path, cwd, stackArguments: [path], signal });
  return { ...opened, findings };
}

async function patchedVariant(
  { spec, path, givenSettings, copies }: FilesRequest,
  { cluster, tools }: OpenedCluster,
  changes: readonly Change[],
  key: string,
  context: CliContext,
): Promise<Variant> {
  // A twin is named after its folder.
  const folder = join(copies, key, spec.stack.name);
  const { edits, ...patch } = await writePatch(path, cluster, [...changes], folder, tools);
  const chosen = builtStack(await stackFrom(folder, context));
  // Values from --set and lab.yaml must not override those of the patch.
  const changed = assignments(changes.flatMap(({ set = [] }) => set));
  const given = Object.entries({ ...givenSettings, ...changed }).filter(
    ([name]) => !(name in changed) || chosen.stack.settings.some((each) => each.name === name),
  );
  const settings = resolveSettings(chosen.stack, {
    ...Object.fromEntries(given),
    ...assignments(patch.set),
  });
  const { findings } = await audited(folder, context);
  const flaws = flawsAmong(findings.filter((each) => !isDealtWith(each, changes, settings)));
  const patched = { ...spec, ...chosen, settings };
  // The settings that the user gave describe the running cluster.
  const running = editedCluster(
    cluster,
    Object.fromEntries(Object.entries(spec.settings).filter(([name]) => name in givenSettings)),
  );
  try {
    const plan = changePlanOf(running, edits, spec);
    return {
      spec: patched,
      flaws,
      instructions: { ...patch, ...plan },
      route: routeOf(running, plan, spec, patched),
    };
  } catch (error) {
    if (!(error instanceof CannotEdit)) throw error;
    return { spec: patched, flaws, instructions: { ...patch, ...emptyPlan }, whyNoPlan: error.message };
  }
}

function assumptionsOf(
  { spec }: FilesRequest,
  cluster: OwnCluster,
  findings: readonly AuditFinding[],
): string[] {
  const deviceSeconds = spec.settings['fence.actSeconds'];
  const others = (spec.stack.twin?.(spec.settings).set ?? []).filter(
    (each) => !each.startsWith('fence.actSeconds='),
  );
  const hasDevice = cluster.configurations.some((each) => resourcesOf(each, 'fence').length > 0);
  const device = `This assumes a fence device that needs ${String(deviceSeconds)} s to cut the power.`;
  const advice =
    Number(deviceSeconds) < usualDeviceSeconds
      ? `lab audit assumes ${usualDeviceSeconds} s, and warns of a fencing delay that is not longer.`
      : 'Measure yours, and pass it with --set fence.actSeconds.';
  return [
    ...(hasDevice && deviceSeconds !== undefined ? [`${device} ${advice}`] : []),
    ...(others.length === 0
      ? []
      : [`Both sides also ran with ${others.join(' ')}, which is not in the patch.`]),
    ...[detectionRulesOf(cluster).whyKeepDetection ?? []].flat(),
    ...whyNoPortblock(cluster),
    ...findings.filter(isGap).map((gap) => `The audit is incomplete at ${placeText(gap)}: ${gap.message}`),
  ];
}
