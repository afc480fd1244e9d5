// One run on a Vagrant project: the faults of a lab, observed as `lab measure` observes.
import { measurementChecks } from '../../checks/parts/measurement-checks.ts';
import { serversOf } from '../../machines/topology.ts';
import type { Lab } from '../../provider.ts';
import { keepRulesOverReboots } from '../../providers/vagrant/guest-network/rules.ts';
import { isWriting, type Client } from '../../real-cluster/clients/client.ts';
import { findReaders } from '../../real-cluster/clients/find-readers.ts';
import { conclude, type Running } from '../../real-cluster/conclude.ts';
import { startMeasuring } from '../../real-cluster/measure-cluster.ts';
import { recordOfMeasurement } from '../../real-cluster/record/measurement-record.ts';
import type { Observations } from '../../real-cluster/record/observations.ts';
import type { MeasureRequest } from '../../real-cluster/request.ts';
import { readServerFacts } from '../../real-cluster/servers/server-facts.ts';
import { serverMachine } from '../../real-cluster/servers/server-machine.ts';
import { serverWatch } from '../../real-cluster/servers/watch-servers.ts';
import { repairWindow } from '../../results/clients/final-repair.ts';
import type { Measurement } from '../../results/measurement.ts';
import type { RunRecord } from '../../results/record.ts';
import { hostFacts } from '../../run/observe/host-facts.ts';
import { startHostLoad } from '../../run/observe/host-load.ts';
import { round, startJournal, type Journal } from '../../run/observe/journal.ts';
import { emptyRecord } from '../../run/record/build-record.ts';
import { droppedEventResults, judgeRun } from '../../run/record/judge-run.ts';
import { saveFacts, saveVerdict, type FinishedRun } from '../../run/record/save-record.ts';
import type { RunOptions } from '../../run/run-once.ts';
import { abortBy, type Abort } from '../../run/stage/abort.ts';
import { drawFaultDelay } from '../../run/stage/fault-delay.ts';
import type { ProjectScenario } from '../../project-scenario.ts';
import type { VagrantProject } from '../../stack/vagrant-project.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { ClientsBlockedError, NotRecoveredError, ignoring } from '../../util/errors.ts';
import { pause } from '../../util/time/wait.ts';
import { lagsOf } from '../machines/clocks.ts';
import type { KnownMachines } from '../machines/known-machines.ts';
import { activeServer } from '../targets/active-server.ts';
import { checkedTarget } from '../targets/inside-project.ts';
import { clientsBeside, cutOffWriterOf, openVisits, type Visits } from './cast.ts';
import { notCheckedOnProject, projectCautions, withClockJumps } from './cautions.ts';
import { openProjectStage, type OpenStage, type Played } from './project-stage.ts';
import type { Drill } from './drill.ts';
import { scenarioFiles } from '../../scenario.ts';

/** The machines as the snapshot has them, and what is to be measured on them. */
export interface RestoredProject {
  project: VagrantProject;
  known: KnownMachines;
  lab: Lab;
  request: MeasureRequest;
  /** How long a target may take until it works. */
  worksWithinMs: number;
}

interface Cast {
  victim: string;
  /** The value of the setting `on` that repeats this run. */
  on: string;
  clients: Client[];
  cutOff: Client | undefined;
  notChecked: Measurement['notChecked'];
}

/** lab does not know the cluster's timers. Most probe their peers at least this often. */
const assumedHeartbeatMs = 5000;

/**
 * Runs a scenario once, and saves its record.
 * @throws HostError if a target does not work; InterruptedError, after it has saved what it has seen
 */
