// These rules turn a difference into a cause. Each needs a second piece of evidence: the client fails in the
// way that it would cause.
import type { Answers, OutageInspection, Topic } from '../../results/cluster/inspection.ts';
import type { Claim } from '../claim.ts';
import { failedWritesIn, isServerError, lastFailedAttemptMs, retriesIn } from '../evidence/attempts.ts';
import { after, begunMsOf, between, lastTriggerMs, longWaitMs, repairOrCommand } from '../evidence/events.ts';
import { blocks, isInNetwork, isNetwork } from '../evidence/firewall.ts';
import {
  addressesOf,
  differencesAt,
  inspectionsDuring,
  isComparable,
  type Difference,
} from '../evidence/inspections.ts';
import { isReadOnly, serviceMountPoints } from '../evidence/obstacles.ts';
import type { Stall } from '../evidence/stall.ts';
import type { Span } from '../evidence/states.ts';
import { quietSpansOf } from './rejected-clients.ts';

/** An inspection at a time when one server had the service, and the cluster manager was idle. */
interface Look extends Span {
  server: string;
  /** The address of the client, and the address to which it connects. */
  clientAddress: string;
  serviceAddress: string;
  inspection: OutageInspection;
  differences: Difference[];
  /** The errors with which the server answered the client in that time. */
  errors: string[];
}

/** Turns a function that names the cause in one inspection into a rule. */
function ruleFor(causeIn: (look: Look, stall: Stall) => string | undefined): (stall: Stall) => Claim[] {
  return (stall) =>
    inspectionsDuring(stall).flatMap((inspection) => {
      const look = lookAt(inspection, stall);
      const because = look && causeIn(look, stall);
      if (look === undefined || because === undefined) return [];
      return { fromMs: look.fromMs, toMs: look.toMs, strength: 'differs', because, server: look.server };
    });
}

/**
 * A difference is assumed to last from one action of the scenario to the next, or else as long as the client
 * still fails.
 */
function lookAt(inspection: OutageInspection, stall: Stall): Look | undefined {
  const { atMs } = inspection;
  const quiet = quietSpansOf(stall).find(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs);
  if (quiet === undefined) return undefined;
  const action = after(stall, atMs, repairOrCommand);
  const failedMs = stall.open ? stall.endMs : lastFailedAttemptMs(stall, stall.endMs - 1000);
  const lastsMs = action !== undefined && begunMsOf(stall, action) <= stall.endMs ? action.atMs : failedMs;
  const fromMs = Math.max(quiet.fromMs, lastTriggerMs(stall, atMs));
  const toMs = Math.min(quiet.toMs, Math.max(atMs, lastsMs));
  // A server that is still starting its service may turn the client away for another reason.
  const sinceMs = Math.min(fromMs + longWaitMs, atMs - longWaitMs);
  const writes = failedWritesIn(stall).filter(
    (write) => write.toMs >= Math.max(fromMs, sinceMs) && write.toMs <= toMs,
  );
  return {
    fromMs,
    toMs,
    server: quiet.server,
    clientAddress: stall.cluster.clientAddresses[stall.client] ?? '',
    serviceAddress: stall.service?.addresses[0] ?? '',
    inspection,
    differences: differencesAt(inspection, stall),
    errors: [...new Set(writes.map(({ error }) => error).filter(isServerError))],
  };
}

function linesOf(
  { differences }: Look,
  machine: string,
  topic: Topic,
  change: Difference['change'] = 'added',
): string[] {
  return differences
    .filter((each) => each.machine === machine && each.topic === topic && each.change === change)
    .map(({ line }) => line);
}

const answersOf = ({ inspection }: Look, machine: string): Answers => inspection.machines[machine] ?? {};

/**
 * Returns true if nothing of the server reaches the client. An answer at the very beginning is excused if the
 * client then had to repeat itself.
 */
function isUnanswered({ fromMs, inspection, errors }: Look, stall: Stall): boolean {
  const kind = ['first-reply', 'connection-accepted', 'connection-refused'] as const;
  const answer = between(stall, fromMs, inspection.atMs, { kind, subject: stall.client }).at(-1);
  if (answer === undefined || errors.length > 0) return errors.length === 0;
  const hasRepeated = retriesIn(stall).some(
    (each) => each.atMs > answer.atMs && each.kind !== 'request-unanswered',
  );
  return answer.atMs < fromMs + longWaitMs && hasRepeated;
}

