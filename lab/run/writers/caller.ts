import type { Application, FailedCall } from '../../results/clients/applications.ts';
import type { Sample } from '../../results/clients/stall.ts';
import { labClock } from '../../util/time/lab-clock.ts';
import { printableLines } from '../../util/text/printable.ts';
import { clientProgram } from './client-program.ts';
import { parseSample, startWriterProgram, type WriterMachines } from './writer.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';

/** The working folder of the command in the guest. The user's files are uploaded to it. */
export const clientFolder = '/var/lib/lab/client';

/** A command to call repeatedly on a client. */
export type RepeatedCommand = Pick<Application, 'kind' | 'client' | 'bytes'> & {
  command: string;
  intervalMs: number;
  environment: Record<string, string | number>;
  /** The folder in which it runs (default: `clientFolder`). */
  folder?: string;
  lifetimeSeconds?: number;
  /** Takes the output of a failed call, and returns the part that the record may have (default: all). */
  keepOutput?: ((output: string, client: string) => string) | undefined;
  /** Called at the end of each call, with times on the client's clock. */
  onSample?: (sample: Sample) => void;
};

export type Caller = Awaited<ReturnType<typeof startCaller>>;

/**
 * Calls a command repeatedly on a client. `result` is complete after `stop`, which returns the successful
 * calls' indexes.
 */
export async function startCaller(lab: WriterMachines, job: RepeatedCommand, runStartMs: number) {
  const {
    kind,
    client,
    bytes,
    command,
    intervalMs,
    environment,
    folder = clientFolder,
    lifetimeSeconds,
    keepOutput = (output: string) => output,
  } = job;
  const samples: Application['samples'] = { intervalMs, dueMs: [], startMs: [], endMs: [], error: [] };
  const result: Application = { kind, client, ...(bytes && { bytes }), samples, failures: [], stoppedMs: 0 };
  const counters = { calls: 0, lastCallMs: 0 };
  let pending: FailedCall | undefined;
  const onLine = (line: string, hostMs: number): void => {
    // application.pl prints `B` when a call begins, and `T <hex>` with the last output of a failed call.
    if (line === 'B')
      pending = { call: counters.calls, atMs: Math.round(hostMs - runStartMs), error: null, output: '' };
    if (line.startsWith('T ') && pending) {
      const output = withoutSecrets(printableLines(Buffer.from(line.slice(2), 'hex').toString()));
      pending.output = keepOutput(output.trim(), client);
    }
    const sample = parseSample(line);
    if (sample === undefined) return;
    job.onSample?.(sample);
    const isNew = result.failures.every(
      ({ error, output }) => error !== sample.error || output !== pending?.output,
    );
    const hasRoom = result.failures.length < 10 || sample.error === 'FLOOD';
    if (sample.error !== null && pending && isNew && hasRoom)
      result.failures.push({ ...pending, error: sample.error });
    Object.assign(counters, { calls: sample.sequence + 1, lastCallMs: sample.endMs - sample.startMs });
    pending = undefined;
  };
  const extraArguments = [
    `cd ${shellQuote(folder)} || exit\n${command}`,
    ...Object.entries(environment).flat(),
  ];
  const program = {
    program: clientProgram('application'),
    path: '',
    intervalMs,
    extraArguments,
    lifetimeSeconds,
    onLine,
  };
  const writer = await startWriterProgram(lab, client, program, runStartMs);
  let stopped: Promise<number[]> | undefined;
  const stop = async (): Promise<number[]> => {
    result.stoppedMs = Math.round(labClock.nowMs() - runStartMs);
    const data = await writer.stop();
    for (const sample of data.samples) {
      for (const key of ['dueMs', 'startMs', 'endMs'] as const)
        samples[key].push(Math.round(1000 * sample[key]) / 1000);
      samples.error.push(sample.error);
    }
    if (data.restarts) result.restartsMs = data.restarts.map(({ atMs }) => Math.round(atMs));
    if (pending && !writer.away) result.unfinished = pending;
    return data.ledger.map(({ sequence }) => sequence);
  };
  return Object.assign(counters, {
    job,
    result,
    writer,
    isInCall: () => pending !== undefined,
    hurry: () => {
      writer.writeToStdin('\n');
    },
    stop: () => (stopped ??= stop()),
  });
}
