import { addressOf, clientsOf, serversOf, type Topology } from '../../machines/topology.ts';
import {
  phaseTimerOf,
  type ClusterFacts,
  type ServiceFacts,
  type Step,
  type StepEnd,
  type TakeoverSteps,
} from '../../results/cluster/cluster-facts.ts';
import { sum } from '../../results/figures.ts';
import { disagreementsIn } from '../../results/as-written.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { Lab } from '../../provider.ts';
import type { PhaseMarker, Takeover } from '../../stack.ts';
import type { InspectedCluster } from '../inspection/inspect-lab.ts';
import type { LabSpec } from './spec.ts';
import { managerNamed } from '../../software/managers.ts';

/** Writes down what the stack knows about its cluster, so that a run can be explained without the stack. */
export function clusterFactsOf(
  spec: LabSpec,
  topology: Topology,
  events: readonly TimelineEvent[],
): ClusterFacts {
  const { stack, settings } = spec;
  return {
    manager: managerNamed(stack.manager(settings).name).name,
    detectionMs: longestDetectionMs(spec, topology),
    startupTimers: { ...stack.waits(settings).governedBy },
    services: servicesOf(spec, topology),
    clientAddresses: clientAddressesOf(spec, topology),
    takeovers: takeoversOf(spec, topology, events),
  };
}

export function inspectedClusterOf(spec: LabSpec, lab: Lab): InspectedCluster {
  return {
    lab,
    clusterTopics: managerNamed(spec.stack.manager(spec.settings).name).clusterTopics,
    serviceAddresses: servicesOf(spec, lab.topology).flatMap(({ addresses }) => addresses.slice(0, 1)),
    clientAddresses: Object.values(clientAddressesOf(spec, lab.topology)),
  };
}

function longestDetectionMs({ stack, settings }: LabSpec, topology: Topology): number | null {
  if (disagreementsIn(settings).length > 0) return null;
  const [from = '', to = ''] = serversOf(topology).map(({ name }) => name);
  const { terms } = stack.budget({ cause: 'node-lost', from, to, emulated: true }, settings);
  const seconds = terms.filter(({ phases }) => phases?.includes('detect')).map((term) => term.seconds);
  return seconds.length === 0 ? null : 1000 * sum(seconds);
}

function servicesOf({ stack, settings }: LabSpec, topology: Topology): ServiceFacts[] {
  const { address, furtherAddresses = [], tcpPort } = stack.service();
  const services = stack.services(settings);
  if (services.length === 1) {
    const clients = clientsOf(topology).map(({ name }) => name);
    const protocol = services[0].workload.kind;
    return [{ addresses: [address, ...furtherAddresses], port: tcpPort, protocol, clients, subjects: [] }];
  }
  return services.map((service) => ({
    addresses: [service.address],
    port: service.tcpPort ?? null,
    protocol: service.workload.kind,
    clients: [...service.clients],
    subjects: [...(service.subjects ?? [])],
  }));
}

function clientAddressesOf({ stack }: LabSpec, topology: Topology): Record<string, string> {
  const { network } = stack.service();
  return Object.fromEntries(
    clientsOf(topology).flatMap(({ name, nics }) => {
      const nic = nics.find((each) => each.network === network) ?? nics[0];
      const address = nic?.sendsFrom ?? nic?.address;
      return address === undefined ? [] : [[name, addressOf(address)]];
    }),
  );
}

/** Returns the steps of each takeover that may have happened in this run. */
function takeoversOf(
  { stack, settings }: LabSpec,
  topology: Topology,
  events: readonly TimelineEvent[],
): TakeoverSteps[] {
  const servers = serversOf(topology).map(({ name }) => name);
  const clients = clientsOf(topology).map(({ name }) => name);
  const hasRestart = events.some(({ kind }) => kind === 'manager-restarting');
  const causes = ['node-lost', 'planned', ...(hasRestart ? ['manager-restart' as const] : [])] as const;
  const similarEvents = [
    ...Map.groupBy(events, ({ kind, node, subject }) => `${kind} ${node} ${subject}`).values(),
  ];
  const pairs = servers.flatMap((from) => servers.flatMap((to) => (from === to ? [] : { from, to })));
  return pairs.flatMap(({ from, to }) =>
    causes.map((cause) => {
      const takeover: Takeover =
        cause === 'manager-restart'
          ? { cause: 'planned', from, to, emulated: false, restarts: true }
          : { cause, from, to, emulated: false };
      const steps = stack.phases(takeover, settings).map((marker) => stepOf(marker, similarEvents, clients));
      return { cause, from, to, steps };
    }),
  );
}

/**
 * Turns a marker into data. A stack recognises the end of a step with a function, so this tries that function
 * on the events of the run.
 * @param similarEvents the events, grouped by kind, node and subject
 */
function stepOf(
  marker: PhaseMarker,
  similarEvents: readonly TimelineEvent[][],
  clients: readonly string[],
): Step {
  const ends = similarEvents.flatMap((events) => {
    const endsFor = (client?: string): StepEnd[] =>
      endsAmong(events, (event) => marker.matches(event, client));
    const forAll = endsFor();
    if (forAll.length > 0) return forAll;
    return clients.flatMap((client) => endsFor(client).map((end) => ({ ...end, client })));
  });
  return { name: marker.name, ends, ...phaseTimerOf(marker) };
}

function endsAmong(similar: readonly TimelineEvent[], isEnd: (event: TimelineEvent) => boolean): StepEnd[] {
  const matching = similar.filter(isEnd);
  const [first] = matching;
  if (first === undefined) return [];
  const { kind, node, subject } = first;
  const end = { kind, ...(node !== undefined && { node }), ...(subject !== undefined && { subject }) };
  if (matching.length === similar.length) return [end];
  return [...new Set(matching.map(({ text }) => text))].map((text) => ({ ...end, text }));
}