export async function runScenario(
  restored: RestoredProject,
  drill: Drill,
  options: RunOptions,
): Promise<FinishedRun> {
  const { project, known, lab, request } = restored;
  const { progress, signal, repeat } = options;
  await using visits = openVisits(request, progress, signal);
  const cast = await progress.step('check the targets', () => castOf(restored, drill, visits, signal));
  if (cast.on !== drill.on)
    progress.note('lab cannot tell which server is active, so it breaks each in turn');

  const lagsBefore = await lagsOf(lab, signal);
  await using observing = new AsyncDisposableStack();
  const running = await startObserving(restored, drill, cast, observing, options);
  const { journal, servers } = running;
  const readHostFacts = hostFacts(lab);
  const load = await startHostLoad(lab, journal);
  observing.defer(async () => {
    await load.stop();
  });
  const blow = repeat === undefined ? null : drawFaultDelay(assumedHeartbeatMs, drill.scenario.name, repeat);
  await pause(blow?.waitMs ?? 0, signal);

  const { settings } = drill.spec;
  const { cutOff } = cast;
  const opened = openProjectStage({
    project,
    machines: known.machines,
    lab,
    settings,
    running,
    cutOff,
    progress,
    signal,
  });
  const beganMs = journal.nowMs();
  const abort = await play(drill.steps, cast.victim, opened, journal, signal);
  const conclusion = await conclude(request, running, progress, signal);
  await servers.stop();

  const { played } = opened;
  const seen: Observations = {
    ...running,
    ...conclusion,
    request,
    beganMs,
    windows: played.windows,
    endedBy: signal.aborted ? 'interrupt' : 'quiet',
    cutShortBy: undefined,
    command: null,
    clientOutputFile: undefined,
    leftovers: [],
  };
  const { facts: measured, files } = recordOfMeasurement(seen);
  const observed: RunRecord = {
    ...withScenario(measured, restored, drill, cast, played),
    blow,
    broken: abort?.reason ?? measured.broken,
    host: readHostFacts(),
    load: { watchdogs: [], late: [], ...(await load.stop()) },
  };
  const judged = (each: RunRecord): RunRecord =>
    judgeRun(each, measurementChecks(each), droppedEventResults(journal));
  const isIntact = ({ name }: { name: string }): boolean =>
    played.faults.every(({ node, healedMs }) => node !== name || healedMs !== null);
  const lagsAfter = await lagsOf({ machines: signal.aborted ? [] : lab.machines.filter(isIntact) });
  const facts = withClockJumps(observed, lagsBefore, lagsAfter, (each) => judged(each).verdict === 'fail');
  const directory = await saveFacts(facts, files, options);
  const record = judged(facts);
  await saveVerdict({ record, directory }, abort?.fatal, options);
  return { record, directory };
}

async function castOf(
  { known, lab, request, worksWithinMs }: RestoredProject,
  { steps, on }: Drill,
  visits: Visits,
  signal: AbortSignal,
): Promise<Cast> {
  const all = await awaitAll(request.targets.map((target) => visits.prepare(target, worksWithinMs)));
  const asksActive = on === 'active' && steps.hasVictim;
  const active = asksActive ? await activeServer(lab, known.machines, all, { signal }) : undefined;
  const servers = serversOf(lab.topology).map(({ name }) => name);
  const victim = active ?? (on === 'active' ? (servers[0] ?? '') : on);
  const clients = clientsBeside(steps.hasVictim ? victim : undefined, all);
  const cast = {
    victim,
    on: asksActive && active === undefined ? victim : on,
    clients,
    cutOff: undefined,
    notChecked: [],
  };
  const partition = steps.partition?.(victim, servers);
  if (partition === undefined) return cast;
  const writer = await cutOffWriterOf(partition, clients, visits, (target) =>
    checkedTarget(target, lab, known.machines, signal),
  );
  if ('notChecked' in writer) return { ...cast, notChecked: [writer.notChecked] };
  return { ...cast, clients: [...new Set([...clients, writer.client])], cutOff: writer.client };
}

