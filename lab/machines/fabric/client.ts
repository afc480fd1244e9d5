import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { join, resolve } from 'node:path';
import type { z } from 'zod';
import { HostError, InfrastructureError, UsageError, messageOf, type LabError } from '../../util/errors.ts';
import type { Fabric, FabricPort } from './fabric.ts';
import type { NetworkEvent } from './network-event.ts';
import { lineSplitter } from '../../util/programs/line-splitter.ts';
import { hostClock, hostWork } from '../../util/time/lab-clock.ts';
import { within } from '../../util/time/wait.ts';
import { configFile, readFabricConfig } from './config.ts';
import {
  maxMessageLength,
  messageSchema,
  parseRequest,
  resultSchema,
  type Message,
  type RequestBody,
} from './protocol.ts';
import { takePart } from './time/take-part.ts';
import { validJson } from '../../util/input/strict-schema.ts';

/** A control connection to a running fabric. */
export interface FabricConnection extends Fabric, Disposable {
  /**
   * Resolves with the reason if the connection is lost, e.g. because the fabric died. close() does not
   * resolve it.
   */
  readonly lost: Promise<InfrastructureError>;
  /** Returns the pid and configuration of the running fabric. */
  hello(): Promise<{ pid: number; config: unknown }>;
  /**
   * Makes this process follow the lab's virtual clock until the connection ends. Does nothing if the lab runs
   * in real time.
   */
  takePart(): Promise<void>;
}

/**
 * Connects to the fabric (the lab's virtual switch) in the given runtime folder. A request rejects with
 * UsageError when it is not valid or names something unknown, with TimeoutError after timeoutMs without an
 * answer, and with InfrastructureError when the connection is lost. An exception from an onNetworkEvent
 * callback is not caught.
 * @throws InfrastructureError when no fabric listens there
 */
export async function connectFabric(
  directory: string,
  { timeoutMs = 5000 }: { timeoutMs?: number } = {},
): Promise<FabricConnection> {
  const socket = await open(directory, timeoutMs);
  const pending = new Map<number, { resolve: (result: unknown) => void; reject: (error: Error) => void }>();
  const observers = new Map<number, (networkEvent: NetworkEvent) => void>();
  let lastId = 0;
  let ended: InfrastructureError | undefined;
  let closing = false;
  let clock: ReturnType<typeof takePart> | undefined;
  let cause = 'the other end closed it';
  const { promise: lost, resolve: reportLost } = Promise.withResolvers<InfrastructureError>();

  const onLine = (line: string): void => {
    const message = validJson(messageSchema, line);
    if (message === undefined) socket.destroy(new Error(`not a message: ${line.slice(0, 200)}`));
    else if ('observer' in message) observers.get(message.observer)?.(message.event);
    else if ('error' in message) pending.get(message.reply)?.reject(errorFrom(message.error));
    else pending.get(message.reply)?.resolve(message.result);
  };
  socket.on('data', lineSplitter(onLine, maxMessageLength));
  socket.on('error', (error) => {
    cause = error.message;
  });
  socket.on('close', () => {
    ended = closing
      ? new InfrastructureError('the connection to the fabric was closed by its owner')
      : new InfrastructureError(
          `the connection to the fabric in ${directory} is lost: ${cause}`,
          `see ${join(directory, 'fabric.log')}`,
        );
    for (const { reject } of pending.values()) reject(ended);
    if (closing) return;
    reportLost(ended);
    clock?.lose();
  });

  const ask = async <T>(body: RequestBody, resultOf: z.ZodType<T>, limitMs = timeoutMs): Promise<T> => {
    if (ended !== undefined) throw ended;
    const request = parseRequest({ id: ++lastId, ...body });
    const { id } = request;
    const answer = Promise.withResolvers<unknown>();
    pending.set(id, answer);
    socket.write(`${JSON.stringify(request)}\n`);
    try {
      const result =
        limitMs === Infinity
          ? await answer.promise
          : await hostWork(within(`the fabric's answer to ${body.op}`, limitMs, answer.promise, hostClock));
      const parsed = resultOf.safeParse(result);
      if (parsed.success) return parsed.data;
      throw new InfrastructureError(
        `the fabric's answer to ${body.op} is not valid: ${JSON.stringify(result)}`,
      );
    } finally {
      pending.delete(id);
    }
  };

  const close = (): void => {
    closing = true;
    socket.destroy();
    clock?.leave();
  };
  const ports = (): Promise<FabricPort[]> => ask({ op: 'ports' }, resultSchema.ports);
  return {
    observer: 'fabric',
    lost,
    hello: () => ask({ op: 'hello' }, resultSchema.hello),
    takePart: async () => {
      const joined = await ask({ op: 'takePart' }, resultSchema.takePart);
      if (joined === null || clock !== undefined) return;
      clock = takePart(joined.clockFile, {
        sleep: async (untilMs, paced) => {
          const endMs = untilMs === Infinity ? null : untilMs;
          await ask({ op: 'sleep', untilMs: endMs, paced }, resultSchema.nothing, Infinity);
        },
        wake: async () => {
          await ask({ op: 'wake' }, resultSchema.nothing, Infinity);
        },
      });
    },
    ports,
    rules: () => ask({ op: 'rules' }, resultSchema.rules),
    fencings: () => ask({ op: 'fencings' }, resultSchema.fencings),
    addRule: (rule) => ask({ op: 'addRule', rule }, resultSchema.addRule),
    removeRule: (rule) => ask({ op: 'removeRule', rule }, resultSchema.removeRule),
    observe: async (filter, onNetworkEvent) => {
      const observer = ++lastId;
      observers.set(observer, onNetworkEvent);
      try {
        await ask({ op: 'observe', observer, filter }, resultSchema.nothing);
      } catch (error) {
        observers.delete(observer);
        throw error;
      }
      return {
        stop: async () => {
          if (!observers.delete(observer) || ended !== undefined) return;
          await ask({ op: 'stopObserving', observer }, resultSchema.nothing);
        },
      };
    },
    lastFrameFromMs: async (node, network) => {
      const seen = (await ports())
        .filter((port) => port.node === node && (network === undefined || port.network === network))
        .flatMap((port) => port.lastFrameFromNodeMs ?? []);
      return seen.length === 0 ? null : Math.max(...seen);
    },
    startCapture: (network, file) =>
      ask({ op: 'startCapture', network, file: resolve(file) }, resultSchema.startCapture),
    stopCapture: async (capture) =>
      (await ask({ op: 'stopCapture', capture }, resultSchema.stopCapture)) ?? undefined,
    close,
    [Symbol.dispose]: close,
  };
}

async function open(directory: string, timeoutMs: number): Promise<Socket> {
  let socket: Socket | undefined;
  try {
    const { controlSocket } = await readFabricConfig(join(directory, configFile));
    socket = connect(join(directory, controlSocket));
    await within('a connection to the fabric', timeoutMs, once(socket, 'connect'), hostClock);
    return socket;
  } catch (error) {
    socket?.destroy();
    throw new InfrastructureError(
      `the fabric in ${directory} does not answer: ${messageOf(error)}`,
      undefined,
      error,
    );
  }
}

function errorFrom({ kind, message, hint }: Extract<Message, { error: unknown }>['error']): LabError {
  if (kind === 'usage') return new UsageError(message, hint);
  return kind === 'host' ? new HostError(message, hint) : new InfrastructureError(message, hint);
}
