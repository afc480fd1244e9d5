import { connect } from 'node:net';
import { Duplex, Readable } from 'node:stream';
import {
  chunkBytes,
  encodeCount,
  encodeMessage,
  readMessages,
  windowBytes,
  type Kind,
  type Message,
} from './protocol.ts';
import { InfrastructureError, messageOf } from '../../util/errors.ts';
import { hostClock, hostWork } from '../../util/lab-clock.ts';
import { RemoteMachine, type CommandChannel, type Connection } from '../remote-machine.ts';

interface Running {
  channel: CommandChannel;
  /** Bytes of input that the guest has not yet written to the command. */
  waitingBytes: number;
  /** Resumes the input once fewer than `windowBytes` are waiting. */
  onRoom: (() => void) | undefined;
  /** Output that was read, and not acknowledged yet. */
  readBytes: number;
}

/** Returns a machine whose commands go through the fabric's command relay instead of SSH. `path` is the relay's socket. */
export function commandMachine(name: string, path: string): RemoteMachine {
  return new RemoteMachine(name, (onClose) => connectCommands(name, path, onClose));
}

/** How long a connection may take; a guest that has not booted refuses at once. */
const readyWithinMs = 20_000;

/** Connects to the command relay of a guest. `path` is the relay's socket. */
function connectCommands(node: string, path: string, onClose: () => void): Connection {
  const socket = connect(path);
  const running = new Map<number, Running>();
  let last = 0;
  let cause = 'it has not booted, or it boots again';
  let welcome: () => void = () => undefined;
  const ready = new Promise<void>((resolve, reject) => {
    const cancel = hostClock.after(readyWithinMs, () => socket.destroy(new Error('no answer')));
    welcome = () => {
      cancel();
      resolve();
    };
    socket.on('error', (error) => {
      cause = messageOf(error);
    });
    socket.on('close', () => {
      cancel();
      reject(new InfrastructureError(`${node} does not take commands: ${cause}`));
      for (const number of [...running.keys()]) close(number);
      onClose();
    });
  });
  // The relay answers at once, whatever the guest does, so virtual time stays paused during this wait.
  hostWork(ready).catch(() => undefined);
  const send = (kind: Kind, number: number, data?: Buffer): void => {
    if (!socket.destroyed) socket.write(encodeMessage(kind, number, data));
  };
  const close = (number: number): void => {
    const held = running.get(number);
    if (held === undefined) return;
    running.delete(number);
    held.channel.push(null);
    held.channel.stderr.push(null);
    held.onRoom?.();
    held.channel.destroy();
  };
  const handle = ({ kind, number, data }: Message): void => {
    if (kind === 'L') welcome();
    const held = running.get(number);
    if (held === undefined) return;
    const { channel } = held;
    switch (kind) {
      case 'O':
      case 'R':
        (kind === 'O' ? channel : channel.stderr).push(data);
        held.readBytes += data.length;
        // Output is acknowledged in batches, because each acknowledgement wakes the guest.
        if (held.readBytes < windowBytes / 4) break;
        send('A', number, encodeCount(held.readBytes));
        held.readBytes = 0;
        break;
      case 'X':
        channel.emit('exit', /^\d+$/.test(data.toString()) ? Number(data.toString()) : null);
        break;
      case 'A': {
        held.waitingBytes -= data.readUInt32BE(0);
        if (held.waitingBytes >= windowBytes) break;
        const { onRoom } = held;
        held.onRoom = undefined;
        onRoom?.();
        break;
      }
      case 'C':
        close(number);
    }
  };
  readMessages(socket, handle);

  const start = (command: string): CommandChannel => {
    const number = ++last;
    const held: Running = {
      waitingBytes: 0,
      onRoom: undefined,
      readBytes: 0,
      channel: Object.assign(
        new Duplex({
          read: () => undefined,
          write: (chunk: Buffer, _encoding, done) => {
            for (let at = 0; at < chunk.length; at += chunkBytes)
              send('I', number, chunk.subarray(at, at + chunkBytes));
            held.waitingBytes += chunk.length;
            if (held.waitingBytes < windowBytes) done();
            else held.onRoom = done;
          },
          final: (done) => {
            send('E', number);
            done();
          },
        }),
        {
          stderr: new Readable({ read: () => undefined }),
          close: () => {
            send('H', number);
            close(number);
          },
        },
      ),
    };
    running.set(number, held);
    if (socket.destroyed) setImmediate(close, number);
    else send('S', number, Buffer.from(command));
    return held.channel;
  };
  return {
    ready: ready.then(() => ({
      run: (command, attach) => {
        attach(start(command));
        return Promise.resolve();
      },
    })),
    end: () => {
      cause = 'the connection was closed';
      socket.destroy();
    },
  };
}
