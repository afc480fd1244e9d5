import type { RunningWriter } from '../../probe.ts';
import type { Inspections } from '../../results/cluster/inspection.ts';
import type { HealthyLine } from '../../results/record.ts';
import { stampOf } from '../../software/syslog.ts';
import { InterruptedError, ignoring } from '../../util/errors.ts';
import { watchCluster } from '../../run/observe/cluster-watch.ts';
import { inspectHealthy, inspectLab, type InspectedCluster } from '../../run/inspection/inspect-lab.ts';
import type { Journal } from '../../run/observe/journal.ts';
import { watchForOutages, type OutageInspector } from '../../run/observe/outage-inspector.ts';
import { optionOf } from '../clients/mounts.ts';
import type { Client } from '../clients/client.ts';
import { followServer, type FollowedServer } from './follow-server.ts';
import { journalReader } from './journal-events.ts';
import { drbdVersionOf, monitorsOf, type WatchedService } from './monitors.ts';
import { withVrrpTimers, type ServerFacts } from './server-facts.ts';
import { namedLogs } from './named-logs.ts';
import { newServerLog, type ServerLog } from './server-log.ts';
import { serverMachine, type ServerAccess } from './server-machine.ts';

/** Everything that lab sees of the servers. With no servers, it sees nothing, and asks nothing. */
export interface ServerWatch {
  readonly servers: readonly FollowedServer[];
  readonly log: ServerLog;
  readonly inspections: Inspections;
  /** The problems that the named log files had before the measurement. */
  readonly healthyLogs: HealthyLine[];
  /** When the cluster last did something, on the clock of the run. */
  readonly changedMs: number;
  /** Inspects the healthy cluster, and begins to follow the servers. @throws HostError */
  start(signal: AbortSignal): Promise<void>;
  /** From now on, an outage that comes to rest is inspected. */
  inspectOutages(writers: readonly RunningWriter[], signal: AbortSignal): void;
  /** Inspects an outage that still lasts, and then no more. */
  endInspections(): Promise<void>;
  stop(): Promise<void>;
}

export function serverWatch(
  access: ServerAccess,
  allFacts: readonly ServerFacts[],
  clients: readonly Client[],
  journal: Journal,
  inspectedClients = clients,
): ServerWatch {
  const servers: FollowedServer[] = [];
  const log = newServerLog();
  const names = allFacts.map(({ name }) => name);
  const watch = watchCluster(journal, names, undefined);
  const service = watchedService(allFacts, clients);
  const cluster = inspectedCluster(access, allFacts, inspectedClients, service);
  const readEntry = journalReader(allFacts, service.addresses);
  let healthy: Awaited<ReturnType<typeof inspectHealthy>> | undefined;
  let inspector: OutageInspector | undefined;
  const files = namedLogs(
    allFacts.map((each) => serverMachine(access, each)),
    access.logFiles ?? [],
  );
  const healthyLogs: HealthyLine[] = [];
  const readFiles = async (signal: AbortSignal): Promise<void> => {
    const answering = servers.filter(({ isAnswering }) => isAnswering).map(({ facts }) => facts.name);
    for (const { node, line } of await files.read(answering, signal)) {
      const clock = servers.find(({ facts }) => facts.name === node)?.boots.at(-1)?.clock;
      const readMs = journal.runStartMs + journal.nowMs();
      log.add(node, line, () => clock?.toHost(stampOf(line)?.guestMs ?? 0, readMs)?.hostMs);
    }
  };
  let inspecting: AbortSignal | undefined;

  return {
    servers,
    log,
    healthyLogs,
    get inspections() {
      return { healthy: healthy?.inspection ?? null, outages: inspector?.inspections ?? [] };
    },
    get changedMs() {
      return watch.changedMs;
    },
    start: async (signal) => {
      if (allFacts.length === 0) return;
      healthyLogs.push(...(await files.start(signal)));
      healthy = await inspectHealthy(cluster, signal);
      for (const facts of allFacts) {
        const options = { access, journal, log, monitors: monitorsOf(facts, service), readEntry };
        servers.push(await followServer(withVrrpTimers(facts, service.addresses), options, signal));
      }
    },
    inspectOutages: (writers, signal) => {
      if (allFacts.length === 0) return;
      inspecting = signal;
      const inspect = async (down: string[], stopped: AbortSignal): ReturnType<typeof inspectLab> => {
        await readFiles(stopped);
        // A client without a connection would answer much later, about another state.
        const silent = clients.filter(({ keeper }) => !keeper.isAnswering).map(({ name }) => name);
        return await inspectLab(
          cluster,
          { outOfReach: [...down, ...silent], clocks: healthy?.clocks },
          stopped,
        );
      };
      inspector = watchForOutages({ watch, writers, inspect, signal });
    },
    endInspections: async () => {
      await inspector?.beforeRepair();
      await inspector?.stop();
      if (inspecting !== undefined) await readFiles(inspecting).catch(ignoring(InterruptedError));
    },
    stop: async () => {
      await Promise.allSettled([inspector?.stop(), ...servers.map((server) => server.stop())]);
    },
  };
}

function watchedService(servers: readonly ServerFacts[], clients: readonly Client[]): WatchedService {
  const versions = clients.flatMap(({ folder }) => (folder ? (optionOf(folder.mount, 'vers') ?? []) : []));
  return {
    addresses: [...new Set(clients.flatMap(({ serviceAddress }) => serviceAddress ?? []))],
    hasNfs4: versions.some((version) => version.startsWith('4')),
    drbdVersion: drbdVersionOf(servers),
  };
}

function inspectedCluster(
  access: ServerAccess,
  servers: readonly ServerFacts[],
  clients: readonly Client[],
  { addresses }: WatchedService,
): InspectedCluster {
  const machines = [
    ...servers.map((each) => serverMachine(access, each)),
    ...clients.map(({ machine }) => machine),
  ];
  const nodes = servers.map(({ name }) => ({ name, role: 'server' as const }));
  return {
    lab: { machines, topology: { nodes } },
    clusterTopics: servers.flatMap(({ manager }) => manager.clusterTopics),
    serviceAddresses: addresses,
    clientAddresses: clients.flatMap(({ ownAddress }) => ownAddress ?? []),
  };
}
