import { isIPv6 } from 'node:net';
import type { Inspection } from '../../results/cluster/inspection.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { Measurement, SeenTakeover } from '../../results/measurement.ts';
import { counted, listed } from '../../util/text/counted.ts';
import { lockPairOf } from '../clients/lock-pair.ts';
import { isNfs, isOnNetwork, softOptionOf } from '../clients/mounts.ts';
import { isWriting, type Client, type WritingClient } from '../clients/client.ts';
import { outputCautions } from '../command/output-cautions.ts';
import type { FollowedServer } from '../servers/follow-server.ts';
import type { Observations } from './observations.ts';
import type { HoldingPeriod } from '../../results/record.ts';
import { unknownManager } from '../../software/unknown-manager.ts';

/** Says what is odd about the targets. lab prints this before the measurement begins, too. */
export function mountCautions(clients: readonly Client[]): string[] {
  return clients.filter(isWriting).flatMap(cautionsOfClient);
}

function cautionsOfClient({ target: { text }, folder: { mount, isDirect } }: WritingClient): string[] {
  const cautions: string[] = [];
  if (!isOnNetwork(mount))
    cautions.push(
      `${text} is on ${mount.type} (${mount.source}, mounted at ${mount.point}), which is not a network or cluster file system. Unless that is a disk of the cluster, this is the wrong target.`,
    );
  const soft = softOptionOf(mount);
  if (soft !== undefined) {
    const source = isNfs(mount) ? 'nfs(5)' : 'mount.cifs(8)';
    cautions.push(`${text} is mounted ${soft}, so writes may fail instead of waiting (${source}).`);
  }
  if (!isDirect)
    cautions.push(
      `${text} does not accept O_DIRECT, so the client's cache may send lost writes again, and hide a small loss.`,
    );
  return cautions;
}

export function cautionsOf(seen: Observations, events: readonly TimelineEvent[]): string[] {
  const { servers, log, inspections } = seen.servers;
  return [
    ...mountCautions(seen.clients),
    ...unsteadyCautions(seen),
    ...seen.clients.flatMap(
      ({ name, table }) => table?.cautions(seen.data.find(({ client }) => client === name)) ?? [],
    ),
    ...outputCautions(seen.command, seen.clientOutputFile),
    ...servers.flatMap((server) => serverCautions(server, events)),
    ...unknownManagerCautions(servers),
    ...unknownServerCautions(servers, events),
    ...inspectionCautions(inspections.healthy),
    ...(log.dropped > 0
      ? [`The servers logged too much: ${counted(log.dropped, 'line')} could not be kept.`]
      : []),
  ];
}

function unsteadyCautions({ calls, callers }: Observations): string[] {
  return calls
    .filter(({ client }) => callers.every((each) => each.client.name !== client))
    .map(
      ({ client }) =>
        `Your client failed on ${client} even before the fault, so it has no row among the clients.`,
    );
}

/** Says where more than one server may have been active. */
export function holderCautions(
  shared: readonly HoldingPeriod[],
  doubtful: readonly SeenTakeover[],
): string[] {
  const sharing = [...Map.groupBy(shared, ({ subject }) => subject ?? 'the service')].map(
    ([subject, periods]) => {
      const servers = [...new Set(periods.map(({ node }) => node))].join(' and ');
      return `${servers} both held ${subject} before the measurement began. Unless that is intended, it is a split brain.`;
    },
  );
  const unconfirmed = doubtful.map(
    ({ from, to }) =>
      `${to} became active, but no client was interrupted, and lab did not see ${from ?? 'another server'} let go. Both may have been active.`,
  );
  return [...new Set([...sharing, ...unconfirmed])];
}

/** Clocks that differ by less than this are not worth a remark. */
const notableOffsetMs = 2000;

