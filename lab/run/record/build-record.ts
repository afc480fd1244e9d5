import { randomBytes } from 'node:crypto';
import { withPhases } from '../../explain/phases.ts';
import { isLog, logsOfRun } from '../../software/run-logs.ts';
import { readBacksOf } from '../writers/written-records.ts';
import type { WriterData } from '../../probe.ts';
import type { Lab } from '../../provider.ts';
import { recordSchema, type ClientResult, type RunRecord, type Window } from '../../results/record.ts';
import { scenarioFiles, type Scenario } from '../../scenario.ts';
import type { ReadBackResult } from '../../stack.ts';
import { failingStretches, longestStall } from '../../results/clients/stall.ts';
import { holdingPeriodsOf, withUncertainty } from '../analysis/service-holders.ts';
import { eventsDuring, type TimelineEvent } from '../../results/events/timeline.ts';
import { idTime } from '../../util/ids/id-time.ts';
import { noClusterFacts } from '../../results/cluster/cluster-facts.ts';
import { clusterFactsOf } from '../cluster/cluster-facts.ts';
import { round, type Journal } from '../observe/journal.ts';
import { predictWindow } from './predict-window.ts';
import type { LabSpec } from '../cluster/spec.ts';
import type { OpenedWindow } from '../stage/stage-windows.ts';
import type { StageResult } from '../stage/stage.ts';
import { budgetOf, additionalServiceBudget } from './window-budget.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import { highest, inSeconds } from '../../results/figures.ts';
import { applicationSettings } from '../../stack/application-settings.ts';
import { serviceOfClient } from '../../stack/lookups.ts';

export interface RunMaterial extends Pick<
  RunRecord,
  'final' | 'versions' | 'broken' | 'blow' | 'load' | 'locks' | 'files'
> {
  spec: LabSpec;
  scenario: Scenario;
  lab: Lab;
  journal: Journal;
  data: readonly WriterData[];
  readBacks: ReadBackResult | null;
  applications?: RunRecord['applications'];
  earlier: readonly RunRecord[];
  inspections?: RunRecord['inspections'];
  hostFacts: Record<string, string>;
  stage: StageResult;
  /** The contents of the collected log files, by path. */
  logs: ReadonlyMap<string, string>;
}

/**
 * Adds what only the stack knows about each stall: its prediction, and in virtual time the tighter budget
 * that follows from its phases.
 */
export function withExpectations(facts: RunRecord, { spec, lab, stage, earlier }: RunMaterial): RunRecord {
  const { stack, settings } = spec;
  const windows = withPhases(facts).windows.map((window, n) => {
    const opened = stage.windows[n];
    if (opened === undefined) return window;
    return {
      ...window,
      budget: budgetOf(opened, spec, lab.accelerator === 'virtual' ? window.phases : undefined),
      prediction: predictWindow(opened, { stack, settings, record: facts }, earlier),
    };
  });
  return { ...facts, windows, phases: windows[0]?.phases ?? [] };
}

/**
 * Returns what was seen in a run: its events, writes, stalls and inspections. Nothing is explained or judged
 * yet.
 */
export function recordOfFacts(material: RunMaterial): RunRecord {
  const { spec, scenario, lab, journal, data, stage, hostFacts, inspections } = material;
  const { stack, settings } = spec;
  const events = [
    ...journal.events,
    ...writerEvents(data, material.broken),
    ...lockEvents(material.locks),
  ].sort((a, b) => a.atMs - b.atMs);
  const windows = stage.windows.map((opened) => measureWindow(opened, material, events));
  const durationMs = round(journal.nowMs());
  return {
    ...emptyRecord(spec, scenario, material.broken),
    accelerator: lab.accelerator,
    cluster: clusterFactsOf(spec, lab.topology, events),
    id: runId(journal.startedAt, spec, scenario),
    // The random delay before the first fault.
    blow: material.blow,
    startedAt: journal.startedAt.toISOString(),
    durationMs,
    stallSeconds: windows[0]?.stallSeconds ?? null,
    clients: data.map((writer) => {
      const service = serviceOfClient(stack, settings, writer.client);
      const isOneOfSeveral = stack.services(settings).length > 1 && service.clients.includes(writer.client);
      return {
        ...clientResult(writer, material.readBacks, windows),
        ...(isOneOfSeveral && { service: service.title }),
        workload: service.workload.kind,
      };
    }),
    ...(material.applications && { applications: material.applications }),
    faults: stage.faults.map((fault) => ({
      ...fault,
      proof: [...fault.proof, ...detectionEvidence(fault, events)],
    })),
    windows,
    tenures: holdingPeriodsOf(events, durationMs).map((period) =>
      lab.accelerator === 'virtual' ? withUncertainty(period, events) : period,
    ),
    final: material.final,
    events,
    ...logLinesOf(material, { events, durationMs }),
    ...(inspections !== undefined && inspections.outages.length > 0 && { inspections }),
    clocks: lab.machines.map((machine) => ({
      node: machine.name,
      readings: machine.wallClock.count,
      uncertaintyMs: round(machine.wallClock.uncertaintyMs ?? 1e6),
    })),
    versions: material.versions,
    host: hostFacts,
    load: material.load,
    locks: material.locks,
    files: material.files,
  };
}