/** A new firewall rule on the server or the client matches the client's traffic. */
export const firewallRule = ruleFor((look, stall) => {
  const { server, clientAddress, serviceAddress, errors } = look;
  const port = stall.service?.port ?? null;
  const ports = port === null ? undefined : [port];
  const isNew = retriesIn(stall).some(
    ({ kind, atMs }) => kind === 'connection-attempt' && atMs >= look.fromMs && atMs <= look.toMs,
  );
  const request = {
    protocols: ['tcp', '6'],
    sources: [clientAddress],
    destinations: [serviceAddress],
    destinationPorts: ports,
    isNew,
  };
  const reply = {
    protocols: ['tcp', '6'],
    sources: [serviceAddress],
    destinations: [clientAddress],
    sourcePorts: ports,
  };
  const ways = [
    [server, { ...request, direction: 'input' }],
    [server, { ...reply, direction: 'output' }],
    [stall.client, { ...request, direction: 'output' }],
    [stall.client, { ...reply, direction: 'input' }],
  ] as const;
  if (errors.some((error) => error !== 'ECONNREFUSED')) return undefined;
  const isServed =
    between(stall, look.fromMs + longWaitMs, look.inspection.atMs, {
      kind: 'first-reply',
      subject: stall.client,
    }).length > 0;
  for (const [machine, packet] of ways) {
    // The network also shows the replies that the client's own firewall discards.
    const isSilent =
      machine === stall.client && packet.direction === 'input'
        ? errors.length === 0
        : isUnanswered(look, stall);
    const fits = (rule: string): boolean => (/ reject\b/.test(rule) ? !isServed : isSilent);
    const rule = linesOf(look, machine, 'firewall').find(
      (each) => fits(each) && blocks(each, packet, answersOf(look, machine).firewall),
    );
    if (rule !== undefined)
      return `a new firewall rule on ${machine} blocks the traffic of ${stall.client} (${rule})`;
  }
  return undefined;
});

/** Returns the destination of a route, which may follow its type, as in `blackhole 192.0.2.0/24`. */
function destinationOf(route: string): string {
  return (
    route
      .replace(/^default\b/, '0.0.0.0/0')
      .split(' ', 2)
      .find(isNetwork) ?? ''
  );
}

/**
 * The kernel of the server has another route to the client than before, or that of the client another one to
 * the service.
 */
export const changedRoute = ruleFor((look, stall) => {
  const ends = [
    [look.server, stall.client, look.clientAddress],
    [stall.client, 'the service', look.serviceAddress],
  ] as const;
  if (!isUnanswered(look, stall)) return undefined;
  for (const [machine, peer, address] of ends) {
    const path = linesOf(look, machine, 'path').find((line) => destinationOf(line) === address);
    if (path === undefined) continue;
    const routes = linesOf(look, machine, 'route').filter((line) =>
      isInNetwork(address, destinationOf(line)),
    );
    const detail = routes.length === 1 ? ` (${routes.join()})` : '';
    return `${machine} has ${path.endsWith('has no route') ? 'no route' : 'a new route'} to ${peer}${detail}`;
  }
  return undefined;
});

/** A permanent ARP entry that the kernel uses names another MAC address than the machine has. */
export const staticArpEntry = ruleFor((look, stall) => {
  const ends = [
    [stall.client, look.server, look.serviceAddress],
    [look.server, stall.client, look.clientAddress],
  ] as const;
  if (!isUnanswered(look, stall)) return undefined;
  for (const [machine, peer, address] of ends) {
    const { neighbour = [], path = [] } = answersOf(look, machine);
    const ofPeer = answersOf(look, peer);
    const direct = path
      .map((line) => line.split(' ', 3).join(' '))
      .find((line) => line.startsWith(`${address} dev `));
    const mac = /lladdr (\S+)/.exec(neighbour.find((line) => line.startsWith(`${direct} `)) ?? '')?.[1];
    // The address of a virtual machine has a MAC address that its server does not list.
    if (
      mac !== undefined &&
      addressesOf(ofPeer).includes(address) &&
      ofPeer.link?.some((line) => line.endsWith(mac)) === false
    )
      return `${machine} has a permanent ARP entry for ${address}, whose MAC address is not that of ${peer}`;
  }
  return undefined;
});

/** The errors of an NFS client whose export is missing. */
const notExported = ['ESTALE', 'EACCES', 'EPERM'];
const forbiddingOption = /^(?:root_squash$|all_squash$|anon[ug]id=|sec=|secure$)/;
/** The new options of an export that can cause each error (exports(5)). */
const optionsBehind: Partial<Record<string, RegExp>> = {
  ESTALE: /^fsid=/,
  EROFS: /^ro$/,
  EACCES: forbiddingOption,
  EPERM: forbiddingOption,
};

function exportOf(line: string): { path: string; clients: string; words: string[] } {
  const words = line.split(/[ (),]/).filter(Boolean);
  return { path: words[0] ?? '', clients: words[1] ?? '', words };
}

