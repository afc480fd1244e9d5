import type { Socket } from 'node:net';
import { labClock } from '../../util/time/lab-clock.ts';
import { HostError, LabError, UsageError, messageOf } from '../../util/errors.ts';
import { lineSplitter } from '../../util/programs/line-splitter.ts';
import type { NetworkEvent } from './network-event.ts';
import { startCapture, type Capture } from './capture.ts';
import type { FabricConfig } from './config.ts';
import type { FenceQueue } from './fence-channel.ts';
import { frameWatch } from './frame-watch.ts';
import { watchPace } from './pace.ts';
import { maxMessageLength, parseRequest, type Message, type Request } from './protocol.ts';
import { activeRules, addRule, removeRule, segmentNamed } from './rules.ts';
import { portStates, type Switch } from './switch.ts';
import type { Participant } from './time/participants.ts';
import type { VirtualTime } from './time/virtual-time.ts';
import { addTap } from './port.ts';

/**
 * How many bytes of network events are queued for a client that does not read. Further events are dropped and
 * counted.
 */
const maxNetworkEventBytes = 1024 * 1024;
/**
 * A client is disconnected once this many bytes are queued for it, because replies cannot be dropped like
 * events.
 */
const maxReplyBytes = 8 * 1024 * 1024;

/** The state that all control clients of a fabric share. */
export interface ControlState {
  readonly fabric: Switch;
  readonly fencing: FenceQueue;
  readonly config: FabricConfig;
  readonly captures: Map<string, Capture>;
  /** The number in the id of the newest capture, e.g. 3 for `c3`. */
  lastCapture: number;
  /** Undefined if the lab runs in real time. */
  readonly time?: VirtualTime | undefined;
}

/** One connection to the control socket, with everything that ends when it closes. */
interface ControlClient {
  readonly socket: Socket;
  readonly send: (message: Message) => void;
  /** The function that stops each observer, by the observer's id. */
  readonly observers: Map<number, () => void>;
  /** The ids of the captures that this client has started. */
  readonly captures: Set<string>;
  /** Set once the client takes part in virtual time. */
  participant?: Participant;
}

type RequestFor<Op extends Request['op']> = Extract<Request, { op: Op }>;

/**
 * Serves one control client until it disconnects. Its observers and captures end then; its rules stay until
 * they expire.
 */
export function serveControl(shared: ControlState, socket: Socket): void {
  const { fabric } = shared;
  const send = (message: Message): void => {
    if (socket.destroyed) return;
    if ('observer' in message) shared.time?.notify();
    socket.write(`${JSON.stringify(message)}\n`);
    if (socket.writableLength > maxReplyBytes)
      socket.destroy(new Error('the client is not reading its replies'));
  };
  const client: ControlClient = { socket, send, observers: new Map(), captures: new Set() };
  const onLine = (line: string): void => {
    // Ignore lines that follow a request without an id, which closes the connection (see below).
    if (!socket.writable) return;
    const { id, request } = readRequest(line);
    if (request instanceof UsageError) {
      fabric.log(`control: ${request.message}`);
      send({ reply: id, error: errorDocument(request) });
      if (id === 0) socket.destroySoon();
      return;
    }
    answer(shared, client, request).then(
      (result) => {
        send({ reply: request.id, result });
      },
      (error: unknown) => {
        send({ reply: request.id, error: errorDocument(error) });
      },
    );
  };
  socket.on('data', lineSplitter(onLine, maxMessageLength));
  socket.on('error', (error) => {
    fabric.log(`control: ${error.message}`);
  });
  socket.on('close', () => {
    release(shared, client);
  });
}

async function answer(shared: ControlState, client: ControlClient, request: Request): Promise<unknown> {
  const { fabric, fencing, config } = shared;
  switch (request.op) {
    case 'hello':
      return { pid: process.pid, config };
    case 'ports':
      return portStates(fabric);
    case 'fencings':
      return fencing.fencings();
    case 'rules':
      return activeRules(fabric);
    case 'addRule':
      return addRule(fabric, request.rule);
    case 'removeRule':
      return removeRule(fabric, request.rule);
    case 'observe':
      stopObserver(client, request.observer);
      client.observers.set(request.observer, startObserver(shared, client, request));
      return null;
    case 'stopObserving':
      stopObserver(client, request.observer);
      return null;
    case 'startCapture':
      return await startCaptureFor(shared, client, request);
    case 'stopCapture':
      return await stopCapture(shared, request.capture);
    case 'takePart':
      return joinVirtualTime(shared, client);
    case 'sleep':
      await client.participant?.sleep(request.untilMs ?? Infinity, request.paced);
      return null;
    case 'wake':
      client.participant?.wake();
      return null;
  }
}

