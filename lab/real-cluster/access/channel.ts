import { spawn } from 'node:child_process';
import { withResolvers } from '../../util/concurrent.ts';
import { lineSplitter } from '../../util/programs/line-splitter.ts';
import { lastLines } from '../../util/programs/run-program.ts';
import { plainCommandOptions, sshOptions } from '../../util/programs/ssh-options.ts';
import { printableLines } from '../../util/text/printable.ts';
import { hostClock } from '../../util/time/lab-clock.ts';

/** How lab reaches the machines of a real cluster. */
export interface Access {
  cwd: string;
  env: NodeJS.ProcessEnv;
  /** The file for `ssh -F`; by default, ssh reads the user's own configuration. */
  sshConfig?: string | undefined;
}

/** A program on a machine, with its standard input and output. */
export interface Channel {
  write(text: string): void;
  /** Closes the input, so that the program ends. */
  close(): void;
  /** Gives the connection up without waiting for the other side. */
  drop(): void;
  readonly ended: Promise<ChannelEnd>;
}

export interface ChannelEnd {
  /** null if a signal ended it, or if it could not be started. */
  status: number | null;
  /** The last lines of its standard error. */
  complaint: string;
}

const unattended = sshOptions([
  // lab connects again in the middle of an outage, when nobody could answer a prompt.
  'BatchMode=yes',
  'ConnectTimeout=10',
  'ServerAliveInterval=5',
]);

const maxComplaintLength = 4000;

/**
 * Starts a program through the user's own ssh, or on this machine if there is no destination. `words` pass
 * through the user's login shell, so they must be plain words. Everything else is sent on standard input.
 */
export function openChannel(
  { cwd, env, sshConfig }: Access,
  destination: string | undefined,
  words: readonly [string, ...string[]],
  onLine: (line: string, hostMs: number) => void,
): Channel {
  const [program, ...args] =
    destination === undefined ? words : ['ssh', ...sshArguments(destination, sshConfig), words.join(' ')];
  // In a session of its own, the program does not get the Ctrl-C that ends a measurement.
  const detached = process.platform !== 'win32';
  const child = spawn(program, args, { cwd, env, detached, windowsHide: true });
  const end = withResolvers<ChannelEnd>();
  let complaint = '';
  child.stdout.on(
    'data',
    lineSplitter((line) => {
      onLine(line, hostClock.nowMs());
    }),
  );
  child.stderr.on('data', (chunk: Buffer) => {
    complaint = (complaint + chunk.toString()).slice(-maxComplaintLength);
  });
  // A write to a program that has ended fails, and `ended` reports that end.
  child.stdin.on('error', () => undefined);
  child.on('error', (error: NodeJS.ErrnoException) => {
    end.resolve({
      status: null,
      complaint: error.code === 'ENOENT' ? `${program}: not found` : error.message,
    });
  });
  child.on('close', (status) => {
    end.resolve({ status, complaint: printableLines(lastLines(complaint, 3)) });
  });
  return {
    write: (text) => void child.stdin.write(text),
    close: () => void child.stdin.end(),
    drop: () => {
      child.kill('SIGKILL');
      // A jump host's ssh may still hold the pipes. It ends when they are closed.
      for (const stream of [child.stdin, child.stdout, child.stderr]) stream.destroy();
    },
    ended: end.promise,
  };
}

function sshArguments(destination: string, sshConfig: string | undefined): string[] {
  const config = sshConfig === undefined ? [] : ['-F', sshConfig];
  return [...plainCommandOptions, ...config, ...unattended, destination];
}
