import type { WriterData } from '../../probe.ts';
import type { ClusterFacts, ServiceFacts } from '../../results/cluster/cluster-facts.ts';
import { ownClientWorkload } from '../../results/clients/own-client.ts';
import { commandSettings } from '../../results/command-settings.ts';
import { confirmedTakeovers } from '../../results/clients/who-answered.ts';
import { notableLines } from '../../software/run-logs.ts';
import type { Period, TimelineEvent } from '../../results/events/timeline.ts';
import { measurementScenario, type Measurement, type SeenTakeover } from '../../results/measurement.ts';
import type { RunRecord } from '../../results/record.ts';
import type { Described, Observed } from '../../run/record/build-record.ts';
import { runId, type RunIdentity } from '../../run/record/identity.ts';
import { round } from '../../run/observe/journal.ts';
import type { Settings } from '../../stack.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';
import { withShownUrls } from '../../util/text/shown-url.ts';
import { isNfs, settingsOfMount } from '../clients/mounts.ts';
import { commandHider } from '../command/commands-in-logs.ts';
import type { MeasureRequest } from '../request.ts';
import { commonTimers, detectionMsOf, commonManager } from '../servers/server-facts.ts';
import { cautionsOf, holderCautions, notCheckedOf } from './cautions.ts';
import type { Observations } from './observations.ts';
import { describeTakeovers, takeoversOf, heldRolesOf, withAcceptingServers } from './takeovers.ts';
import { measuredPeriod, outagesIn, windowsOf, windowsOfScenario } from './windows.ts';
import { parseLog } from '../../software/syslog.ts';

/** Returns what was seen of a cluster that lab has no model of. */
export function observedInMeasurement(seen: Observations, identity = identityOf(seen)): Observed {
  const { readBacks, locks, calls, lost } = seen;
  const writers = seen.data.map((writer) => ({
    ...untilStop(writer, seen.stoppedMs),
    workload: seen.clients.find(({ name }) => name === writer.client)?.workload ?? ownClientWorkload,
  }));
  const settings = { ...settingsOf(seen), ...identity.settings };
  return {
    identity: { ...identity, settings },
    writers,
    readBacks,
    locks,
    ...(calls.length > 0 && { applications: calls.filter(({ client }) => !lost.has(client)) }),
    logs: logFilesOf(seen),
    describe: (run) => describe(seen, writers, settings, run),
  };
}

function describe(
  seen: Observations,
  data: readonly WriterData[],
  settings: Settings,
  run: Pick<RunRecord, 'events' | 'durationMs' | 'broken'>,
): Described {
  const { request, servers, beganMs } = seen;
  const { durationMs } = run;
  const reported = [...run.events, ...unreadEvents(seen)]
    .filter(({ atMs }) => atMs >= 0)
    .sort((a, b) => a.atMs - b.atMs);
  const { exclusive: tenures, shared } = heldRolesOf(reported, beganMs, durationMs);
  const events = withAcceptingServers(reported, tenures);
  const acknowledgedMs = data.flatMap(({ samples }) =>
    samples.flatMap(({ error, endMs }) => (error === null ? endMs : [])),
  );
  const measured = measuredPeriod(data, round(beganMs), round(seen.stoppedMs));
  const outages = outagesIn(data, measured);
  const { seen: takeovers, doubtful } = takeoversOf(tenures, { beganMs, acknowledgedMs, outages, events });
  const cautions = [...holderCautions(shared, doubtful), ...cautionsOf(seen, events)];
  const measurement = measurementOf(seen, takeovers, cautions);
  const confirmed = confirmedTakeovers({ measurement });
  const { maxStallSeconds } = request;
  const ofScenario = seen.windows && windowsOfScenario(data, measured, seen.windows, maxStallSeconds);
  const windows =
    data.length === 0 ? [] : (ofScenario ?? windowsOf(data, measured, confirmed, maxStallSeconds));
  return {
    accelerator: 'real',
    cluster: clusterFactsOf(seen, settings, events, outages),
    measurement,
    broken: run.broken ?? (data.length === 0 ? lostSentence(seen) : null),
    windows,
    tenures,
    events,
    logs: logLinesOf(seen, { events, durationMs }),
    ...(servers.healthyLogs.length > 0 && { healthyLogs: healthyLinesOf(seen) }),
    ...(servers.inspections.outages.length > 0 && { inspections: servers.inspections }),
    clocks: clocksOf(seen),
    versions: Object.fromEntries(servers.servers.map(({ facts: { name, versions } }) => [name, versions])),
    host: { os: process.platform, node: process.version },
  };
}

