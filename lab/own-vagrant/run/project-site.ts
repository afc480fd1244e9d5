// One run on a Vagrant project: the faults of a lab, observed as `lab measure` observes.
import { measurementChecks } from '../../checks/parts/measurement-checks.ts';
import { serviceStays } from '../../checks/service-stays.ts';
import { serversOf } from '../../machines/topology.ts';
import { keepRulesOverReboots } from '../../providers/vagrant/guest-network/rules.ts';
import { isWriting } from '../../real-cluster/clients/client.ts';
import { findReaders } from '../../real-cluster/clients/find-readers.ts';
import { conclude, type Running } from '../../real-cluster/conclude.ts';
import { startMeasuring } from '../../real-cluster/measure-cluster.ts';
import { observedInMeasurement } from '../../real-cluster/record/measurement-record.ts';
import type { Observations } from '../../real-cluster/record/observations.ts';
import { readServerFacts } from '../../real-cluster/servers/server-facts.ts';
import { serverMachine } from '../../real-cluster/servers/server-machine.ts';
import { serverWatch } from '../../real-cluster/servers/watch-servers.ts';
import type { RunRecord } from '../../results/record.ts';
import { makeRun } from '../../run/make-run.ts';
import { hostFacts } from '../../run/observe/host-facts.ts';
import { startHostLoad } from '../../run/observe/host-load.ts';
import { round, startJournal } from '../../run/observe/journal.ts';
import type { Described } from '../../run/record/build-record.ts';
import { identityOfRun, type RunIdentity } from '../../run/record/identity.ts';
import { saveAndJudge, type FinishedRun } from '../../run/record/save-record.ts';
import type { RunOptions } from '../../run/run-once.ts';
import type { Site } from '../../run/site.ts';
import { delayFirstFault, drawFaultDelay } from '../../run/stage/fault-delay.ts';
import { scenarioFiles, type BasicStage } from '../../scenario.ts';
import { awaitAll } from '../../util/concurrent.ts';
import { lagsOf } from '../machines/clocks.ts';
import { castOf, openVisits, type Cast, type RestoredProject } from './cast.ts';
import { notCheckedOnProject, projectCautions, withClockJumps } from './cautions.ts';
import type { Drill } from './drill.ts';
import { openProjectStage, type Played } from './project-stage.ts';

/** lab does not know the cluster's timers. Most probe their peers at least this often. */
const assumedHeartbeatMs = 5000;

/**
 * Runs a scenario once, and saves its record.
 * @throws HostError if a target does not work; InterruptedError, after it has saved what it has seen
 */
export async function runOnProject(
  restored: RestoredProject,
  drill: Drill,
  options: RunOptions,
): Promise<FinishedRun> {
  const { lab, request } = restored;
  const { progress, signal } = options;
  await using visits = openVisits(request, progress, signal);
  const cast = await progress.step('check the targets', () => castOf(restored, drill, visits, signal));
  if (cast.on !== drill.on)
    progress.note('lab cannot tell which server is active, so it breaks each in turn');

  const lagsBefore = await lagsOf(lab, signal);
  await using observing = new AsyncDisposableStack();
  const { site, played } = await projectSite(restored, drill, cast, observing, options);
  const made = await makeRun(site, drill.scenario, options);

  const isIntact = ({ name }: { name: string }): boolean =>
    played.faults.every(({ node, healedMs }) => node !== name || healedMs !== null);
  const lagsAfter = await lagsOf({ machines: signal.aborted ? [] : lab.machines.filter(isIntact) });
  const fails = (facts: RunRecord): boolean => made.judge(facts).verdict === 'fail';
  return await saveAndJudge(
    { ...made, facts: withClockJumps(made.facts, lagsBefore, lagsAfter, fails) },
    options,
  );
}