/**
 * The server rejects an NFS client, and the export for that client differs in a way that causes this error.
 */
export const changedExport = ruleFor((look, stall) => {
  const { client } = stall;
  const { server, clientAddress, errors } = look;
  const { mount, export: exports = [] } = answersOf(look, server);
  const isForClient = (line: string): boolean => {
    const { clients } = exportOf(line);
    return isInNetwork(clientAddress, clients) || ['*', client].includes(clients);
  };
  // A parent of another export is only the root of NFSv4. If several others remain, it is not known which one
  // the client uses.
  const missing = linesOf(look, server, 'export', 'missing');
  const added = linesOf(look, server, 'export');
  const before = [...missing, ...exports.filter((line) => !added.includes(line))].filter(isForClient);
  const isParent = (line: string): boolean =>
    before.some((each) => each.startsWith(`${exportOf(line).path}/`));
  const [used, ...others] = before.filter((line) => !isParent(line));
  if (used === undefined || others.length > 0 || !missing.includes(used)) return undefined;
  const areMountsKnown = mount !== undefined && isComparable('mount', look.inspection, stall);
  if (!areMountsKnown || linesOf(look, server, 'mount', 'missing').length > 0) return undefined;

  const { path, clients, words } = exportOf(used);
  const replacement = added.find((line) => exportOf(line).path === path && isForClient(line));
  if (replacement === undefined) {
    const error = errors.find((each) => notExported.includes(each));
    // An export for a name or a netgroup may include the client.
    const isReplaced = added.map(exportOf).some((each) => each.path === path && !isNetwork(each.clients));
    return error === undefined || isReplaced
      ? undefined
      : `${server} no longer has the export ${path} ${clients}, and answers with ${error}`;
  }
  const wordsNow = exportOf(replacement).words;
  const gained = wordsNow.filter((word) => !words.includes(word));
  const lost = words.filter((word) => !wordsNow.includes(word));
  // An export without its fsid has other file handles too.
  const changed = [...gained, ...lost.filter((word) => word.startsWith('fsid='))];
  const error = errors.find((each) => changed.some((word) => optionsBehind[each]?.test(word)));
  const [now, then] = [gained, lost].map((list) => list.join(', ') || 'nothing');
  return error && `${server} exports ${path} with ${now} instead of ${then}, and answers with ${error}`;
});

/**
 * Errors that neither a full nor a read-only file system causes. A web server or a database has its own names
 * for those that it does.
 */
const unrelatedError = /^E(?:CONN\w+|PIPE|STALE|NOENT|PERM|ACCES)$/;

/** The server rejects writes, and a file system of the service has become read-only or full. */
export const unwritableFileSystem = ruleFor((look, { inspections }) => {
  const { server } = look;
  const fieldsOf = (line: string): string[] => line.split(' ');
  const mountPoints = serviceMountPoints(inspections?.healthy);
  const errorExcept = (other: RegExp): string | undefined =>
    look.errors.find((each) => !unrelatedError.test(each) && !other.test(each));
  const full = linesOf(look, server, 'full').find((each) => mountPoints.includes(each));
  const whenFull = errorExcept(/^EROFS$/);
  const whenReadOnly = errorExcept(/^E(?:NOSPC|DQUOT)$/);
  if (full !== undefined && whenFull !== undefined)
    return `${full} on ${server} is full, and writes fail with ${whenFull}`;
  const readOnly = linesOf(look, server, 'mount')
    .map(fieldsOf)
    .find(([, path = '', , options = '']) => mountPoints.includes(path) && isReadOnly(options));
  return (
    readOnly &&
    whenReadOnly &&
    `${server} has mounted ${readOnly[1]} read-only, and writes fail with ${whenReadOnly}`
  );
});

/**
 * The program that listens on the port of the service has been stopped by a signal. The kernel still accepts
 * connections for it.
 */
export const stoppedProcess = ruleFor((look, stall) => {
  const { server, serviceAddress, errors, fromMs, inspection } = look;
  const sockets = ['0.0.0.0', '*', serviceAddress].map((address) => `${address}:${stall.service?.port} `);
  const listener = answersOf(look, server).listening?.find((line) =>
    sockets.some((socket) => line.startsWith(socket)),
  );
  const program = listener?.replace(/^\S+ /, '');
  // If the server answers, then the stopped process is only one of several with that name.
  const replies = between(stall, fromMs + longWaitMs, inspection.atMs, {
    kind: 'first-reply',
    subject: stall.client,
  });
  if (program === undefined || errors.length > 0 || replies.length > 0) return undefined;
  const isStopped = linesOf(look, server, 'process').includes(`${program} is stopped`);
  return isStopped
    ? `${program} on ${server} has been stopped by a signal, but keeps its port open`
    : undefined;
});