function identityOf({ request, journal, clients }: Observations): RunIdentity {
  const { name, targets } = request;
  const [first] = clients;
  const words = name?.toLowerCase().match(/[a-z0-9]+/g) ?? [];
  return {
    id: runId(journal.startedAt, measurementScenario, words.join('-').slice(0, 40)),
    kind: 'real',
    stack: name ?? first?.folder?.mount.source ?? first?.target.text ?? '',
    provider: 'none',
    scenario: measurementScenario,
    title: `measurement of ${targets.map(({ text }) => text).join(' and ')}`,
    startedAt: journal.startedAt.toISOString(),
    settings: {},
  };
}

/** A writer goes on while its connection is broken. The others would seem to stall meanwhile. */
function untilStop(writer: WriterData, stoppedMs: number): WriterData {
  const samples = writer.samples.filter(({ startMs }) => startMs <= stoppedMs);
  return { ...writer, samples, ledger: writer.ledger.filter(({ sequence }) => sequence < samples.length) };
}

function unreadEvents({ readBacks, stoppedMs }: Observations): TimelineEvent[] {
  const atMs = round(stoppedMs);
  return readBacks.unread.map((text) => ({
    atMs,
    uncertaintyMs: 0,
    source: 'lab',
    kind: 'replica-not-read',
    text,
  }));
}

function lostSentence({ lost }: Observations): string {
  return [...lost].map(([client, why]) => `lab lost ${client}: ${why}`).join('; ');
}

/** Returns the user's settings, and those of the cluster that lab could read. */
function settingsOf({ request, clients, servers }: Observations): RunRecord['settings'] {
  const ofMounts = clients.flatMap(({ folder }) =>
    folder ? Object.entries(settingsOfMount(folder.mount)) : [],
  );
  const common = ofMounts.filter(([name, value]) =>
    ofMounts.every(([other, its]) => other !== name || its === value),
  );
  return {
    ...request.shownSettings,
    ...Object.fromEntries(common),
    ...commonTimers(servers.servers.map(({ facts }) => facts)),
  };
}

function clusterFactsOf(
  seen: Observations,
  settings: Settings,
  events: readonly TimelineEvent[],
  stalls: readonly Period[],
): ClusterFacts {
  const servers = seen.servers.servers.map(({ facts }) => facts);
  const { clients } = seen;
  const manager = commonManager(servers);
  const detectionMs = detectionMsOf(commonTimers(servers));
  const evidence = { manager, knowsDetection: detectionMs !== null, settings, events, stalls };
  const addresses = clients.flatMap(({ name, ownAddress }) =>
    ownAddress === undefined ? [] : [[name, ownAddress] as const],
  );
  return {
    manager: manager.name,
    detectionMs,
    startupTimers: {},
    services: servicesOf(seen, events),
    clientAddresses: Object.fromEntries(addresses),
    takeovers: describeTakeovers(
      servers.map(({ name }) => name),
      evidence,
    ),
  };
}

const nfsPort = 2049;

const hasNameChanged = (client: string, events: readonly TimelineEvent[]): boolean =>
  events.some(({ kind, node }) => kind === 'name-changed' && node === client);

