import type { Change, Subject } from '../../campaigns/tune/subject.ts';
import { newValue } from '../../results/advice.ts';
import { withImplied } from '../../results/implied-settings.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { noFailback } from '../../software/heartbeat/advice.ts';
import { withAssignments } from '../../stack/settings.ts';
import { auditCluster } from '../audit/audit-cluster.ts';
import { filesOfStack } from '../load/built-in-files.ts';
import { openCluster } from '../load/open-cluster.ts';
import type { CliContext } from '../program.ts';
import { flawsAmong } from './flaws.ts';
import { emptyPlan } from '../../results/change-plan.ts';

/** Tunes a stack that is not a twin. Its changes are settings. */
export function stackSubject(spec: LabSpec, context: CliContext): Subject {
  const failback = noFailback(spec.settings);
  const changes = [protections(spec), failback && { ...failback, purpose: 'flaw' as const }, portblock(spec)];
  return {
    changes: changes.filter((change) => change !== undefined),
    variant: async (chosen) => {
      const set = chosen.flatMap((change) => change.set ?? []);
      const changed = { ...spec, settings: withAssignments(spec, set) };
      const { cwd, signal } = context;
      const opened = await openCluster(filesOfStack(changed), context);
      const request = { path: cwd, cwd, builtIn: changed, stackArguments: [], signal };
      const { findings } = await auditCluster(opened, request);
      const instructions = { diff: '', ...emptyPlan, set, unpatched: [] };
      return { spec: changed, flaws: flawsAmong(findings), instructions };
    },
    acceptsSplitBrain: false,
    assumptions: [],
  };
}

/** The recommended settings, without those that the search weighs for itself. */
function protections({ stack, settings }: LabSpec): Change | undefined {
  const current = withImplied(settings);
  const set = Object.entries(stack.recommended ?? {})
    .filter(([name]) => !/^(?:nfs\.(?:lease|grace)Time|portblock|autoFailback)$/.test(name))
    .filter(([name, value]) => current[name] !== value)
    .map(([name, value]) => `${name}=${value}`);
  if (set.length === 0) return undefined;
  const reason = 'the stack keeps the weaknesses of its article';
  return { change: 'add the protections that experts advise', reason, set, purpose: 'flaw' };
}

function portblock({ settings }: LabSpec): Change | undefined {
  if (withImplied(settings)['portblock'] !== false) return undefined;
  return {
    ...newValue('portblock', 'off', 'on'),
    reason: 'clients notice the takeover only at their next retry',
    source: 'ocf_heartbeat_portblock(7)',
    purpose: 'stall',
  };
}
