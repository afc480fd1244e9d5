import type { Duplex, Readable, Writable } from 'node:stream';
import { labClock } from '../util/time/lab-clock.ts';
import { ClockTrack } from './clock.ts';
import { CommandError, InterruptedError, InfrastructureError, TimeoutError } from '../util/errors.ts';
import type { ExecOptions, ExecResult, Machine, RunningCommand } from './machine.ts';
import { commandInBrief } from '../util/programs/guest-program.ts';
import { shellQuote } from '../util/programs/shell-quote.ts';
import { startClockAgent, type ClockAgent } from './clock-agent.ts';
import { lineSplitter } from '../util/programs/line-splitter.ts';
import { WallClock } from './wall-clock.ts';
import { within } from '../util/time/wait.ts';

/** The input and output of a running command. It emits `exit` with the status, and then `close`. */
export interface CommandChannel extends Duplex {
  readonly stderr: Readable;
  /** Closes the channel. The command may keep running. */
  close(): void;
}

/** A connection that runs commands on a machine. The interface is modelled on the ssh2 library. */
export interface Connection {
  readonly ready: Promise<void>;
  /**
   * Starts a command, once `ready`. `attach` gets the channel synchronously, because the first events can
   * arrive together with the confirmation that the channel is open.
   */
  run(command: string, attach: (channel: CommandChannel) => void): Promise<void> | void;
  end(): void;
}

const streamOpensWithinMs = 30_000;

/** A machine with one persistent connection, which is reopened if it is lost. */
export class RemoteMachine implements Machine, Disposable {
  readonly name: string;
  readonly wallClock = new WallClock();
  readonly monotonicClock = new ClockTrack();
  private readonly connect: (onClose: () => void) => Connection;
  private connection: Connection | undefined;
  private agent: Promise<ClockAgent> | undefined;
  private unreachableReason: string | undefined;

  constructor(name: string, connect: (onClose: () => void) => Connection) {
    this.name = name;
    this.connect = connect;
  }

  async exec(command: string, options: ExecOptions = {}): Promise<ExecResult> {
    const { timeoutMs = 60_000, signal, input = '', allowFailure = false, onOutput } = options;
    const quoted = JSON.stringify(command.slice(0, 200));
    const result = await new Promise<ExecResult>((resolve, reject) => {
      const stdout: Buffer[] = [];
      const stderr: Buffer[] = [];
      let status: number | null | undefined;
      let channel: CommandChannel | undefined;
      let isSettled = false;
      let endInput = (): void => undefined;
      const cleanUp = (): void => {
        isSettled = true;
        cancelTimeout();
        endInput();
        signal?.removeEventListener('abort', interrupt);
      };
      const giveUp = (error: Error): void => {
        cleanUp();
        channel?.close();
        reject(error);
      };
      const interrupt = (): void => {
        giveUp(new InterruptedError());
      };
      const cancelTimeout = labClock.after(timeoutMs, () => {
        const lastOutput = Buffer.concat([...stdout, ...stderr])
          .toString()
          .slice(-500);
        const state = channel === undefined ? 'the command could not be started yet' : lastOutput;
        giveUp(new TimeoutError(`${this.name}: ${quoted}`, timeoutMs, state));
      });
      if (signal?.aborted === true) {
        interrupt();
        return;
      }
      signal?.addEventListener('abort', interrupt, { once: true });
      this.open(command, (opened) => {
        if (isSettled) {
          abandon(opened);
          return;
        }
        channel = opened;
        const receive = (from: 'stdout' | 'stderr', chunks: Buffer[]) => (chunk: Buffer) => {
          if (onOutput === undefined) chunks.push(chunk);
          else onOutput(from, chunk);
        };
        opened.on('data', receive('stdout', stdout));
        opened.stderr.on('data', receive('stderr', stderr));
        opened.on('exit', (code: number | null) => {
          status = code;
        });
        opened.on('close', () => {
          cleanUp();
          if (status === undefined)
            reject(new InfrastructureError(`${this.name}: the connection was lost during ${quoted}`));
          else
            resolve({
              stdout: Buffer.concat(stdout).toString(),
              stderr: Buffer.concat(stderr).toString(),
              status,
            });
        });
        if (typeof input === 'string' || Buffer.isBuffer(input)) opened.end(input);
        else endInput = feed(input, opened, giveUp);
      }).catch(giveUp);
    });
    if (result.status !== 0 && !allowFailure)
      throw new CommandError(
        this.name,
        commandInBrief(command),
        result.status,
        result.stderr || result.stdout,
      );
    return result;
  }

