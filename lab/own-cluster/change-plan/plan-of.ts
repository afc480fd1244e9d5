// Puts the parts of a change into stages, each with its backup, its checks and its undo.
import {
  emptyPlan,
  everyClient,
  everyServer,
  type ChangePlan,
  type OperatorStep,
  type PlanStage,
} from '../../results/change-plan.ts';
import { distinctBy } from '../../util/distinct-by.ts';
import { shortHash } from '../../util/ids/short-hash.ts';
import { CannotEdit, isCibEdit } from '../formats/edit.ts';
import { unrestartableServers } from '../patch/corrections/needed.ts';
import { backupStep, doneStep, filesAreOurs, hasBegun, notDoneStep, setAsideStep } from './backup.ts';
import { clientParts } from './clients.ts';
import { corosyncParts } from './corosync.ts';
import { drbdParts } from './drbd.ts';
import { functionsFor } from './functions.ts';
import { healthChecks, ownMaintenance, startConditions } from './health.ts';
import { heartbeatParts } from './heartbeat.ts';
import { keepalivedParts } from './keepalived.ts';
import { changesNfsTimes, nfsParts } from './nfs.ts';
import { pacemakerParts } from './pacemaker/parts.ts';
import { addedPortblocks, rescueSteps } from './pacemaker/state.ts';
import {
  anyOf,
  asCheck,
  type Part,
  type PlannedServer,
  type Site,
  type StageName,
  type Step,
  type TwinDifferences,
} from './part.ts';
import { addsDopd, preparationsOf } from './preparations.ts';
import { whyUnproven } from './stand-ins.ts';

const stageTitles: Record<StageName, string> = {
  quiet: 'Changes that restart no service',
  quorum: 'The quorum of Corosync',
  restart: 'Changes that restart the service',
  lease: 'The lease of NFS',
  grace: 'The grace period of NFS',
  clients: 'The mounts of the clients',
};

const usualWaitSeconds = 60;

/** @throws CannotEdit if an edit has no command, or none that is safe */
export function planOf(
  servers: readonly [PlannedServer, ...PlannedServer[]],
  address: string,
  twin: TwinDifferences,
): ChangePlan {
  const edits = distinctBy(
    servers.flatMap((each) => each.edits),
    (edit) => JSON.stringify(edit),
  );
  const id = shortHash(JSON.stringify([address, edits]), 8);
  const backups = `/var/backups/lab-${id}-`;
  const backupOf = (stage: StageName): string => backups + stage;
  const { configuration } = servers[0];
  const site: Site = { servers, address, configuration, edits, backups, backupOf, twin };
  const parts = partsOf(site);
  refuseHarmfulRestart(site, parts);
  const stages = Object.entries(stageTitles)
    .map(([name, title]) => ({
      name: name as StageName,
      title,
      parts: parts.filter(({ stage }) => stage === name),
    }))
    .filter((stage) => stage.parts.some(({ steps }) => steps.length > 0))
    .map((stage, n) => stageOf(site, stage, n + 1));
  if (stages.length === 0) return emptyPlan;
  const conditions = [...startConditions(site), ...healthChecks(site)].map((step) => inStage(site, 0, step));
  const needs = [...conditions, ...stages.flatMap((each) => each.needs)];
  const commands = stages.flatMap((each) => each.commands);
  const undo = {
    needs: stages.flatMap((each) => each.undo.needs),
    commands: stages.flatMap((each) => each.undo.commands),
  };
  const rescue = stages.flatMap((each) => each.rescue);
  const steps = [needs, commands, undo.needs, undo.commands, rescue].flat();
  return {
    servers: servers.map(({ host }) => host),
    address,
    stages: stages.map(({ stage }) => stage),
    needs,
    commands,
    undo,
    rescue,
    functions: functionsFor(steps.flatMap(({ command, check }) => [command, check ?? ''])),
  };
}

