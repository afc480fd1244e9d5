import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { Inspection, type OutageInspection, type Topic } from '../../results/cluster/inspection.ts';
import { LabError, ignoring } from '../../util/errors.ts';
import { readOrEmpty, replaceFile } from '../../util/files/files.ts';
import { hostWork } from '../../util/time/lab-clock.ts';
import { validJson } from '../../util/input/strict-schema.ts';
import { ApplicationLogs, noApplicationLogs, readApplicationLogs } from './application-logs.ts';
import { Files, editsOf, isFailed, readFiles } from './file-edits.ts';
import { askPacemaker } from './ask-pacemaker.ts';
import { ask, notAsked, questionsFor } from './inspect-machines.ts';
import { findingsOf, type Findings, type InspectedMachine } from './replies.ts';

/** The file in the folder of a lab that keeps the inspection of the healthy cluster. */
export const healthyFile = 'inspection.json';

const HealthyInspection = z.strictObject({
  /** Raise this when a question changes, so that frozen clusters are provisioned again. */
  schema: z.literal(3),
  /** The clock of each machine at the time, in seconds since the epoch. */
  clocks: z.record(z.string(), z.number()),
  inspection: Inspection,
  /** By server. The files of real servers are not read. */
  files: z.record(z.string(), Files),
  logs: ApplicationLogs,
});
export type HealthyInspection = z.infer<typeof HealthyInspection>;

/** What an inspection must know about a cluster. */
export interface InspectedCluster {
  lab: {
    machines: readonly InspectedMachine[];
    topology: { nodes: readonly { name: string; role: string }[] };
  };
  /** What its manager can report about the whole cluster. */
  clusterTopics: readonly Topic[];
  /** The first address of each service. */
  serviceAddresses: readonly string[];
  clientAddresses: readonly string[];
}

/** Inspects a cluster that has just been frozen, and keeps the result for all its runs. */
export async function saveHealthyInspection(
  directory: string,
  cluster: InspectedCluster,
  signal: AbortSignal,
): Promise<void> {
  const healthy = await inspectWithFiles(cluster, signal);
  await hostWork(replaceFile(join(directory, healthyFile), `${JSON.stringify(healthy)}\n`, { flush: false }));
}

/** Inspects a healthy lab, and also reads the files and logs of its servers. */
export async function inspectWithFiles(
  cluster: InspectedCluster,
  signal: AbortSignal,
): Promise<HealthyInspection> {
  const healthy = await inspectHealthy(cluster, signal);
  await readLogsOfServers(cluster.lab, healthy.logs, { signal });
  await Promise.all(
    serversIn(cluster.lab).map(async (server) => {
      const files = await readFiles(server, 0, signal);
      const answers = healthy.inspection.machines[server.name];
      if (answers === undefined || isFailed(files)) return;
      healthy.files[server.name] = files;
      answers.edit = [];
    }),
  );
  return healthy;
}

/** Adds to `logs` what the applications on the servers have logged since they were last read. */
export async function readLogsOfServers(
  lab: InspectedCluster['lab'],
  logs: ApplicationLogs,
  { skipped = [], signal }: { skipped?: readonly string[]; signal: AbortSignal },
): Promise<void> {
  const servers = serversIn(lab).filter(({ name }) => !skipped.includes(name));
  await Promise.all(servers.map((server) => readApplicationLogs(server, logs, { signal })));
}

function serversIn({ machines, topology }: InspectedCluster['lab']): InspectedMachine[] {
  return machines.filter((machine) =>
    topology.nodes.some(({ name, role }) => name === machine.name && role === 'server'),
  );
}

export async function inspectHealthy(
  cluster: InspectedCluster,
  signal: AbortSignal,
): Promise<HealthyInspection> {
  const clocks = await readClocks(cluster.lab, signal);
  const { proofs: _, ...inspection } = await inspectLab(cluster, { isHealthy: true }, signal);
  signal.throwIfAborted();
  return { schema: 3, clocks, inspection, files: {}, logs: noApplicationLogs() };
}

