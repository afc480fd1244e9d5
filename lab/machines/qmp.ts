import { EventEmitter, once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { z } from 'zod';
import { InfrastructureError, TimeoutError, messageOf } from '../util/errors.ts';
import { lineSplitter } from '../util/programs/line-splitter.ts';
import { hostClock, hostWork } from '../util/time/lab-clock.ts';
import { within } from '../util/time/wait.ts';
import { validJson } from '../util/input/strict-schema.ts';

const Message = z.union([
  z.looseObject({ QMP: z.unknown() }),
  z.looseObject({ return: z.unknown(), id: z.number() }),
  z.looseObject({ error: z.looseObject({ class: z.string(), desc: z.string() }), id: z.number().optional() }),
  z.looseObject({ event: z.string(), data: z.unknown().optional() }),
]);

export interface Qmp extends Disposable {
  /**
   * @throws InfrastructureError if QEMU refuses or its monitor is closed; TimeoutError after timeoutMs
   *   (default 10 000)
   */
  command(name: string, args?: Record<string, unknown>, timeoutMs?: number): Promise<unknown>;
  /**
   * Waits for the next event with this name.
   * @throws InfrastructureError when the monitor closes first; TimeoutError after timeoutMs (default 10 000)
   */
  event(name: string, timeoutMs?: number): Promise<void>;
  /** Calls back with the data of each event of this name. */
  on(name: string, listener: (data: unknown) => void): void;
  /** Settles when the connection ended: QEMU is gone, or close() was called. */
  readonly ended: Promise<void>;
  close(): void;
}

/**
 * Connects to the QMP socket of the machine `owner` (QEMU docs/interop/qmp-spec). QEMU serves one client at a
 * time.
 */
export async function connectQmp(path: string, owner: string, timeoutMs = 10_000): Promise<Qmp> {
  const socket = await open(path, owner, timeoutMs);
  const closed = (): Error => new InfrastructureError(`${owner}: QEMU closed its monitor`);
  const pending = new Map<number, { resolve: (value: unknown) => void; reject: (error: Error) => void }>();
  const events = new EventEmitter();
  let nextId = 1;
  const greeting = once(events, 'greeting');
  socket.on(
    'data',
    lineSplitter((line) => {
      const message = validJson(Message, line);
      if (message === undefined) return;
      if ('QMP' in message) events.emit('greeting');
      else if ('error' in message && typeof message.id === 'number') {
        const reason = (message.error as { desc: string }).desc;
        pending.get(message.id)?.reject(new InfrastructureError(`${owner}: QEMU refused: ${reason}`));
      } else if ('return' in message && typeof message.id === 'number') {
        pending.get(message.id)?.resolve(message.return);
      } else if ('event' in message) {
        events.emit(`event ${String(message.event)}`, message.data);
      }
    }, 1 << 20),
  );
  const ended = new Promise<void>((resolve) => {
    socket.on('close', () => {
      for (const { reject } of pending.values()) reject(closed());
      resolve();
    });
  });
  const command: Qmp['command'] = async (name, args = {}, commandTimeoutMs = 10_000) => {
    if (socket.destroyed) throw closed();
    const id = nextId++;
    const answer = new Promise((resolve, reject) => pending.set(id, { resolve, reject }));
    socket.write(`${JSON.stringify({ execute: name, arguments: args, id })}\n`);
    try {
      return await inTime(`${owner}: QEMU to answer ${name}`, commandTimeoutMs, 'no answer', answer);
    } finally {
      pending.delete(id);
    }
  };
  const event: Qmp['event'] = async (name, eventTimeoutMs = 10_000) => {
    if (socket.destroyed) throw closed();
    const arrived = Promise.race([once(events, `event ${name}`), ended.then(() => Promise.reject(closed()))]);
    await inTime(`${owner}: ${name} of QEMU`, eventTimeoutMs, 'no answer', arrived);
  };
  try {
    const closedEarly = ended.then(() => {
      throw new InfrastructureError(`${owner}: QEMU closed its monitor before sending a greeting`);
    });
    const greeted = Promise.race([greeting, closedEarly]);
    const lastState = 'connected; another client may hold it';
    await inTime(`${owner}: the greeting of QEMU's monitor`, timeoutMs, lastState, greeted);
    await command('qmp_capabilities');
  } catch (error) {
    socket.destroy();
    throw error;
  }
  const on: Qmp['on'] = (name, listener) => void events.on(`event ${name}`, listener);
  const close = (): void => void socket.destroy();
  return { command, event, on, ended, close, [Symbol.dispose]: close };
}

const Status = z.looseObject({ status: z.string() });

/** Returns the state of a machine, e.g. `running` (qapi/run-state.json). */
export async function runState(qmp: Qmp): Promise<string> {
  return Status.parse(await qmp.command('query-status')).status;
}

/**
 * Waits for `work` with a time limit on the host's clock; virtual time stays paused meanwhile.
 * @throws TimeoutError that names `lastState`
 */
function inTime<T>(awaited: string, timeoutMs: number, lastState: string, work: Promise<T>): Promise<T> {
  return hostWork(within(awaited, timeoutMs, work, hostClock, lastState));
}

async function open(path: string, owner: string, timeoutMs: number): Promise<Socket> {
  const socket = connect(path).on('error', () => undefined);
  try {
    await inTime(`${owner}: QEMU's monitor at ${path}`, timeoutMs, 'not listening', once(socket, 'connect'));
    return socket;
  } catch (error) {
    socket.destroy();
    if (error instanceof TimeoutError) throw error;
    const message = `${owner}: QEMU's monitor does not answer: ${messageOf(error)}`;
    throw new InfrastructureError(message, undefined, error);
  }
}
