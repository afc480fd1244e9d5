import type { Duplex } from 'node:stream';
import { labClock } from '../../util/time/lab-clock.ts';
import { UsageError, messageOf } from '../../util/errors.ts';
import type { NetworkEvent } from './network-event.ts';
import type { FenceAction, Fencing, PowerState } from './fencing.ts';
import { lineSplitter } from '../../util/programs/line-splitter.ts';
import { maxRequestLength, parseFenceRequest, requestId, type FenceRequest } from './fence-request.ts';

/**
 * Switches or queries the power of a server. Returns the resulting power state, and the time at which the
 * action was confirmed.
 */
export type SwitchPower = (
  node: string,
  action: 'status' | FenceAction,
) => Promise<{ state: PowerState; atMs: number }>;

type FenceNetworkEvent = Extract<NetworkEvent, { kind: 'fencing' }>;

export interface FenceQueue {
  /**
   * Serves the channel of a server until it is closed. Each server has its own channel, so the channel
   * identifies the sender (`asker`).
   */
  serve(asker: string, socket: Duplex): void;
  /** Returns the last fencing of each server. */
  fencings(): Fencing[];
  /** Reports each request that is served, and its outcome. Returns a function that stops the reports. */
  watch(report: (networkEvent: FenceNetworkEvent) => void): () => void;
}

/** The maximum number of requests in the queue, including the one that is being served. */
const maxWaiting = 8;

/**
 * Requests are served one after the other. A waiting request is dropped if its sender has been powered off or
 * has disconnected meanwhile. So if two servers fence each other, one of them survives.
 */
export function createFenceQueue(
  servers: readonly string[],
  log: (line: string) => void,
  switchPower: SwitchPower,
): FenceQueue {
  const lastFencing = new Map<string, Fencing>();
  const watchers = new Set<(networkEvent: FenceNetworkEvent) => void>();
  let queue = Promise.resolve();
  let waiting = 0;
  const wasFencedSince = (asker: string, askedMs: number): boolean => {
    const done = lastFencing.get(asker);
    return done !== undefined && done.action !== 'on' && done.atMs >= askedMs;
  };
  const perform = async (asker: string, request: FenceRequest): Promise<string> => {
    if (request.action === 'list') return servers.join(' ');
    const { action, node } = request;
    if (!servers.includes(node)) throw new UsageError(`there is no server ${node} in this lab`);
    if (action === 'status') return (await switchPower(node, action)).state;
    if (node === asker) throw new UsageError(`${asker} cannot fence itself`);
    const announce = (outcome: FenceNetworkEvent['outcome'], atMs: number, reason?: string): void => {
      log(`${asker} fences ${node} (${action}): ${outcome}${reason === undefined ? '' : `: ${reason}`}`);
      for (const report of watchers)
        report({
          kind: 'fencing',
          atMs,
          node: asker,
          target: node,
          action,
          outcome,
          ...(reason === undefined ? {} : { reason }),
        });
    };
    announce('asked', labClock.nowMs());
    try {
      const { state, atMs } = await switchPower(node, action);
      lastFencing.set(node, { atMs, by: asker, node, action, state });
      announce('done', atMs);
      return state;
    } catch (error) {
      announce('failed', labClock.nowMs(), messageOf(error));
      throw error;
    }
  };

  return {
    serve: (asker, socket) => {
      const reply = (id: string, text: string): void => {
        if (!socket.destroyed) socket.write(`${id} ${text.replaceAll('\n', ' ')}\n`);
      };
      const onLine = (line: string): void => {
        const id = requestId(line);
        if (id === undefined) {
          if (line !== '')
            log(`fence channel of ${asker}: not a request: ${JSON.stringify(line.slice(0, 60))}`);
          return;
        }
        const fail = (error: unknown): void => {
          reply(id, `error ${messageOf(error)}`);
        };
        let request: FenceRequest;
        try {
          request = parseFenceRequest(line);
          if (waiting >= maxWaiting) throw new UsageError('too many requests are waiting');
        } catch (error) {
          fail(error);
          return;
        }
        const askedMs = labClock.nowMs();
        waiting++;
        queue = queue.then(async () => {
          try {
            if (socket.destroyed) return;
            if (wasFencedSince(asker, askedMs))
              log(
                `${asker} was powered off before its turn came, so its request (${request.action}) is dropped`,
              );
            else reply(id, `ok ${await perform(asker, request)}`);
          } catch (error) {
            fail(error);
          } finally {
            waiting--;
          }
        });
      };
      socket.on('data', lineSplitter(onLine, maxRequestLength + 1));
      socket.on('error', (error) => {
        log(`fence channel of ${asker}: ${error.message}`);
      });
    },
    fencings: () => [...lastFencing.values()],
    watch: (report) => {
      watchers.add(report);
      return () => void watchers.delete(report);
    },
  };
}