function logLinesOf(
  { logs, journal, lab }: RunMaterial,
  run: Pick<RunRecord, 'events' | 'durationMs'>,
): Pick<RunRecord, 'logs' | 'healthyLogs'> {
  const syslogs = [...logs].filter(([file]) => isLog(file));
  return logsOfRun(run, [...syslogs, ...journal.lines], ({ node, atMs }) => {
    const machine = lab.machines.find(({ name }) => name === node);
    const hostTime = machine?.wallClock.toHost(atMs, journal.runStartMs);
    return hostTime && hostTime.hostMs - journal.runStartMs;
  });
}

/** Returns the record of a run that never began. */
export function emptyRecord(spec: LabSpec, scenario: Scenario, broken: string | null): RunRecord {
  const startedAt = new Date();
  const twin = spec.stack.twin?.(spec.settings);
  const file = scenarioFiles.get(scenario);
  return {
    schema: recordSchema,
    id: runId(startedAt, spec, scenario),
    stack: spec.stack.name,
    edition: 'current',
    provider: spec.provider.name,
    accelerator: 'none',
    lab: null,
    ...(twin && { twin: { ...twin, ...(file && { scenarioFile: file.path }) } }),
    cluster: noClusterFacts,
    rerun: {
      scenario: file?.path ?? scenario.name,
      stack: twin?.path ?? spec.ownStack?.file ?? spec.stack.name,
      set: settingsToRepeat(spec, twin?.set),
    },
    scenario: scenario.name,
    title: scenario.title,
    verdict: 'unknown',
    broken,
    startedAt: startedAt.toISOString(),
    durationMs: 0,
    settings: { ...spec.settings },
    blow: null,
    stallSeconds: null,
    clients: [],
    faults: [],
    phases: [],
    windows: [],
    tenures: [],
    final: null,
    checks: [],
    events: [],
    clocks: [],
    versions: {},
    host: {},
    load: null,
    locks: null,
    files: [],
  };
}

/** Returns the settings that differ from their defaults, as arguments of `--set`. */
function changedSettings({ stack, settings }: LabSpec): string[] {
  const defaults = new Map(stack.settings.map(({ name, defaults }) => [name, defaults.current]));
  return Object.entries(settings)
    .filter(([name, value]) => value !== defaults.get(name))
    .map(([name, value]) => `${name}=${String(value)}`);
}

/** A twin lists only the settings of its cluster, and not the load, the client or the length of a pause. */
function settingsToRepeat(spec: LabSpec, ofTwin: readonly string[] | undefined): string[] {
  const changed = changedSettings(spec);
  if (ofTwin === undefined) return changed;
  const isApplication = (each: string): boolean =>
    applicationSettings.some(({ name }) => each.startsWith(`${name}=`));
  return [...ofTwin, ...changed.filter(isApplication)];
}

/** Returns a unique id that sorts by time. */
function runId(startedAt: Date, spec: LabSpec, scenario: Scenario): string {
  return `${idTime(startedAt)}-${spec.stack.name}-${scenario.name}-${randomBytes(2).toString('hex')}`;
}

/** Returns the longest stall of each client in a window, without phases. */
function measureWindow(
  window: OpenedWindow,
  { data, spec }: RunMaterial,
  events: readonly TimelineEvent[],
): Window {
  const { name, title, startMs, endMs, without: ignoredClient } = window;
  const additionalServices = spec.stack.services(spec.settings).slice(1);
  const inWindow = eventsOfWindow(window, events);
  const stalls = data.flatMap((writer): Window['stalls'] => {
    if (writer.client === ignoredClient) return [];
    const stall = longestStall(writer.samples, writer.intervalMs, { fromMs: startMs, toMs: endMs });
    if (stall === undefined) return [];
    const service = additionalServices.find(({ clients }) => clients.includes(writer.client));
    const own = service && { budget: additionalServiceBudget(service, window, spec, inWindow) };
    return [roundedStall({ client: writer.client, ...stall, ...own })];
  });
  const firstServiceStalls = stalls.filter(({ budget }) => budget === undefined);
  const worst = highest(firstServiceStalls, ({ seconds }) => seconds);
  return {
    name,
    title,
    startMs,
    endMs,
    stalls,
    ...(ignoredClient !== undefined && { without: ignoredClient }),
    worst: worst?.client ?? null,
    stallSeconds: worst?.seconds ?? null,
    phases: [],
    budget: budgetOf(window, spec, undefined),
    prediction: null,
  };
}