  async stream(command: string, onLine: (line: string, hostMs: number) => void): Promise<RunningCommand> {
    const { promise: ended, resolve: finish } = Promise.withResolvers<number | null>();
    const { promise: opening, resolve, reject } = Promise.withResolvers<CommandChannel>();
    let isSettled = false;
    this.open(command, (opened) => {
      if (isSettled) {
        abandon(opened);
        return;
      }
      let status: number | null = null;
      opened.on(
        'data',
        lineSplitter((line) => {
          onLine(line, labClock.nowMs());
        }),
      );
      opened.stderr.on('data', () => undefined);
      opened.on('exit', (code: number | null) => {
        status = code;
      });
      opened.on('close', () => {
        finish(status);
      });
      resolve(opened);
    }).catch(reject);
    const awaited = `${this.name} to start ${JSON.stringify(command.slice(0, 200))}`;
    const channel = await within(awaited, streamOpensWithinMs, opening).finally(() => {
      isSettled = true;
    });
    return {
      ended,
      write: (text) => {
        channel.write(text);
      },
      stop: async (timeoutMs) => {
        channel.end();
        // A node that is down never confirms that the channel is closed, so stop waiting after timeoutMs.
        const cancelTimeout = labClock.after(timeoutMs, () => {
          channel.close();
          finish(null);
        });
        try {
          return await ended;
        } finally {
          cancelTimeout();
        }
      },
    };
  }

  async upload(path: string, content: string | Buffer, mode: number): Promise<void> {
    const target = shellQuote(path);
    const tempFile = shellQuote(`${path}.lab-new`);
    await this.exec(
      `umask 077 && mkdir -p "$(dirname ${target})" && cat > ${tempFile} && chmod ${mode.toString(8)} ${tempFile} && mv -f ${tempFile} ${target}`,
      { input: content },
    );
  }

  async download(path: string): Promise<Buffer> {
    const result = await this.exec(`base64 ${shellQuote(path)}`);
    return Buffer.from(result.stdout, 'base64');
  }

  async calibrate(readings: number): Promise<void> {
    const starting = (this.agent ??= startClockAgent(this));
    let agent: ClockAgent | undefined;
    try {
      agent = await starting;
      for (let i = 0; i < readings; i++) {
        const { sentMs, receivedMs, wallMs, monotonicMs } = await agent.read();
        this.wallClock.add({ sentMs, receivedMs, guestMs: wallMs });
        this.monotonicClock.add({ sentMs, receivedMs, guestMs: monotonicMs });
      }
    } catch (error) {
      // Discard the agent: after a timeout, its late answer could be mistaken for the answer to the next
      // request.
      if (this.agent === starting) this.agent = undefined;
      agent?.end();
      throw error;
    }
  }

  disconnect(): void {
    const held = this.connection;
    this.connection = undefined;
    this.agent = undefined;
    held?.end();
  }

  [Symbol.dispose](): void {
    this.disconnect();
  }

  setAway(reason: string | undefined): void {
    this.unreachableReason = reason;
    if (reason !== undefined) this.disconnect();
  }

  private async open(command: string, attach: (channel: CommandChannel) => void): Promise<void> {
    if (this.unreachableReason !== undefined)
      throw new InfrastructureError(`${this.name} does not answer: ${this.unreachableReason}`);
    const connection = (this.connection ??= this.reconnect());
    await connection.ready;
    await connection.run(command, attach);
  }

  private reconnect(): Connection {
    const forget = (): void => {
      if (this.connection !== connection) return;
      this.connection = undefined;
      this.agent = undefined;
    };
    const connection = this.connect(forget);
    connection.ready.catch(forget);
    return connection;
  }
}

/** Pipes a stream to a command's standard input. @returns a function that disconnects the stream */
function feed(input: Readable, command: Writable, onError: (error: Error) => void): () => void {
  input.on('error', onError);
  input.pipe(command);
  return () => {
    input.off('error', onError);
    input.unpipe(command);
    input.pause();
  };
}

/** Closes a channel that opened after its command timed out or was interrupted. */
function abandon(channel: CommandChannel): void {
  channel.resume();
  channel.stderr.resume();
  channel.close();
}
