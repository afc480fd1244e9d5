// Whatever concerns Pacemaker's resources is changed in maintenance mode. The twin is not the cluster, so the cluster
// itself is asked what would follow, before that mode ends.
import { everyServer, oneServer } from '../../../results/change-plan.ts';
import type { Configuration } from '../../cluster.ts';
import type { NewResource } from '../../formats/edit.ts';
import { valueOf } from '../../source.ts';
import { allOf, asCheck, hasPrograms, type Part, type StageName, type Step } from '../part.ts';
import {
  beginMaintenance,
  isPortblock,
  pacemakerIsHealthy,
  portsAreOpen,
  releasePorts,
  setMaintenanceMode,
} from './state.ts';

/** What some changes do to the resources. */
export interface Effects {
  /** The ids or types of the resources whose definitions or agents change. */
  touched: readonly string[];
  added: readonly NewResource[];
  restarted: readonly string[];
  restartedByUndo: readonly string[];
  /** What the clients lose in a restart. */
  warnings: readonly string[];
}

const waitUntilIdle = 'timeout 600 crm_resource --wait';

const enter: Step = {
  title: 'Enter maintenance mode',
  on: oneServer,
  command: beginMaintenance,
  check: 'in_our_maintenance',
  waitSeconds: 5,
  why: 'Until this mode ends, Pacemaker monitors nothing, and nothing fails over. The spelling TruE marks it as that of the plan.',
};

const idle: Step = {
  title: 'Wait until Pacemaker is idle',
  on: oneServer,
  command: waitUntilIdle,
  waitSeconds: 0,
};

export function inMaintenance(
  configuration: Configuration,
  stage: StageName,
  parts: readonly Part[],
  effects: Effects,
): Part {
  const { touched, added } = effects;
  const monitors = ifTouched(effects, {
    title: 'The resources that change answer their monitors',
    on: everyServer,
    command: `answer_monitors ${touched.join(' ')}`,
    why: "Find out why with 'crm_resource --force-check --verbose --resource <name>'.",
  });
  const tools = ['cibadmin', 'crm_attribute', 'crm_mon', 'crm_resource', 'crm_simulate', 'pgrep'];
  const portblocks = added.filter(isPortblock);
  const ifPorts = (step: Step): Step[] => (portblocks.length === 0 ? [] : [step]);
  return {
    stage,
    files: parts.flatMap(({ files = [] }) => files),
    needs: [
      hasPrograms(...tools),
      ...ifPorts(hasPrograms('iptables')),
      ...parts.flatMap(({ needs = [] }) => needs),
      ...monitors,
    ],
    steps: [
      enter,
      idle,
      ...parts.flatMap(({ steps }) => steps),
      ...monitors.map((need) => ({ ...asCheck(need), waitSeconds: 10 })),
      forecast(configuration, effects),
      leave(configuration, effects),
      ...ifPorts(portsAreOpen(portblocks)),
    ],
    undoNeeds: parts.flatMap(({ undoNeeds = [] }) => undoNeeds),
    undo: [
      // Somebody else's maintenance mode protects the undo just as well.
      { ...enter, check: 'maintenance_mode' },
      { ...idle, ifNot: 'ask' },
      ...ifPorts(releasePorts(portblocks)),
      ...parts.toReversed().flatMap(({ undo }) => undo),
      ...undoChecks(effects),
      leaveAfterUndo(configuration, effects),
    ],
  };
}

const ifTouched = ({ touched }: Effects, step: Step): Step[] => (touched.length === 0 ? [] : [step]);

function forecast(configuration: Configuration, { restarted, added }: Effects): Step {
  const ids = [...restarted, ...added.map(({ id }) => id)];
  return {
    title: 'Check: Pacemaker would do only what this stage announces',
    on: oneServer,
    command: allOf(['would_only_restart', ...ids].join(' '), pacemakerIsHealthy(configuration)),
    waitSeconds: 0,
  };
}

/** Leaves the property as it was collected. */
function endMaintenance({ cib }: Configuration): string {
  const written = valueOf(cib?.properties, 'maintenance-mode');
  if (written === undefined) return `in_our_maintenance\n${setMaintenanceMode} --delete`;
  const off = /^(?:no|off|n|0)$/i.test(written) ? written : 'false';
  return `in_our_maintenance\n${setMaintenanceMode} --update ${off}`;
}

function leaveStep(restarted: readonly string[], { warnings }: Effects): Omit<Step, 'command'> {
  return {
    title: 'Leave maintenance mode',
    on: oneServer,
    restarts: restarted.join(', ') || null,
    dependsOn: restarted,
    ...(warnings.length > 0 && { why: warnings.join(' ') }),
    // Pacemaker has finished by then, and a failed service should not wait for its undo.
    waitSeconds: 5,
  };
}

function leave(configuration: Configuration, effects: Effects): Step {
  const added = effects.added.map(({ id }) => id);
  return {
    ...leaveStep(effects.restarted, effects),
    command: `${endMaintenance(configuration)}\n${waitUntilIdle}`,
    check: allOf('not_in_our_maintenance', pacemakerIsHealthy(configuration, added)),
  };
}

/** A cluster that is not healthy may never come to rest. */
function leaveAfterUndo(configuration: Configuration, effects: Effects): Step {
  return {
    ...leaveStep(effects.restartedByUndo, effects),
    command: `${endMaintenance(configuration)}\n${waitUntilIdle} || true`,
    check: 'not_in_our_maintenance',
  };
}

/** Pacemaker may have a failed resource to recover, so only a broken agent stops the undo. */
function undoChecks(effects: Effects): Step[] {
  const { touched, restarted, restartedByUndo } = effects;
  const concerned = [...new Set([...touched, ...restarted])];
  const clear: Step = {
    title: 'Clear the failures of these resources',
    on: oneServer,
    command: `clear_failures ${concerned.join(' ')}`,
    waitSeconds: 0,
  };
  return [
    ...ifTouched(effects, {
      title: 'Check: the agents of these resources can run',
      on: everyServer,
      command: `agents_can_run ${touched.join(' ')}`,
      waitSeconds: 10,
    }),
    ...(concerned.length === 0 ? [] : [clear]),
    {
      title: 'Check: Pacemaker would do only what this undo announces',
      on: oneServer,
      command: ['would_only_restart', ...restartedByUndo].join(' '),
      waitSeconds: 0,
      ifNot: 'ask',
    },
  ];
}