function servicesOf({ clients, callers }: Observations, events: readonly TimelineEvent[]): ServiceFacts[] {
  const groups = [
    ...Map.groupBy(clients, (client) => `${client.serviceAddress} ${client.workload}`).values(),
  ];
  return groups.map((group) => {
    const [first] = group;
    const { endpoints, folder, serviceAddress } = first;
    // No rule may look for an address that the clients have stopped using.
    const hasMoved = hasNameChanged(first.name, events);
    const addresses = serviceAddress === undefined || hasMoved ? [] : [serviceAddress];
    const portOfMount = folder !== undefined && isNfs(folder.mount) ? nfsPort : null;
    return {
      addresses,
      port: endpoints[0]?.port ?? portOfMount,
      protocol: first.workload,
      clients: [...group, ...callers.filter(({ client }) => group.includes(client))].map(({ name }) => name),
      subjects: groups.length > 1 ? addresses : [],
    };
  });
}

function measurementOf(seen: Observations, takeovers: SeenTakeover[], cautions: string[]): Measurement {
  const { request, clients, command, endedBy, cutShortBy, leftovers, lost } = seen;
  const targets = clients.map(({ name, target, folder, table }) => {
    const { type = '', source = '', options = [] } = folder?.mount ?? {};
    const whyLost = lost.get(name);
    const written = seen.data.find(({ client }) => client === name);
    const course = { beganMs: seen.beganMs, hasNameChanged: hasNameChanged(name, seen.journal.events) };
    return {
      target: target.text,
      client: name,
      ...(folder && { path: folder.parent }),
      ...(table && { table: table.name, database: table.servers(written, course) }),
      ...(folder && { mount: { type, source, options: withoutSecrets(options.join(',')) } }),
      ...(whyLost !== undefined && { whyLost }),
    };
  });
  return {
    name: request.name ?? null,
    note: request.note ?? null,
    targets,
    ...(request.rpoSeconds !== undefined && { rpoSeconds: request.rpoSeconds }),
    servers: [...request.servers],
    command,
    endedBy,
    ...(cutShortBy !== undefined && { cutShortBy }),
    takeovers,
    cautions,
    notChecked: notCheckedOf(seen),
    leftovers,
  };
}

/** Returns a function that masks a line of a server's log. */
function logMaskOf({ command, settings }: MeasureRequest): (line: string) => string {
  const ofClient = commandSettings.map((name) => [String(settings[name] ?? '')]);
  const withoutCommands = commandHider([command, ...ofClient]);
  return (line) => withoutSecrets(withShownUrls(withoutCommands(line)));
}

function healthyLinesOf({ request, servers }: Observations): RunRecord['healthyLogs'] {
  const masked = logMaskOf(request);
  return servers.healthyLogs.map((line) => ({ ...line, text: masked(line.text) }));
}

function logFilesOf({ request, servers }: Observations): Map<string, string> {
  const masked = logMaskOf(request);
  const byServer = [...Map.groupBy(servers.log.lines(), ({ node }) => node)];
  return new Map(
    byServer.map(([node, lines]) => [
      `nodes/${node}/journal.log`,
      lines.map(({ line }) => `${masked(line)}\n`).join(''),
    ]),
  );
}

function logLinesOf(
  { request, servers, journal }: Observations,
  run: Pick<RunRecord, 'events' | 'durationMs'>,
): TimelineEvent[] {
  const masked = logMaskOf(request);
  const lines = servers.log
    .lines()
    .flatMap(({ node, line, hostMs }) =>
      parseLog(node, masked(line)).map((each) => ({ ...each, atMs: hostMs - journal.runStartMs })),
    );
  return notableLines(run, lines, () => 0);
}

function clocksOf({ clients, servers, lost }: Observations): RunRecord['clocks'] {
  const ofClients = clients
    .filter(({ name }) => !lost.has(name))
    .map(({ name, keeper }) => ({ node: name, clocks: [keeper.monotonicClock] }));
  const ofServers = servers.servers.map(({ facts, boots }) => ({
    node: facts.name,
    clocks: boots.map(({ clock }) => clock),
  }));
  return [...ofClients, ...ofServers].map(({ node, clocks }) => ({
    node,
    readings: clocks.reduce((sum, { count }) => sum + count, 0),
    uncertaintyMs: round(Math.max(0, ...clocks.map(({ uncertaintyMs = 0 }) => uncertaintyMs))),
  }));
}
