import { withPhases } from '../../explain/phases.ts';
import type { WriterData } from '../../probe.ts';
import type { Lab } from '../../provider.ts';
import { eventsDuring, type TimelineEvent } from '../../results/events/timeline.ts';
import { inSeconds } from '../../results/figures.ts';
import type { RunRecord, Window } from '../../results/record.ts';
import type { Scenario } from '../../scenario.ts';
import { isLog, logsOfRun } from '../../software/run-logs.ts';
import type { ReadBackResult } from '../../stack.ts';
import { serviceOfClient } from '../../stack/lookups.ts';
import { holdingPeriodsOf, withUncertainty } from '../analysis/service-holders.ts';
import { clusterFactsOf } from '../cluster/cluster-facts.ts';
import type { LabSpec } from '../cluster/spec.ts';
import { round, type Journal } from '../observe/journal.ts';
import type { OpenedWindow } from '../stage/stage-windows.ts';
import type { StageResult } from '../stage/stage.ts';
import type { Described, MeasuredWriter, Observed } from './build-record.ts';
import { identityOfRun } from './identity.ts';
import { measureWindow } from './measure-window.ts';
import { predictWindow } from './window-timing.ts';
import { budgetOf, additionalServiceBudget } from './window-budget.ts';

export interface RunMaterial extends Pick<RunRecord, 'final' | 'versions' | 'blow' | 'load' | 'locks'> {
  spec: LabSpec;
  scenario: Scenario;
  isTrial: boolean;
  lab: Lab;
  journal: Journal;
  data: readonly WriterData[];
  readBacks: ReadBackResult | null;
  applications?: RunRecord['applications'];
  inspections?: RunRecord['inspections'];
  hostFacts: Record<string, string>;
  stage: StageResult;
  /** The contents of the collected log files, by path. */
  logs: ReadonlyMap<string, string>;
  pcaps: readonly string[];
}

/** Returns what was seen on a cluster that lab has built. */
export function observedOnBuilt(material: RunMaterial): Observed {
  const { spec, scenario, isTrial, journal, data, readBacks, locks, applications, logs } = material;
  return {
    identity: { ...identityOfRun(spec, scenario, journal.startedAt), ...(isTrial && { isTrial }) },
    writers: data.map((writer) => withService(writer, spec)),
    readBacks,
    locks,
    applications,
    logs,
    describe: (run) => describe(material, run),
    withExpectations: (facts) => withExpectations(facts, material),
  };
}

function withService(writer: WriterData, { stack, settings }: LabSpec): MeasuredWriter {
  const service = serviceOfClient(stack, settings, writer.client);
  const isOneOfSeveral = stack.services(settings).length > 1 && service.clients.includes(writer.client);
  return { ...writer, workload: service.workload.kind, ...(isOneOfSeveral && { service: service.title }) };
}

function describe(material: RunMaterial, run: Pick<RunRecord, 'events' | 'durationMs'>): Described {
  const { spec, lab, stage, inspections } = material;
  const { events, durationMs } = run;
  return {
    accelerator: lab.accelerator,
    cluster: clusterFactsOf(spec, lab.topology, events),
    // The random delay before the first fault.
    blow: material.blow,
    faults: stage.faults.map((fault) => ({
      ...fault,
      proof: [...fault.proof, ...detectionEvidence(fault, events)],
    })),
    windows: stage.windows.map((opened) => windowOf(opened, material, events)),
    tenures: holdingPeriodsOf(events, durationMs).map((period) =>
      lab.accelerator === 'virtual' ? withUncertainty(period, events) : period,
    ),
    final: material.final,
    ...logLinesOf(material, run),
    ...(inspections !== undefined && inspections.outages.length > 0 && { inspections }),
    clocks: lab.machines.map((machine) => ({
      node: machine.name,
      readings: machine.wallClock.count,
      uncertaintyMs: round(machine.wallClock.uncertaintyMs ?? 1e6),
    })),
    versions: material.versions,
    host: material.hostFacts,
    load: material.load,
    files: [...material.logs.keys(), ...material.pcaps],
  };
}

/**
 * Adds what only the stack knows about each stall: its prediction, and in virtual time the tighter budget
 * that follows from its phases.
 */
function withExpectations(facts: RunRecord, { spec, lab, stage }: RunMaterial): RunRecord {
  const { stack, settings } = spec;
  const windows = withPhases(facts).windows.map((window, n) => {
    const opened = stage.windows[n];
    if (opened === undefined) return window;
    return {
      ...window,
      budget: budgetOf(opened, spec, lab.accelerator === 'virtual' ? window.phases : undefined),
      prediction: predictWindow(opened, stack, settings),
    };
  });
  return { ...facts, windows, phases: windows[0]?.phases ?? [] };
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

function windowOf(
  window: OpenedWindow,
  { data, spec }: RunMaterial,
  events: readonly TimelineEvent[],
): Window {
  const additionalServices = spec.stack.services(spec.settings).slice(1);
  // The second before the window counts, because a stall that began just before it is counted in full.
  const inWindow = eventsDuring(events, { startMs: window.startMs - 1000, endMs: window.endMs });
  const writers = data.map((writer) => {
    const service = additionalServices.find(({ clients }) => clients.includes(writer.client));
    return { ...writer, budget: service && additionalServiceBudget(service, window, spec, inWindow) };
  });
  return measureWindow(window, writers, budgetOf(window, spec, undefined));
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
