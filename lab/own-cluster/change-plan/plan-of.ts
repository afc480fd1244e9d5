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
import { isCibEdit } from '../formats/edit.ts';
import { backupStep, doneStep, notDoneStep, setAsideStep, unchangedSince } from './backup.ts';
import { clientParts } from './clients.ts';
import { corosyncParts } from './corosync.ts';
import { drbdParts } from './drbd.ts';
import { healthChecks } from './health.ts';
import { heartbeatParts } from './heartbeat.ts';
import { keepalivedParts } from './keepalived.ts';
import { changesNfsTimes, nfsParts } from './nfs.ts';
import { pacemakerParts } from './pacemaker/parts.ts';
import { addedPortblocks, rescueSteps } from './pacemaker/state.ts';
import type { Part, PlannedServer, Site, StageName, Step } from './part.ts';
import { addsDopd, preparationParts } from './preparations.ts';

const stageTitles: Record<StageName, string> = {
  quiet: 'Changes that restart no service',
  restart: 'Changes that restart the service',
  lease: 'The lease of NFS',
  grace: 'The grace period of NFS',
  clients: 'The mounts of the clients',
};

const usualWaitSeconds = 60;

/** @throws CannotEdit if an edit has no command */
export function planOf(servers: readonly [PlannedServer, ...PlannedServer[]], address: string): ChangePlan {
  const edits = distinctBy(
    servers.flatMap((each) => each.edits),
    (edit) => JSON.stringify(edit),
  );
  const id = shortHash(JSON.stringify([address, edits]), 8);
  const backupOf = (stage: StageName): string => `/var/backups/lab-${id}-${stage}`;
  const site: Site = { servers, address, configuration: servers[0].configuration, edits, backupOf };
  const parts = partsOf(site);
  const stages = Object.entries(stageTitles)
    .map(([name, title]) => ({
      name: name as StageName,
      title,
      parts: parts.filter(({ stage }) => stage === name),
    }))
    .filter((stage) => stage.parts.some(({ steps }) => steps.length > 0))
    .map((stage, n) => stageOf(site, stage, n + 1));
  if (stages.length === 0) return emptyPlan;
  return {
    servers: servers.map(({ host }) => host),
    address,
    stages: stages.map(({ stage }) => stage),
    needs: [...healthChecks(site).map((step) => inStage(0, step)), ...stages.flatMap(({ needs }) => needs)],
    commands: stages.flatMap(({ commands }) => commands),
    undo: {
      needs: stages.flatMap(({ undo }) => undo.needs),
      commands: stages.flatMap(({ undo }) => undo.commands),
    },
    rescue: stages.flatMap(({ rescue }) => rescue),
  };
}

/** Returns the parts in a safe order. */
function partsOf(site: Site): Part[] {
  const { configuration, edits } = site;
  const ofCib = edits.filter(isCibEdit).filter((each) => !changesNfsTimes(each, edits));
  const ofHeartbeat = heartbeatParts(site);
  // dopd must run before DRBD calls it.
  const waitsForDopd = addsDopd(edits) && ofHeartbeat.some(({ stage }) => stage === 'restart');
  return [
    ...preparationParts(site),
    ...corosyncParts(site),
    ...ofHeartbeat,
    ...keepalivedParts(site),
    ...drbdParts(site, waitsForDopd ? 'restart' : 'quiet'),
    ...pacemakerParts(configuration, ofCib),
    ...nfsParts(site),
    ...clientParts(site),
  ];
}

function inStage(stage: number, step: Step, untried?: string): OperatorStep {
  return {
    stage,
    check: null,
    waitSeconds: usualWaitSeconds,
    restarts: null,
    ...step,
    untried: untried ?? null,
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
  const own = (...steps: Step[]): OperatorStep[] => steps.map((step) => inStage(number, step, untried));
  const ofParts = (some: readonly Part[], select: (part: Part) => Step[]): OperatorStep[] =>
    some.flatMap((part) => select(part).map((step) => inStage(number, step, part.untried)));
  const hasCib = isOnServers && site.configuration.cib !== undefined;
  const checks = (isOnServers ? healthChecks(site) : []).map(({ why: _, title: what, ...check }) => ({
    ...check,
    title: `Check: ${what.replace(/^./, (letter) => letter.toLowerCase())}`,
  }));
  return {
    stage,
    needs: ofParts(parts, ({ needs = [] }) => needs),
    commands: [
      ...own(backupStep(stage, hasCib ? [`cibadmin --query >${stage.backup}/cib.xml`] : [])),
      ...ofParts(parts, ({ steps }) => steps),
      ...own(...checks, doneStep(stage)),
    ],
    undo: {
      needs: stage.files.length === 0 ? [] : own(unchangedSince(stage)),
      commands: [
        ...own(notDoneStep(stage)),
        ...ofParts(parts.toReversed(), ({ undo }) => undo),
        ...own(...checks, setAsideStep(stage)),
      ],
    },
    rescue: hasCib ? own(...rescueSteps(name === 'restart' ? addedPortblocks(site.edits) : [])) : [],
  };
}