/** Returns the parts in a safe order. */
function partsOf(site: Site): Part[] {
  const { edits } = site;
  const preparations = preparationsOf(site);
  const ofCib = edits.filter(isCibEdit).filter((each) => !changesNfsTimes(each, edits));
  const ofHeartbeat = heartbeatParts(site);
  // dopd must run before DRBD calls it.
  const waitsForDopd = addsDopd(edits) && ofHeartbeat.some(({ stage }) => stage === 'restart');
  return [
    ...preparations.parts,
    ...corosyncParts(site),
    ...ofHeartbeat,
    ...keepalivedParts(site),
    ...drbdParts(site, waitsForDopd ? 'restart' : 'quiet'),
    ...pacemakerParts(site, ofCib, preparations.ofAgents),
    ...nfsParts(site),
    ...clientParts(site),
  ];
}

function refuseHarmfulRestart({ configuration }: Site, parts: readonly Part[]): void {
  const restarts = parts
    .filter(({ stage }) => stage !== 'clients')
    .flatMap(({ steps }) => steps.filter((step) => typeof step.restarts === 'string'));
  for (const { id } of unrestartableServers(configuration))
    if (restarts.some(({ dependsOn }) => dependsOn?.includes(id) ?? true))
      throw new CannotEdit(
        `The plan would restart ${id}, after which nfsdcld can flood the log. lab cannot correct that while a resource names an init script of NFS.`,
      );
}

/** @param cannotRun why the twin cannot run the step at all */
function inStage(site: Site, stage: number, step: Step, cannotRun?: string): OperatorStep {
  const { dependsOn: _, unproven = whyUnproven(site, step), ...rest } = step;
  return {
    stage,
    check: null,
    waitSeconds: usualWaitSeconds,
    restarts: null,
    ...rest,
    untried: cannotRun ?? unproven ?? null,
    ...(cannotRun === undefined && unproven !== undefined && { runsOnTwin: true }),
  };
}

type StageSteps = Pick<ChangePlan, 'needs' | 'commands' | 'undo' | 'rescue'> & { stage: PlanStage };

function stageOf(
  site: Site,
  { name, title, parts }: { name: StageName; title: string; parts: readonly Part[] },
  number: number,
): StageSteps {
  const isOnServers = name !== 'clients';
  const stage: PlanStage = {
    number,
    title,
    on: isOnServers ? everyServer : everyClient,
    backup: site.backupOf(name),
    files: [...new Set(parts.flatMap(({ files = [] }) => files))],
  };
  const untried = parts.every((part) => part.untried !== undefined) ? parts[0]?.untried : undefined;
  const own = (...steps: Step[]): OperatorStep[] => steps.map((step) => inStage(site, number, step, untried));
  const ofParts = (some: readonly Part[], select: (part: Part) => Step[]): OperatorStep[] =>
    some.flatMap((part) => select(part).map((step) => inStage(site, number, step, part.untried)));
  const hasCib = isOnServers && site.configuration.cib !== undefined;
  const checks = (isOnServers ? healthChecks(site) : []).map(asCheck);
  const restored = new Set(
    parts.flatMap(({ files = [], isUndoneInPlace }) => (isUndoneInPlace === true ? [] : files)),
  );
  const areOurs = [
    ...(restored.size === 0 ? [] : own(filesAreOurs(stage, [...restored]))),
    ...ofParts(parts, ({ undoNeeds = [] }) => undoNeeds),
  ];
  const onceBegun = (need: OperatorStep): OperatorStep => ({
    ...need,
    command: anyOf(`! ${hasBegun(stage.backup)}`, need.command),
  });
  const rescue = hasCib ? rescueSteps(name === 'restart' ? addedPortblocks(site.edits) : []) : [];
  return {
    stage,
    needs: [...ofParts(parts, ({ needs = [] }) => needs), ...areOurs.map(onceBegun)],
    commands: [
      ...own(backupStep(stage, hasCib ? [`cibadmin --query >${stage.backup}/cib.xml`] : [])),
      ...ofParts(parts, ({ steps }) => steps),
      ...own(...checks, doneStep(stage)),
    ],
    undo: {
      needs: [...(hasCib ? own(ownMaintenance(site)) : []), ...areOurs],
      commands: [
        ...own(notDoneStep(stage)),
        ...ofParts(parts.toReversed(), ({ undo }) => undo),
        // The cluster may have been unhealthy before.
        ...own(
          ...checks.map((check): Step => ({ ...check, waitSeconds: 20, ifNot: 'warn' })),
          setAsideStep(stage),
        ),
      ],
    },
    rescue: rescue.map((step) => inStage(site, number, step, 'The rehearsal does not run the rescue.')),
  };
}