function serverCautions(server: FollowedServer, events: readonly TimelineEvent[]): string[] {
  const { facts, boots, unreadableEntries } = server;
  const { name } = facts;
  const cautions: string[] = [];
  const contact = events.findLast(({ node, kind }) => node === name && kind.startsWith('contact-'));
  if (contact?.kind === 'contact-lost')
    cautions.push(
      `${name} was still out of reach at the end, so its return and any failback were not measured.`,
    );
  if (boots.slice(0, -1).some(({ hasSurvived }) => !hasSurvived))
    cautions.push(
      `The journal of ${name} did not survive its reboot, so its last lines before that may be missing.`,
    );
  const offsetMs = boots.map(({ aheadMs }) => aheadMs).find((ms) => Math.abs(ms) > notableOffsetMs);
  if (offsetMs !== undefined) {
    const offset = `${Math.abs(offsetMs / 1000).toFixed(0)} s ${offsetMs > 0 ? 'ahead of' : 'behind'}`;
    cautions.push(
      `The clock of ${name} was ${offset} this computer's. The times in this report allow for that.`,
    );
  }
  if (!facts.isRoot)
    cautions.push(`lab was not root on ${name}, so it could not see all of its state; add --sudo.`);
  if (unreadableEntries > 0)
    cautions.push(
      `${counted(unreadableEntries, 'entry', 'entries')} in the journal of ${name} could not be read.`,
    );
  return cautions;
}

function unknownManagerCautions(servers: readonly FollowedServer[]): string[] {
  const names = servers
    .filter(({ facts }) => facts.manager === unknownManager && !('drbd-reactor' in facts.versions))
    .map(({ facts }) => facts.name);
  return names.length === 0
    ? []
    : [`lab found neither Pacemaker, heartbeat nor keepalived running on ${listed(names, Infinity)}.`];
}

function inspectionCautions(healthy: Inspection | null): string[] {
  if (healthy === null) return [];
  return Object.entries(healthy.notKnown.machines)
    .filter(([name]) => !(name in healthy.machines))
    .map(
      ([name, reasons]) =>
        `lab could not inspect ${name} (${Object.values(reasons)[0]}), so what changed there is not known.`,
    );
}

function unknownServerCautions(
  servers: readonly FollowedServer[],
  events: readonly TimelineEvent[],
): string[] {
  const followed = servers.map(({ facts }) => facts.name);
  const mentioned = events.filter(({ kind }) => kind === 'peer-dead').flatMap(({ subject }) => subject ?? []);
  return [...new Set(mentioned)]
    .filter((name) => !followed.includes(name))
    .map((name) => `The cluster lost ${name}, which was not named with --server.`);
}

/** Lists, once, what a run in a lab checks but this measurement could not. */
export function notCheckedOf({ readers, servers, clients }: Observations): Measurement['notChecked'] {
  const hasServers = servers.servers.length > 0;
  const pair = lockPairOf(readers);
  const connecting = clients
    .filter(({ workload }) => workload === 'connect')
    .map(({ target }) => target.text);
  const unfollowed = clients.filter(({ address = '' }) => isIPv6(address)).map(({ address }) => address);
  const asksServers = clients.every(({ table }) => table !== undefined);
  const needsServers = asksServers ? 'why it took so long' : 'who took over, and why it took so long';
  return [
    ...(connecting.length > 0
      ? [{ what: `data at ${connecting.join(', ')}`, why: 'lab only connected' }]
      : []),
    ...(readers.size > 0 && 'whyNot' in pair ? [{ what: 'file locks', why: pair.whyNot }] : []),
    ...(hasServers && unfollowed.length > 0
      ? [{ what: `who held ${[...new Set(unfollowed)].join(', ')}`, why: 'lab follows only IPv4 on servers' }]
      : []),
    ...(hasServers ? [] : [{ what: needsServers, why: 'that needs --server' }]),
    {
      what: 'the replicas, and whether two servers were active unseen',
      why: "lab does not read the servers' disks",
    },
  ];
}
