import { labClock } from '../../../util/time/lab-clock.ts';
import { InfrastructureError, UsageError } from '../../../util/errors.ts';
import { frameWatch } from '../../../machines/fabric/frame-watch.ts';
import {
  filterSchema,
  type NetworkEvent,
  type NetworkEventFilter,
} from '../../../machines/fabric/network-event.ts';
import type { LabNetwork } from '../../../machines/fabric/network.ts';
import { schemaProblems } from '../../../util/input/strict-schema.ts';
import { addressOf, addressesOf, clientsOf, type Node } from '../../../machines/topology.ts';
import { startCapture, type Capture, type CaptureRequest } from './capture.ts';
import { duplicateDetector } from './duplicates.ts';
import { macsOn, nicsOn, type Guests } from './guests.ts';
import { awaitAll } from '../../../util/concurrent.ts';

/**
 * Observes the network with captures on the clients, for providers without a fabric (lab's virtual switch).
 * The captures see the clients' own traffic and all broadcasts, before rules for incoming frames apply.
 * Unlike the fabric, they miss:
 *
 * - frames from one server to another;
 * - frames that a server's rules drop on their way out, that are lost on an unplugged cable, or that have no
 *   receiver;
 * - frames that only a client that is down would have seen;
 * - frames from a MAC address that belongs to no NIC, e.g. from a virtual machine inside a node.
 *
 * While capturing, every client pings every other node once a second on each of its networks, so that a node
 * is silent only if it is unreachable. A frame gets its timestamp from the client that saw it (see
 * Machine.wallClock). A frame that several clients saw is reported only once.
 */
export function guestObserver(
  guests: Guests,
): Pick<LabNetwork, 'observe' | 'lastFrameFromMs'> & { close(): void } {
  /** The time of the last frame, under the keys `<node>` and `<node> <network>`. */
  const lastFrames = new Map<string, number>();
  const observations = new Set<() => Promise<void>>();
  let startingCapture: Promise<unknown> | undefined;

  const noteFrame = (node: string, network: string, atMs: number): void => {
    for (const key of [node, `${node} ${network}`])
      lastFrames.set(key, Math.max(atMs, lastFrames.get(key) ?? -Infinity));
  };
  const observe: LabNetwork['observe'] = async (given, report) => {
    const filter = filterSchema.safeParse(given);
    if (!filter.success) throw new UsageError(`invalid filter: ${schemaProblems(filter.error).join('; ')}`);
    const captures = await startCaptures(requestsFor(guests, filter.data, report, noteFrame));
    const stop = async (): Promise<void> => {
      observations.delete(stop);
      await awaitAll(captures.map((capture) => capture.stop()));
    };
    observations.add(stop);
    return { stop };
  };

  return {
    observe,
    lastFrameFromMs: async (node, network) => {
      if (observations.size === 0) {
        startingCapture ??= observe({}, () => undefined).finally(() => {
          startingCapture = undefined;
        });
        await startingCapture;
      }
      return lastFrames.get(network === undefined ? node : `${node} ${network}`) ?? null;
    },
    close: () => {
      for (const stop of observations) stop().catch(() => undefined);
    },
  };
}

async function startCaptures(requests: readonly CaptureRequest[]): Promise<Capture[]> {
  if (requests.length === 0) throw new InfrastructureError('no client is connected to a network');
  const started = await Promise.allSettled(requests.map(startCapture));
  const captures = started.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  const failure = started.find((one) => one.status === 'rejected');
  if (failure === undefined && captures.some((capture) => capture.listening)) return captures;
  await awaitAll(captures.map((capture) => capture.stop()));
  if (failure !== undefined) throw failure.reason;
  throw new InfrastructureError(
    'no client can observe the network',
    'run lab status to see which nodes answer',
  );
}

/** Returns one capture request for each NIC of each client. */
function requestsFor(
  guests: Guests,
  filter: NetworkEventFilter,
  report: (networkEvent: NetworkEvent) => void,
  noteFrame: (node: string, network: string, atMs: number) => void,
): CaptureRequest[] {
  const { topology, machine, isOff = () => false } = guests;
  const expression = expressionFor(filter);
  return topology.networks.flatMap(({ name: network }) => {
    const senders = new Map(
      topology.nodes.flatMap((node) =>
        macsOn(guests, node, network).map((mac) => [mac.replaceAll(':', ''), node.name] as const),
      ),
    );
    const watch = frameWatch(filter, report);
    const isDuplicate = duplicateDetector();
    const listeners = clientsOf(topology).filter((client) => nicsOn(client, network).length > 0);
    return listeners.flatMap((client) =>
      nicsOn(client, network).map((nic, nicIndex) => ({
        machine: machine(client.name),
        nic: nic.guestName ?? nic.name,
        expression,
        peers: nicIndex === 0 ? peersOf(guests, client, network) : [],
        onFrame: (hex: string, atMs: number, arrivedMs: number) => {
          const node = senders.get(hex.slice(12, 24));
          if (node === undefined) return;
          noteFrame(node, network, atMs);
          if (isDuplicate(`${client.name} ${nic.name}`, hex, atMs, arrivedMs)) return;
          const bytes = Buffer.from(hex, 'hex');
          watch(node, network, bytes, 0, bytes.length, atMs);
        },
        onMissed: (count: number, reason: string) => {
          // A powered-off client does not count as a gap: it receives nothing, and another client still sees
          // the broadcasts.
          if (isOff(client.name) && listeners.some(({ name }) => !isOff(name))) return;
          report({ kind: 'missed', atMs: labClock.nowMs(), count, reason });
        },
      })),
    );
  });
}

function peersOf({ topology }: Guests, client: Node, network: string): string[] {
  return topology.nodes
    .filter((node) => node !== client)
    .flatMap((node) => addressesOf(node).filter((each) => each.network === network))
    .map(({ address }) => addressOf(address));
}

/** Returns the filter for tcpdump: the requested frames, and those that show that a node is alive. */
export function expressionFor({ holderOf = [], tcpPort }: NetworkEventFilter): string {
  return [
    'arp',
    'icmp',
    'ether broadcast',
    'ether multicast',
    ...(tcpPort === undefined ? [] : [`tcp port ${tcpPort}`]),
    ...holderOf.map((address) => `src host ${address}`),
  ].join(' or ');
}