/** Ends everything that belongs to a client that has disconnected. */
function release(shared: ControlState, { participant, observers, captures }: ControlClient): void {
  participant?.leave();
  for (const stop of observers.values()) stop();
  for (const id of captures)
    stopCapture(shared, id).catch((error: unknown) => {
      shared.fabric.log(`control: ${messageOf(error)}`);
    });
}

/** Returns the file from which the client reads the virtual clock; null if the lab runs in real time. */
function joinVirtualTime({ time }: ControlState, client: ControlClient): { clockFile: string } | null {
  if (time === undefined) return null;
  client.participant ??= time.join();
  return { clockFile: time.clockFile };
}

/** Returns the id of the new capture. */
async function startCaptureFor(
  shared: ControlState,
  client: ControlClient,
  { network, file }: RequestFor<'startCapture'>,
): Promise<string> {
  const capture = await startCapture(segmentNamed(shared.fabric, network), file);
  const id = `c${++shared.lastCapture}`;
  shared.captures.set(id, capture);
  client.captures.add(id);
  // The client may have disconnected while the file was being opened.
  if (client.socket.destroyed) await stopCapture(shared, id);
  return id;
}

/** Stops a capture and forgets it; returns null if no capture has this id. */
async function stopCapture(shared: ControlState, id: string) {
  const capture = shared.captures.get(id);
  if (capture === undefined) return null;
  shared.captures.delete(id);
  const { file, frames, missed } = await capture.stop();
  if (missed > 0) shared.fabric.log(`capture ${file}: ${missed} frames are missing, the disk was slow`);
  return { file, frames };
}

function stopObserver({ observers }: ControlClient, id: number): void {
  observers.get(id)?.();
  observers.delete(id);
}

function startObserver(
  { fabric, fencing }: ControlState,
  { socket, send }: ControlClient,
  { observer, filter }: RequestFor<'observe'>,
): () => void {
  let missed = 0;
  const reportMissed = (): void => {
    if (missed === 0) return;
    send({ observer, event: { kind: 'missed', atMs: labClock.nowMs(), count: missed } });
    missed = 0;
  };
  const report = (networkEvent: NetworkEvent): void => {
    if (socket.writableLength > maxNetworkEventBytes) missed++;
    else {
      reportMissed();
      send({ observer, event: networkEvent });
    }
  };
  socket.on('drain', reportMissed);
  const stops = [...fabric.segments.values()].map((segment) => {
    const watch = frameWatch(filter, report);
    return addTap(segment, (port, chunk, start, end, atMs) => {
      watch(port.node, segment.name, chunk, start, end, atMs);
    });
  });
  if (filter.fencing === true) stops.push(fencing.watch(report));
  if (filter.pace === true) stops.push(watchPace(report));
  return () => {
    socket.off('drain', reportMissed);
    for (const stop of stops) stop();
  };
}

/** Returns the request with its id, which is 0 if the request has none. */
function readRequest(line: string): { id: number; request: Request | UsageError } {
  let id = 0;
  try {
    const given: unknown = JSON.parse(line);
    if (typeof given === 'object' && given !== null && 'id' in given)
      if (typeof given.id === 'number' && Number.isSafeInteger(given.id) && given.id > 0) id = given.id;
    return { id, request: parseRequest(given) };
  } catch (error) {
    const request = error instanceof UsageError ? error : new UsageError(`not JSON: ${line.slice(0, 200)}`);
    return { id, request };
  }
}

function errorDocument(error: unknown): Extract<Message, { error: unknown }>['error'] {
  // `rig`: any other failure of the test setup.
  const kind = error instanceof UsageError ? 'usage' : error instanceof HostError ? 'host' : 'rig';
  const hint = error instanceof LabError ? error.hint : undefined;
  return { kind, message: messageOf(error), ...(hint === undefined ? {} : { hint }) };
}