async function projectSite(
  restored: RestoredProject,
  drill: Drill,
  cast: Cast,
  observing: AsyncDisposableStack,
  options: RunOptions,
): Promise<{ site: Site<BasicStage>; played: Played }> {
  const { project, known, lab, request } = restored;
  const { progress, signal, repeat } = options;
  const { scenario, spec } = drill;
  const running = await startObserving(restored, drill, cast, observing, options);
  const { journal } = running;
  const readHostFacts = hostFacts(lab);
  const hostLoad = await startHostLoad(lab, journal);
  observing.defer(async () => {
    await hostLoad.stop();
  });
  const blow = repeat === undefined ? null : drawFaultDelay(assumedHeartbeatMs, scenario.name, repeat);
  const { roles, cutOff } = cast;
  const parts = { project, machines: known.machines, lab, settings: spec.settings, running, roles, cutOff };
  const { played, ...opened } = openProjectStage({ ...parts, progress, signal });
  const beganMs = journal.nowMs();

  const site: Site<BasicStage> = {
    journal,
    broken: lab.broken,
    checksOf: (record) => measurementChecks(record, scenario.checks),
    openStage: () =>
      Promise.resolve({ ...opened, stage: delayFirstFault(opened.stage, blow, journal, signal) }),
    close: async () => {
      const conclusion = await conclude(request, running, progress, signal);
      await running.servers.stop();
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
      const observed = observedInMeasurement(seen, identityOf(drill, cast, played, journal.startedAt));
      const ofHost = {
        blow,
        host: readHostFacts(),
        load: { watchdogs: [], late: [], ...(await hostLoad.stop()) },
      };
      return {
        ...observed,
        describe: (run) => {
          const measured = observed.describe(run);
          return {
            ...measured,
            ...ofHost,
            ...ofScenario({ ...run, ...measured }, restored, drill, cast, played),
          };
        },
      };
    },
  };
  return { site, played };
}

/** Follows the servers' journals, and starts the writers. */
async function startObserving(
  { lab, request }: RestoredProject,
  { scenario }: Drill,
  { clients, cutOff }: Cast,
  observing: AsyncDisposableStack,
  { progress, signal }: RunOptions,
): Promise<Running> {
  const { access } = request;
  // A server that is fenced in a partition must not come back without it.
  if (scenario.withoutModel.cutsOff !== undefined)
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

function identityOf(
  { spec, scenario }: Drill,
  { on }: Cast,
  { windows }: Played,
  startedAt: Date,
): RunIdentity {
  const identity = identityOfRun({ ...spec, settings: { ...spec.settings, on } }, scenario, startedAt);
  // The title of a built-in scenario describes its steps on the stacks that lab builds.
  const title = scenarioFiles.has(scenario)
    ? scenario.title
    : windows.map((each) => each.title).join('; then ');
  return { ...identity, title };
}

/** Returns what a measurement of a real cluster lacks. */
function ofScenario(
  { measurement, durationMs }: Pick<RunRecord, 'measurement' | 'durationMs'>,
  { project, known, lab, request }: RestoredProject,
  { scenario }: Drill,
  cast: Cast,
  played: Played,
): Pick<Described, 'accelerator' | 'faults' | 'final' | 'measurement'> {
  const { faults, cautions } = played;
  const health = played.health();
  const followed = request.servers.map(({ name }) => name);
  const notChecked = notCheckedOnProject(project, {
    unfollowed: serversOf(lab.topology).flatMap(({ name }) => (followed.includes(name) ? [] : name)),
    hasAskedHealth: health.length > 0,
    mountTypes: cast.clients.flatMap(({ folder }) => folder?.mount.type ?? []),
    expectsNoTakeover: scenario.checks.includes(serviceStays),
    hasSkippedLock: cast.cutOff?.folder !== undefined,
  });
  // The snapshot ends a fault that the scenario has left in place.
  const atEnd = { healedMs: round(durationMs), healedAt: new Date().toISOString() };
  return {
    accelerator: lab.accelerator,
    faults: faults.map((fault) => (fault.healedMs === null ? { ...fault, ...atEnd } : fault)),
    final: health.length === 0 ? null : { active: [], expectedActive: '', health, replicas: null },
    measurement: measurement && {
      ...measurement,
      cautions: [...measurement.cautions, ...cautions, ...projectCautions(project, known, faults)],
      notChecked: [...cast.notChecked, ...notChecked, ...measurement.notChecked],
    },
  };
}