export function roundedStall(stall: Window['stalls'][number]): Window['stalls'][number] {
  const { seconds, startMs, endMs } = stall;
  return { ...stall, seconds: round(seconds * 1000) / 1000, startMs: round(startMs), endMs: round(endMs) };
}

/** Includes the second before the window, because a stall that began just before it is counted in full. */
function eventsOfWindow({ startMs, endMs }: OpenedWindow, events: readonly TimelineEvent[]): TimelineEvent[] {
  return eventsDuring(events, { startMs: startMs - 1000, endMs });
}

export function clientResult(
  writer: WriterData,
  readBacks: Pick<ReadBackResult, 'texts'> | null,
  windows: readonly Window[],
): Omit<ClientResult, 'workload'> {
  const samples = [...writer.samples].sort((a, b) => a.dueMs - b.dueMs);
  const errors: Record<string, number> = {};
  for (const { error } of samples) if (error !== null) errors[error] = (errors[error] ?? 0) + 1;
  const texts = (readBacks?.texts ?? []).filter(({ client }) => client === writer.client);
  const restarts = writer.restarts?.map(({ atMs }) => ({
    atMs: round(atMs),
    operation: samples.filter(({ dueMs }) => dueMs < atMs).length,
  }));
  return {
    name: writer.client,
    stallSeconds: windows[0]?.stalls.find((stall) => stall.client === writer.client)?.seconds ?? null,
    operations: samples.length,
    acknowledged: writer.ledger.length,
    errors,
    ...(writer.healthyStatuses && { healthyStatuses: writer.healthyStatuses.toSorted((a, b) => a - b) }),
    ...readBacksOf(writer, texts),
    failing: failingStretches(samples),
    samples: {
      intervalMs: writer.intervalMs,
      dueMs: samples.map((sample) => round(sample.dueMs)),
      startMs: samples.map((sample) => round(sample.startMs)),
      endMs: samples.map((sample) => round(sample.endMs)),
      error: samples.map((sample) => sample.error),
    },
    ...(restarts && { restarts }),
  };
}

/** Returns an event that a client reported, or nothing if it did not happen. */
function clientEvent(
  atMs: number | null,
  node: string | null,
  kind: EventKind,
  text: string,
): TimelineEvent[] {
  if (atMs === null || node === null) return [];
  return [{ atMs: round(atMs), uncertaintyMs: 0, source: 'probe', node, kind, text }];
}

export function writerEvents(data: readonly WriterData[], broken: string | null): TimelineEvent[] {
  return data.flatMap(({ client, samples, abandonedMs = null }) => [
    ...failingStretches(samples).flatMap(({ startMs, operations, error }) =>
      clientEvent(startMs, client, 'writes-fail', `${operations} writes fail with ${error}`),
    ),
    // In a run that broke, a silent writer may only have lost its connection to lab.
    ...(broken === null ? clientEvent(abandonedMs, client, 'write-hangs', 'the last write still hangs') : []),
  ]);
}

export function lockEvents(lock: RunRecord['locks']): TimelineEvent[] {
  if (lock === null) return [];
  const { holder } = lock;
  return [
    ...clientEvent(lock.takenMs, holder, 'lock-taken', `${holder ?? ''} takes a file lock`),
    ...clientEvent(lock.lostMs, lock.contender, 'lock-lost', lock.reason),
    ...clientEvent(lock.releasedMs, holder, 'lock-released', `${holder ?? ''} releases its file lock`),
  ];
}

/**
 * Returns how the other nodes noticed a fault: the first events from replication and from the cluster
 * manager.
 */
function detectionEvidence(fault: RunRecord['faults'][number], events: readonly TimelineEvent[]): string[] {
  const { injectedMs } = fault;
  if (injectedMs === null) return [];
  return ['replication-lost', 'peer-dead'].flatMap((kind) => {
    const event = events.find(
      (each) => each.kind === kind && each.atMs >= injectedMs && each.node !== fault.node,
    );
    if (event === undefined) return [];
    return `${event.node ?? 'the lab'} noticed after ${inSeconds(event.atMs - injectedMs)}: ${event.text} (${event.source})`;
  });
}