/** Follows the servers' journals, and starts the writers. */
async function startObserving(
  { lab, request }: RestoredProject,
  { steps }: Drill,
  { clients, cutOff }: Cast,
  observing: AsyncDisposableStack,
  { progress, signal }: RunOptions,
): Promise<Running> {
  const { access } = request;
  // A server that is fenced in a partition must not come back without it.
  if (steps.partition !== undefined)
    await awaitAll(lab.machines.map((each) => keepRulesOverReboots(each, signal)));
  const serverFacts = await awaitAll(
    request.servers.map((server) => readServerFacts(server, serverMachine(access, server), signal)),
  );
  const readers = await findReaders(clients.filter(isWriting), signal);
  const journal = startJournal();
  // What changes on this host is the work of the hypervisor.
  const inGuests = clients.filter(({ target }) => target.destination !== undefined);
  const watch = serverWatch(access, serverFacts, clients, journal, inGuests);
  const servers = observing.adopt(watch, (each) => each.stop());
  const prepared = { clients, readers, serverFacts, testsLock: cutOff === undefined };
  const running = await startMeasuring(
    request,
    prepared,
    { journal, servers },
    { progress, abandon: signal },
  );
  const awaited = [...running.writers, ...running.callers].filter(({ client }) => client !== cutOff);
  servers.inspectOutages(
    awaited.map(({ writer }) => writer),
    signal,
  );
  return running;
}

/** If the cluster does not recover, lab repairs it, so that the writes can be read back. */
async function play(
  steps: ProjectScenario,
  victim: string,
  { stage, played, healAll }: OpenStage,
  journal: Journal,
  signal: AbortSignal,
): Promise<Abort | undefined> {
  try {
    await steps.run(stage, victim).catch(async (error: unknown) => {
      if (!(error instanceof NotRecoveredError)) throw error;
      journal.note({ source: 'lab', kind: 'not-recovered', text: error.message });
      if (played.faults.every(({ healedMs }) => healedMs !== null)) return;
      stage.window(repairWindow, 'everything is repaired');
      await healAll();
      await stage.recover().catch(ignoring(ClientsBlockedError));
    });
    return undefined;
  } catch (error) {
    const abort = abortBy(error, signal, undefined);
    journal.note({ source: 'lab', kind: 'broken', text: abort.reason });
    return abort;
  }
}

/** Adds what a measurement of a real cluster lacks. */
function withScenario(
  measured: RunRecord,
  { project, known, lab, request }: RestoredProject,
  { spec, scenario }: Drill,
  cast: Cast,
  { faults, health, cautions, windows }: Played,
): RunRecord {
  const settings = { ...spec.settings, on: cast.on };
  const { id, stack, provider, rerun } = emptyRecord({ ...spec, settings }, scenario, null);
  // The title of a built-in scenario describes its steps on the stacks that lab builds.
  const title = scenarioFiles.has(scenario)
    ? scenario.title
    : windows.map((each) => each.title).join('; then ');
  const { measurement, durationMs } = measured;
  const followed = request.servers.map(({ name }) => name);
  const notChecked = notCheckedOnProject(project, {
    unfollowed: serversOf(lab.topology).flatMap(({ name }) => (followed.includes(name) ? [] : name)),
    hasAskedHealth: health.length > 0,
    mountTypes: cast.clients.flatMap(({ folder }) => folder?.mount.type ?? []),
    hasSkippedLock: cast.cutOff?.folder !== undefined,
  });
  // The snapshot ends a fault that the scenario has left in place.
  const atEnd = { healedMs: round(durationMs), healedAt: new Date().toISOString() };
  return {
    ...measured,
    id,
    stack,
    provider,
    rerun,
    title,
    scenario: scenario.name,
    accelerator: lab.accelerator,
    settings: { ...measured.settings, ...settings },
    faults: faults.map((fault) => (fault.healedMs === null ? { ...fault, ...atEnd } : fault)),
    final: health.length === 0 ? null : { active: [], expectedActive: '', health, replicas: null },
    measurement: measurement && {
      ...measurement,
      cautions: [...measurement.cautions, ...cautions, ...projectCautions(project, known, faults)],
      notChecked: [...cast.notChecked, ...notChecked, ...measurement.notChecked],
    },
  };
}