/** Returns undefined if the file is missing or damaged, or answers other questions. */
export function readHealthyInspection(directory: string): HealthyInspection | undefined {
  return validJson(HealthyInspection, readOrEmpty(join(directory, healthyFile)));
}

export async function removeHealthyInspection(directory: string): Promise<void> {
  await rm(join(directory, healthyFile), { force: true });
}

interface InspectOptions {
  isHealthy?: boolean;
  /** Machines that are known to be down or paused. */
  skipped?: readonly string[];
  /** Machines that cannot be asked now, although they may be running. */
  outOfReach?: readonly string[];
  clocks?: HealthyInspection['clocks'] | undefined;
  files?: HealthyInspection['files'] | undefined;
}

export async function inspectLab(
  { lab, clusterTopics, serviceAddresses, clientAddresses }: InspectedCluster,
  { isHealthy = false, skipped = [], outOfReach = [], clocks = {}, files = {} }: InspectOptions,
  signal: AbortSignal,
): Promise<Omit<OutageInspection, 'atMs'>> {
  const targets = lab.machines
    .filter(({ name }) => !skipped.includes(name))
    .map((machine) => {
      const isServer = serversIn(lab).includes(machine);
      const peers = isServer ? clientAddresses : serviceAddresses;
      return { machine, isServer, peers, filesSince: isHealthy ? ('now' as const) : clocks[machine.name] };
    });
  const all = await Promise.all(
    targets.map(async (target) => {
      const { machine } = target;
      const questions = questionsFor(target);
      if (outOfReach.includes(machine.name))
        return { ...target, ...notAsked(questions, { why: 'it was out of reach' }) };
      const [{ answers, reasons, wasAsked }, edits] = await Promise.all([
        ask(machine, questions, signal),
        askForEdits(machine, files, clocks[machine.name] ?? 0, signal),
      ]);
      return {
        ...target,
        wasAsked,
        answers: { ...answers, ...edits.answers },
        reasons: { ...reasons, ...edits.reasons },
      };
    }),
  );
  const asked = all.filter(({ wasAsked }) => wasAsked);
  const incomplete = all.filter(({ reasons }) => hasAny(reasons));
  const servers = asked.filter(({ isServer }) => isServer).map(({ machine }) => machine);
  const view = clusterTopics.includes('cib')
    ? await askPacemaker(servers, isHealthy ? [] : serviceAddresses, signal)
    : undefined;
  return {
    machines: Object.fromEntries(asked.map(({ machine, answers }) => [machine.name, answers])),
    ...(view && hasAny(view.answers) && { pacemaker: view.answers }),
    notKnown: {
      machines: Object.fromEntries(incomplete.map(({ machine, reasons }) => [machine.name, reasons])),
      ...(view && hasAny(view.reasons) && { pacemaker: view.reasons }),
      ...(view?.whyNoProof !== undefined && { scheduler: view.whyNoProof }),
    },
    proofs: view?.proofs ?? [],
  };
}

async function askForEdits(
  machine: InspectedMachine,
  healthy: HealthyInspection['files'],
  sinceSeconds: number,
  signal: AbortSignal,
): Promise<Findings> {
  if (!(machine.name in healthy)) return findingsOf({});
  const now = await readFiles(machine, sinceSeconds, signal);
  return findingsOf({ edit: isFailed(now) ? now : editsOf(machine.name, now, healthy) });
}

const hasAny = (byTopic: object): boolean => Object.keys(byTopic).length > 0;

async function readClocks(
  { machines }: InspectedCluster['lab'],
  signal: AbortSignal,
): Promise<Record<string, number>> {
  const clocks = await Promise.all(
    machines.map(async (machine) => {
      const result = await machine.exec('date +%s', { signal }).catch(ignoring(LabError));
      const seconds = Number.parseInt(result?.stdout ?? '');
      // Round up, so that a file that was written earlier in the same second does not count as changed.
      return Number.isNaN(seconds) ? [] : [[machine.name, seconds + 1] as const];
    }),
  );
  return Object.fromEntries(clocks.flat());
}
