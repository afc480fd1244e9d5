// A scenario in YAML on a user's Vagrant project.
import { defaultTtlMs, type Fault } from '../../fault.ts';
import { faultNamed, namedFaults } from '../../faults/parts/catalogue.ts';
import type { FaultSite } from '../../faults/parts/fault-site.ts';
import { faultsWindow, repairWindow } from '../../results/clients/final-repair.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import { restarts } from '../../results/events/fault-effects.ts';
import type { OwnStep as Step } from '../../results/hunts/hunt-steps.ts';
import type { ProjectScenario, ProjectStage } from '../../project-scenario.ts';
import { ClientsBlockedError, UsageError, ignoring } from '../../util/errors.ts';
import { named } from '../../util/input/did-you-mean.ts';
import { faultOptionsOf, targetsOf, type Servers } from './step-targets.ts';

const isFault = ({ do: action }: Step): boolean => namedFaults.some(({ name }) => name === action);

function faultOf(step: Step, servers: Servers, site: FaultSite): Fault {
  return faultNamed(step.do).make(faultOptionsOf(step, servers), site, { ttlMs: 4 * defaultTtlMs });
}

/** `active` is the server that lab breaks, and `standby` the first other one. */
const rolesOf = (servers: readonly string[], active = servers[0] ?? ''): Servers => ({
  active,
  standby: servers.find((each) => each !== active) ?? active,
});

export function stepsOnProject(steps: readonly Step[], expect: string | undefined): ProjectScenario {
  const words = steps.flatMap(({ on, with: options = {} }) => [on, ...Object.values(options)]);
  const cut = steps.find((step) => step.do === 'partition');
  return {
    hasVictim: words.some((word) => word === 'active' || word === 'standby' || word === 'both'),
    faults: (topology, targets) => {
      if (expect === 'no-takeover')
        throw new UsageError('lab may not see a takeover, so it cannot expect none');
      const servers = rolesOf(topology.nodes.flatMap(({ name, role }) => (role === 'server' ? name : [])));
      return steps.flatMap((step) =>
        targetsOf(step, servers).flatMap((node) => {
          const { role } = named('machine', node, topology.nodes);
          if (step.do === 'run') return [];
          if (role !== 'server')
            throw new UsageError(`${node} is not a server, so it supports only the action run`);
          if (step.do !== 'heal' && !isFault(step))
            throw new UsageError(`lab does not know the commands for ${step.do}; use the action run`);
          return isFault(step) ? faultOf(step, servers, { node, topology, targets }) : [];
        }),
      );
    },
    ...(cut && {
      partition: (victim, servers) => ({
        server: targetsOf(cut, rolesOf(servers, victim))[0] ?? '',
        takesClient: false,
      }),
    }),
    run: (stage, victim) => runSteps(stage, steps, rolesOf(stage.servers, victim), expect === 'outage'),
  };
}

async function runSteps(
  stage: ProjectStage,
  steps: readonly Step[],
  servers: Servers,
  mayBlock: boolean,
): Promise<void> {
  const { topology, faultTargets: targets } = stage;
  const lasting: { fault: Fault; node: string }[] = [];
  // Only the first step can be prepared before the window, because a reboot would undo that for a later one.
  const [firstStep] = steps;
  const prepared =
    firstStep !== undefined && isFault(firstStep)
      ? targetsOf(firstStep, servers).map((node) => ({
          fault: faultOf(firstStep, servers, { node, topology, targets }),
          node,
        }))
      : [];
  await stage.prepare(prepared);

  /** A server must run before anything inside it can be healed. */
  async function heal(node: string): Promise<void> {
    const own = lasting.filter((each) => each.node === node).toReversed();
    const stops = ({ fault }: { fault: Fault }): number => Number(fault.effects?.power !== undefined);
    for (const each of own.toSorted((a, b) => stops(b) - stops(a))) {
      lasting.splice(lasting.indexOf(each), 1);
      await stage.heal(each.fault, node);
    }
  }

  async function take(step: Step, node: string): Promise<void> {
    const { command, mayFail } = step;
    if (command !== undefined)
      return stage.runCommand({ node, title: `the scenario runs a command on ${node}`, command, mayFail });
    if (step.do === 'heal') return heal(node);
    const early = step === firstStep ? prepared.find((each) => each.node === node) : undefined;
    const fault = early?.fault ?? faultOf(step, servers, { node, topology, targets });
    await stage.inject(fault, node);
    if (restarts(fault.effects)) await stage.heal(fault, node);
    else lasting.push({ fault, node });
  }

  // The checks allow an outage until the repair only in a window of that name.
  stage.window(mayBlock ? 'outage' : faultsWindow, 'the steps are taken');
  for (const step of steps) {
    const afterMs = 1000 * (step.wait ?? 0);
    if (step.after !== undefined) await stage.until({ event: step.after as EventKind }, { afterMs });
    else if (afterMs > 0) await stage.observe(afterMs);
    await Promise.all(targetsOf(step, servers).map((node) => take(step, node)));
  }
  await stage.rest().catch(ignoring(ClientsBlockedError));
  stage.window(repairWindow, 'everything is repaired');
  await Promise.all(stage.servers.map(heal));
  await stage.recover();
}
