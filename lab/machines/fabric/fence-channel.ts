import type { Duplex } from 'node:stream';
import { labClock } from '../../util/time/lab-clock.ts';
import { UsageError, messageOf } from '../../util/errors.ts';
import type { NetworkEvent } from './network-event.ts';
import type { FenceAction, Fencing, PowerState } from './fencing.ts';
import { lineSplitter } from '../../util/programs/line-splitter.ts';
import { maxRequestLength, parseFenceRequest, requestId, type DelayedRequest } from './fence-request.ts';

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

/** Starts `work` after `delayMs` on the lab's clock. */
export type Schedule = (delayMs: number, work: () => Promise<void>) => void;

/** The maximum number of requests in the queue, including the one that is being served. */
const maxWaiting = 8;
/** The maximum number of requests whose delay is still running. */
const maxDelayed = 64;

/**
 * Switches one machine at a time. Like a real device, it carries out every request that has arrived, whatever
 * has happened to its sender since. So two servers can switch each other off.
 */
export function createFenceQueue(
  servers: readonly string[],
  log: (line: string) => void,
  switchPower: SwitchPower,
  schedule: Schedule = (delayMs, work) => labClock.after(delayMs, () => void work()),
): FenceQueue {
  const lastFencing = new Map<string, Fencing>();
  const watchers = new Set<(networkEvent: FenceNetworkEvent) => void>();
  /** The result of the last delayed request, by sender and target. */
  const outcomes = new Map<string, Promise<PowerState>>();
  let queue: Promise<unknown> = Promise.resolve();
  let waiting = 0;
  let delayed = 0;

  const inTurn = <T>(work: () => Promise<T>): Promise<T> => {
    waiting++;
    const result = queue.then(work).finally(() => waiting--);
    queue = result.catch(() => undefined);
    return result;
  };
  const announce = (event: Omit<FenceNetworkEvent, 'kind'>): void => {
    const { node, target, action, outcome, reason } = event;
    log(`${node} fences ${target} (${action}): ${outcome}${reason === undefined ? '' : `: ${reason}`}`);
    for (const report of watchers) report({ kind: 'fencing', ...event });
  };
  const carryOut = async (asker: string, target: string, action: FenceAction): Promise<PowerState> => {
    const request = { node: asker, target, action };
    try {
      const { state, atMs } = await switchPower(target, action);
      lastFencing.set(target, { atMs, by: asker, node: target, action, state });
      announce({ ...request, outcome: 'done', atMs });
      return state;
    } catch (error) {
      announce({ ...request, outcome: 'failed', atMs: labClock.nowMs(), reason: messageOf(error) });
      throw error;
    }
  };
  const wasFencedSince = (server: string, sinceMs: number): boolean => {
    const done = lastFencing.get(server);
    return done !== undefined && done.action !== 'on' && done.atMs >= sinceMs;
  };
  const carryOutLater = (asker: string, socket: Duplex, { action, node, delayMs }: DelayedRequest): void => {
    if (delayed >= maxDelayed) throw new UsageError('too many requests are waiting');
    const askedMs = labClock.nowMs();
    const asked = action === 'off' ? 'off' : 'reboot';
    const isSenderGone = (): boolean => socket.destroyed || wasFencedSince(asker, askedMs);
    announce({ node: asker, target: node, action: asked, outcome: 'asked', atMs: askedMs });
    delayed++;
    const outcome = new Promise<PowerState>((resolve, reject) => {
      schedule(delayMs, async () => {
        delayed--;
        const work = () => carryOut(asker, node, action === 'off-on' && isSenderGone() ? 'off' : asked);
        await inTurn(work).then(resolve, reject);
      });
    });
    // A sender that has died never asks for the outcome.
    outcome.catch(() => undefined);
    outcomes.set(`${asker} ${node}`, outcome);
  };

  const answer = async (asker: string, socket: Duplex, line: string): Promise<string> => {
    const request = parseFenceRequest(line);
    if (waiting >= maxWaiting) throw new UsageError('too many requests are waiting');
    if (request.action === 'list') return await inTurn(() => Promise.resolve(servers.join(' ')));
    const { node } = request;
    if (!servers.includes(node)) throw new UsageError(`there is no server ${node} in this cluster`);
    if (request.action === 'status') return (await inTurn(() => switchPower(node, 'status'))).state;
    if (node === asker) throw new UsageError(`${asker} cannot fence itself`);
    if ('delayMs' in request) {
      carryOutLater(asker, socket, request);
      return 'accepted';
    }
    const { action } = request;
    if (action === 'outcome') {
      const outcome = outcomes.get(`${asker} ${node}`);
      if (outcome === undefined) throw new UsageError(`${asker} has not asked to fence ${node}`);
      return await outcome;
    }
    announce({ node: asker, target: node, action, outcome: 'asked', atMs: labClock.nowMs() });
    return await inTurn(() => carryOut(asker, node, action));
  };

  return {
    serve: (asker, socket) => {
      const onLine = (line: string): void => {
        const id = requestId(line);
        if (id === undefined) {
          if (line !== '')
            log(`fence channel of ${asker}: not a request: ${JSON.stringify(line.slice(0, 60))}`);
          return;
        }
        const askedMs = labClock.nowMs();
        const reply = (text: string): void => {
          // Nobody reads the port of a server that has been reset.
          if (socket.destroyed || wasFencedSince(asker, askedMs)) return;
          socket.write(`${id} ${text.replaceAll('\n', ' ')}\n`);
        };
        void answer(asker, socket, line)
          .then(
            (text) => `ok ${text}`,
            (error: unknown) => `error ${messageOf(error)}`,
          )
          .then(reply);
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
