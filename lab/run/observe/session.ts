import type { RunningWriter, StartWriter, WriterData } from '../../probe.ts';
import type { Lab } from '../../provider.ts';
import type { RunRecord } from '../../results/record.ts';
import { clientsOf } from '../../machines/topology.ts';
import { together } from '../../util/concurrent.ts';
import { applicationsOf, type Applications } from '../writers/applications.ts';
import { startLockWatch, type LockWatch, type StartLockWatch } from '../writers/lock-watch.ts';
import { startWriter } from '../writers/start-writer.ts';
import type { Journal } from './journal.ts';
import type { LabSpec } from '../cluster/spec.ts';
import { startWatchdogs, type Watchdogs } from './watchdogs.ts';
import { startObservers, type Observers } from './observers.ts';
import { join } from 'node:path';
import { HostError } from '../../util/errors.ts';
import { watchConsoles } from './consoles.ts';
import { hostFacts } from './host-facts.ts';
import { ensureRunning } from '../writers/writer-waits.ts';
import { mainWorkload, serviceOfClient } from '../../stack/lookups.ts';

/** Starts the programs that run on the clients. */
export interface ClientPrograms {
  startWriter: StartWriter;
  /** If unset, file locks are not tested. */
  startLockWatch?: StartLockWatch;
}

interface SessionParts {
  spec: LabSpec;
  lab: Lab;
  journal: Journal;
  /** Default: the real writers and the real lock test. */
  clients?: ClientPrograms | undefined;
  /** Folder for packet captures; without it there are none. */
  captureFolder: string | undefined;
}

/**
 * What runs in the background of a scenario: monitors, packet captures, a client with a file lock, and the
 * writers.
 */
export interface Session {
  /** Starts everything, and returns what `openStage` needs to build the scenario's API. */
  start(signal: AbortSignal): Promise<RunningSession>;
  /** Waits until the clients have found out whether the file lock survived. */
  checkLock(timeoutMs: number, signal: AbortSignal): Promise<void>;
  stopWriters(options: { hurry: boolean }): Promise<readonly WriterData[]>;
  /** Stops whatever was started, even if `start` failed halfway. */
  close(options: { hurry: boolean }): Promise<SessionResult>;
  /** Returns the facts about the host, with its load since the session was opened. */
  readHostFacts: () => Record<string, string>;
}

export interface RunningSession {
  observers: Pick<Observers, 'leave' | 'rejoin'>;
  writers: readonly RunningWriter[];
  applications: Applications;
  /** Checks the consoles for servers that have halted themselves or crashed. */
  noteCrashes: () => Promise<void>;
}

interface SessionResult extends Pick<RunRecord, 'load' | 'locks' | 'applications'> {
  data: readonly WriterData[];
  pcaps: string[];
}

export async function openSession(parts: SessionParts): Promise<Session> {
  const { spec, lab, journal, clients = { startWriter, startLockWatch }, captureFolder } = parts;
  const { stack, settings } = spec;
  const readHostFacts = hostFacts(lab);
  const noteCrashes = await watchConsoles(lab, journal);
  const writers: RunningWriter[] = [];
  let observers: Observers | undefined;
  let watchdogs: Watchdogs | undefined;
  let lock: LockWatch | undefined;
  let stopCaptures: (() => Promise<string[]>) | undefined;
  let data: readonly WriterData[] | undefined;
  const applications = applicationsOf(lab, stack, settings, journal.runStartMs);
  return {
    start: async (signal) => {
      const workload = mainWorkload(stack, settings);
      const { runStartMs } = journal;
      observers = await startObservers(lab, spec, stack.service(), journal);
      // Skip the watchdogs in virtual time, where a busy host cannot affect the machines.
      if (lab.accelerator !== 'virtual') watchdogs = await startWatchdogs(lab, journal);
      lock = await clients.startLockWatch?.(lab, workload, { runStartMs, signal });
      if (captureFolder !== undefined) stopCaptures = await startCaptures(lab, captureFolder);
      for (const { name } of clientsOf(lab.topology)) {
        const service = serviceOfClient(stack, settings, name);
        writers.push(await clients.startWriter(lab, name, service.workload, runStartMs));
      }
      await applications.start(signal);
      return { observers: combineObservers(observers, watchdogs), writers, applications, noteCrashes };
    },

    checkLock: async (timeoutMs, signal) => {
      await lock?.conclude({ timeoutMs, signal });
    },

    stopWriters: async (options) => {
      ensureRunning(writers);
      data = await together(writers.map((writer) => () => writer.stop(options)));
      return data;
    },

    close: async ({ hurry }) => {
      const results = await applications.stop();
      data ??= await salvage(writers, hurry);
      const locks = (await lock?.stop()) ?? null;
      const load = (await watchdogs?.stop()) ?? null;
      await observers?.stop({ hurry });
      const pcaps = (await stopCaptures?.().catch(() => [])) ?? [];
      await noteCrashes();
      return { data, locks, load, pcaps, ...(results.length > 0 && { applications: results }) };
    },

    readHostFacts,
  };
}

/** Makes the observers and the watchdogs leave and rejoin a node together. */
function combineObservers(
  observers: Observers,
  watchdogs: Watchdogs | undefined,
): RunningSession['observers'] {
  return {
    leave: (node) => {
      observers.leave(node);
      watchdogs?.leave(node);
    },
    rejoin: async (node) => {
      await observers.rejoin(node);
      await watchdogs?.rejoin(node);
    },
  };
}

/** Stops the writers of a run that broke, and returns the data of those that still answer. */
async function salvage(writers: readonly RunningWriter[], hurry: boolean): Promise<WriterData[]> {
  const stopped = await Promise.allSettled(writers.map((writer) => writer.stop({ hurry })));
  return stopped.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
}

/**
 * Captures every frame of every network into `<folder>/<network>.pcap`. The returned function stops that, and
 * lists the files.
 * @throws HostError if the provider does not support it
 */
async function startCaptures(lab: Lab, folder: string): Promise<() => Promise<string[]>> {
  const { fabric } = lab;
  if (fabric === undefined)
    throw new HostError(
      `${lab.provider} does not support frame capture`,
      'omit --pcap, or use --provider qemu',
    );
  const networks = lab.topology.networks.map(({ name }) => ({ name, file: `${name}.pcap` }));
  const ids = await Promise.all(
    networks.map(({ name, file }) => fabric.startCapture(name, join(folder, file))),
  );
  return async () => {
    await Promise.all(ids.map((id) => fabric.stopCapture(id)));
    return networks.map(({ file }) => file);
  };
}
