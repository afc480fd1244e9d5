// Records before version 13 do not state the facts of their cluster. This is the only place that guesses
// them.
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
import { isClientPhase, phaseFacts } from '../../results/phases.ts';
import type { Phase, Window } from '../../results/record.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { TwinFacts } from '../../results/cluster/twin-facts.ts';
import type { OlderRecord } from './older-record.ts';

export function withGuessedFacts(record: OlderRecord): OlderRecord {
  const { twin, scenario } = record;
  const cluster: ClusterFacts = {
    manager: managerOf(record),
    detectionMs: detectionMsOf(record),
    startupTimers: startupTimersOf(record),
    services: servicesOf(record),
    clientAddresses: {},
    takeovers: record.windows.flatMap((window) => takeoverIn(window, record.events) ?? []),
  };
  if (twin === undefined) return { ...record, cluster };
  const rerun = { scenario: twin.scenarioFile ?? scenario, stack: twin.path, set: twin.set ?? [] };
  return { ...record, cluster, rerun, twin: { ...twin, definitions: definitionsIn(twin.statements) } };
}

function managerOf({ settings, events }: OlderRecord): ClusterFacts['manager'] {
  if ('token' in settings) return 'pacemaker';
  if ('deadtime' in settings) return 'heartbeat';
  const isKeepalived = 'advert_int' in settings || events.some(({ kind }) => kind === 'became-master');
  return isKeepalived ? 'keepalived' : 'other';
}

/** Each timer adds at most this multiple of its value, in milliseconds, to the detection of a lost server. */
const detectionFactors = {
  deadtime: 1000,
  advert_int: 4000,
  token: 3,
  consensus: 1,
  'qdevice.sync_timeout': 1,
};

function detectionMsOf({ settings }: OlderRecord): number | null {
  const timers = Object.entries(detectionFactors);
  if (disagreementsIn(settings).some((name) => name in detectionFactors)) return null;
  const ms = sum(timers.map(([name, factor]) => factor * Number(settings[name] ?? 0)));
  return ms > 0 ? ms : null;
}

function startupTimersOf({ windows }: OlderRecord): ClusterFacts['startupTimers'] {
  const phases = windows.flatMap((window) => window.phases);
  return Object.fromEntries(
    phases.flatMap(({ name, governedBy }) =>
      governedBy !== undefined && ['wait-for-peer', 'form'].includes(name) ? [[name, governedBy]] : [],
    ),
  );
}

function servicesOf(record: OlderRecord): ServiceFacts[] {
  const titles = [...new Set(record.clients.map(({ service }) => service))];
  const services = titles.map((title) => {
    const clients = record.clients.filter(({ service }) => service === title);
    const names = clients.map(({ name }) => name);
    const defaultProtocol = 'nfs.mountOptions' in record.settings ? 'nfs-append' : 'unknown';
    return {
      ...endpointOf(names, record),
      protocol: clients[0]?.workload ?? defaultProtocol,
      clients: names,
    };
  });
  return services.map((service) => ({
    ...service,
    subjects: services.length > 1 ? [...service.addresses, ...volumesOf(service.addresses, record)] : [],
  }));
}

/** Reads the address and port of a service from the first answer that it sent to one of its clients. */
function endpointOf(
  clients: readonly string[],
  { events }: OlderRecord,
): Pick<ServiceFacts, 'addresses' | 'port'> {
  const answer = events.find(
    ({ kind, subject = '' }) =>
      ['first-reply', 'connection-accepted'].includes(kind) && clients.includes(subject),
  );
  const [, address, port] = /^([\d.]+):(\d+) -> /.exec(answer?.text ?? '') ?? [];
  return address === undefined ? { addresses: [], port: null } : { addresses: [address], port: Number(port) };
}

/**
 * Returns the DRBD resources that were primary where a service ran at first, if the services ran on different
 * servers.
 */
function volumesOf(addresses: readonly string[], { events }: OlderRecord): string[] {
  const server = events.find(
    ({ kind, subject = '' }) => kind === 'address-added' && addresses.includes(subject),
  )?.node;
  const primaries = events.filter(({ kind, drbd }) => kind === 'promoted' && drbd?.['change'] === 'exists');
  const atStart = primaries.filter(
    (each) => primaries.find(({ subject }) => subject === each.subject) === each,
  );
  return atStart.flatMap(({ node, subject }) => (node === server ? (subject ?? []) : []));
}

/** The phases that were stored for time in which no step of a takeover was under way. */
const otherPhases = new Set(
  `replica failed-start trouble monitor failed-stop give-up outage server-boot start restart no-server wait-for-peer connect
   no-data no-quorum fence-failed unexplained arp resync write open`.split(/\s+/),
);

/** Recovers the steps of a takeover from the phases that were stored for it. */
function takeoverIn({ phases }: Window, events: readonly TimelineEvent[]): TakeoverSteps | undefined {
  const hasRestart = phases.some(({ name }) => name === 'manager-restart');
  const ordinary = phases.filter(({ name }) => !otherPhases.has(name) && (name !== 'form' || hasRestart));
  const names = [...new Set(ordinary.map(({ name }) => name))];
  const steps = names.map((name) => {
    const same = ordinary.filter((phase) => phase.name === name);
    return stepOf(name, same, events);
  });
  const startEnds = steps.filter(({ name }) => !['held-up', 'unexport', 'unmount'].includes(name));
  const to = startEnds.findLast(({ name, ends }) => !isClientPhase(name) && ends.length > 0)?.ends[0]?.node;
  if (to === undefined) return undefined;
  const cause = hasRestart ? 'manager-restart' : names.includes('detect') ? 'node-lost' : 'planned';
  return { cause, to, steps: steps.map((step) => withUsualEnds(step, to)) };
}

function stepOf(name: string, phases: readonly Phase[], events: readonly TimelineEvent[]): Step {
  const governed = phases.findLast((each) => each.governedBy !== undefined);
  const endings = events.filter(
    ({ source, text, atMs }) =>
      source !== 'lab' &&
      phases.some(({ evidence, endMs }) => atMs <= (endMs ?? 0) + 1 && evidence.startsWith(`${text} (`)),
  );
  const ends = endings.slice(-1).map(({ kind, node, subject }): StepEnd => ({
    kind,
    ...(node !== undefined && { node }),
    ...(subject !== undefined && name !== 'reconnect' && { subject }),
  }));
  return { name, ends, ...phaseTimerOf(governed ?? {}) };
}

/** A step whose end was not stored ends with the events that usually end its phase. */
function withUsualEnds(step: Step, node: string): Step {
  if (step.ends.length > 0) return step;
  const usual = phaseFacts(step.name)?.ends ?? [];
  return {
    ...step,
    ends: usual.map(([kind, subject]) => ({ kind, node, ...(subject !== undefined && { subject }) })),
  };
}

/** Matches the id in the definition of a resource for crmsh, for pcs or in XML. */
const resourceId = /(?:^primitive |resource create |^<primitive.*? id=")([^\s"]+)/;

function definitionsIn(statements: TwinFacts['statements'] = []): TwinFacts['definitions'] {
  return Object.fromEntries(
    statements.flatMap(({ text, file, line }) => {
      const scripts = text.split(' ').map((word) => word.replace(/::.*/, ''));
      const ids = file.endsWith('haresources') ? scripts.slice(1) : (resourceId.exec(text)?.slice(1) ?? []);
      return ids.map((id) => [id, { file, line }] as const);
    }),
  );
}
