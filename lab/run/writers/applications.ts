import { clientsOf } from '../../machines/topology.ts';
import type { RunningWriter } from '../../probe.ts';
import type { Lab } from '../../provider.ts';
import { callInWords, type Application } from '../../results/clients/applications.ts';
import { commandSettings, withCommands } from '../../results/command-settings.ts';
import type { Settings, Stack } from '../../stack.ts';
import { applicationDefaults, writesToMount } from '../../stack/application-settings.ts';
import { InfrastructureError, TimeoutError, ignoring } from '../../util/errors.ts';
import { wholeCommand } from '../../util/files/private-commands.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { outputHider } from '../../util/text/command-output.ts';
import { pause, waitFor, type PollResult } from '../../util/time/wait.ts';
import { clientFolder, startCaller, type Caller, type RepeatedCommand } from './caller.ts';
import { readClientFiles } from './client-files.ts';
import type { WriterMachines } from './writer.ts';
import { serviceOfClient } from '../../stack/lookups.ts';

/** The user's own client and the load, on all clients. They run beside the built-in writers. */
export interface Applications {
  /**
   * One writer for each application on each client. `Stage.writerReturns` restarts them after a reboot of the
   * client.
   */
  readonly writers: readonly RunningWriter[];
  /** @throws InfrastructureError if an application never succeeds */
  start(signal: AbortSignal, keepOutput?: RepeatedCommand['keepOutput']): Promise<void>;
  /**
   * Makes the load write without pauses for a second, and returns when each client is in the middle of a
   * write.
   */
  untilMidWrite(signal: AbortSignal): Promise<void>;
  /**
   * Waits until each application succeeds again, stops it, and verifies its data. Waits are shorter if the
   * service is down.
   */
  conclude(isServiceUp: boolean, signal: AbortSignal): Promise<void>;
  stop(): Promise<Application[]>;
}

/** If this many calls fail before the first success, the command is assumed to be wrong. */
const maxInitialFailures = 10;
/** The load is timed over this many calls, before the scenario and after it. */
const timedCalls = 4;

/** The clients on which applications run, and what must be done on them first. */
export interface ApplicationPlace extends WriterMachines {
  jobs: readonly RepeatedCommand[];
  install(job: RepeatedCommand, signal: AbortSignal): Promise<void>;
  /**
   * Stores the numbers of the calls that have succeeded, for `client.verify`. Returns the path of that file.
   */
  prepareVerification(client: string, succeeded: string, signal: AbortSignal): Promise<string>;
}

export function applicationsOf(
  lab: Lab,
  stack: Stack,
  concealed: Settings,
  runStartMs: number,
): Applications {
  const settings = withCommands(concealed, wholeCommand);
  let files: ReturnType<typeof readClientFiles> | undefined;
  const place: ApplicationPlace = {
    machine: (client) => lab.machine(client),
    get jobs() {
      return commandsToRun(lab, stack, settings);
    },
    install: async (job, signal) => {
      const machine = lab.machine(job.client);
      const own = job.kind === 'own' ? await (files ??= readClientFiles(settings, '.')) : [];
      const folders = new Set(own.map(({ path }) => `${clientFolder}/${path}`.replace(/\/[^/]*$/, '')));
      await machine.exec(`mkdir -p ${[clientFolder, ...folders].map(shellQuote).join(' ')}`, { signal });
      for (const { path, content } of own) await machine.upload(`${clientFolder}/${path}`, content, 0o755);
      // Flush the uploaded files, because the scenario may power off the client.
      await machine.exec(`sync -f ${clientFolder}`, { signal });
    },
    prepareVerification: async (client, succeeded, signal) => {
      const machine = lab.machine(client);
      await machine.upload(`${clientFolder}.succeeded`, succeeded, 0o644);
      // Drop the client's page cache, which could still hold data that the server has lost.
      await machine.exec('echo 3 >/proc/sys/vm/drop_caches', { signal, allowFailure: true });
      return `${clientFolder}.succeeded`;
    },
  };
  return runApplications(place, settings, runStartMs);
}

export function runApplications(
  place: ApplicationPlace,
  settings: Settings,
  runStartMs: number,
): Applications {
  const limitMs = 1000 * Number(settings['client.wait'] ?? applicationDefaults.timeoutSeconds);
  const running: Caller[] = [];
  const onLiveClients = (): Caller[] => running.filter(({ writer }) => !writer.away);
  const requiredSuccesses = ({ job }: Caller): number => (job.kind === 'own' ? 1 : timedCalls);

  const verify = async (caller: Caller, timeoutMs: number, signal: AbortSignal): Promise<void> => {
    const { job, result } = caller;
    const succeeded = (await caller.stop()).map((call) => `${call}\n`).join('');
    const command = settings['client.verify'];
    if (job.kind !== 'own' || command === undefined) return;
    const succeededFile = await place.prepareVerification(job.client, succeeded, signal);
    const environment = { ...job.environment, LAB_SUCCEEDED: succeededFile };
    const runOnce = { ...job, command: String(command), intervalMs: 1e9, environment };
    const verifier = await startCaller(place, runOnce, runStartMs);
    await waitAtMost(timeoutMs, signal, () => verifier.calls > 0).finally(verifier.stop);
    result.verified = verifier.result.failures[0] ?? verifier.result.unfinished ?? verifier.calls > 0;
  };

  return {
    get writers() {
      return running.map(({ writer }) => writer);
    },

    start: async (signal, keepOutput) => {
      for (const job of place.jobs) {
        await place.install(job, signal);
        running.push(
          await startCaller(place, { ...job, keepOutput: keepOutput ?? job.keepOutput }, runStartMs),
        );
      }
      for (const caller of running) {
        const { writer, job, result } = caller;
        const alwaysFails = (): boolean => writer.acknowledged === 0 && caller.calls >= maxInitialFailures;
        const hasSucceeded = (): boolean => writer.acknowledged >= requiredSuccesses(caller);
        await waitAtMost(limitMs, signal, () => hasSucceeded() || writer.ended || alwaysFails());
        if (writer.acknowledged > 0) continue;
        await caller.stop();
        const last = result.failures.at(-1) ?? result.unfinished;
        throw new InfrastructureError(
          `${job.kind === 'own' ? 'your client' : 'the load'} never succeeded on ${job.client}, although nothing was broken: ` +
            (last === undefined ? 'it did not start' : `call ${last.call} ${callInWords(last)}`),
        );
      }
    },

    untilMidWrite: async (signal) => {
      const idle = onLiveClients().filter(({ job, isInCall }) => job.kind !== 'own' && !isInCall());
      for (const { job, hurry } of onLiveClients()) if (job.kind !== 'own') hurry();
      if (idle.length === 0) return;
      await waitAtMost(1000, signal, () => idle.every(({ isInCall }) => isInCall()), 5);
      await pause(Math.min(500, ...idle.map(({ lastCallMs }) => lastCallMs / 2)), signal);
    },

    conclude: async (isServiceUp, signal) => {
      const timeoutMs = isServiceUp ? limitMs : Math.min(limitMs, 10_000);
      const before = new Map(onLiveClients().map((each) => [each, each.writer.acknowledged]));
      const newSuccesses = (each: Caller): number => each.writer.acknowledged - (before.get(each) ?? 0);
      await waitAtMost(timeoutMs, signal, () =>
        onLiveClients().every((each) => newSuccesses(each) >= requiredSuccesses(each) || each.writer.ended),
      );
      const callers = onLiveClients();
      const died = callers.find(
        ({ writer, result }) => writer.ended && result.failures.at(-1)?.error !== 'FLOOD',
      );
      if (died)
        throw new InfrastructureError(
          `lab's program that makes the calls on ${died.job.client} ended unexpectedly`,
        );
      for (const each of callers) each.result.isBack = newSuccesses(each) > 0;
      await Promise.all(running.map((each) => each.stop()));
      for (const each of callers) await verify(each, timeoutMs, signal);
    },

    stop: async () => {
      const stopped = await Promise.allSettled(running.map((each) => each.stop()));
      return running.filter((_, n) => stopped[n]?.status === 'fulfilled').map(({ result }) => result);
    },
  };
}

function commandsToRun(lab: Lab, stack: Stack, settings: Settings): RepeatedCommand[] {
  const keepOutput = outputHider(commandSettings.map((name) => String(settings[name] ?? '')));
  return clientsOf(lab.topology).flatMap(({ name: client }) => {
    const { address, workload } = serviceOfClient(stack, settings, client);
    const { tcpPort } = stack.service();
    const environment = {
      LAB_CLIENT: client,
      LAB_ADDRESS: address,
      LAB_PORT: 'port' in workload ? workload.port : tcpPort,
      ...(writesToMount(workload) && { LAB_DIRECTORY: workload.directory }),
    };
    const command = settings['client.command'];
    const load = writesToMount(workload) && loadOf(settings, lab);
    const intervalMs = Number(settings['client.intervalMs'] ?? applicationDefaults.intervalMs);
    return [
      ...(command === undefined
        ? []
        : [{ kind: 'own' as const, command: String(command), intervalMs, keepOutput }]),
      ...(load ? [load] : []),
    ].map((each) => ({ ...each, client, environment }));
  });
}

/** Waits until `isDone` returns true, or the timeout expires. A timeout is not an error. */
async function waitAtMost(
  timeoutMs: number,
  signal: AbortSignal,
  isDone: () => boolean,
  everyMs = 100,
): Promise<void> {
  const poll = (): PollResult<true> => (isDone() ? { done: true, value: true } : { done: false, state: '' });
  await waitFor('', poll, { timeoutMs, signal, everyMs }).catch(ignoring(TimeoutError));
}

const fileKib = 4;
const loadPath = '"$LAB_DIRECTORY/load-$LAB_CLIENT"';

/**
 * The background loads. Each call overwrites the previous call's data, so the disk never fills up. They need
 * only coreutils.
 */
const loads = {
  stream: {
    rates: { emulated: 1024, native: 8192 },
    maxKibPerCall: 4096,
    command: (kib: number) =>
      `exec dd if=/dev/zero of=${loadPath}.stream bs=${kib}K count=1 conv=fsync status=none`,
  },
  files: {
    rates: { emulated: 20, native: 200 },
    maxKibPerCall: 400,
    command: (kib: number) =>
      `set -e; rm -rf ${loadPath}; mkdir ${loadPath}; cd ${loadPath}; head -c ${kib}K /dev/zero | split -b ${fileKib}K; exec sync -- *`,
  },
};

/** Returns the command of the load that the settings ask for, and how often to call it. */
function loadOf(
  settings: Settings,
  { accelerator }: Pick<Lab, 'accelerator'>,
): { kind: keyof typeof loads; command: string; intervalMs: number; bytes: number } | undefined {
  const kind = settings['load'];
  if (kind !== 'files' && kind !== 'stream') return undefined;
  const { rates, maxKibPerCall, command } = loads[kind];
  const isEmulated = ['virtual', 'tcg', 'virtualbox-interpreted'].includes(accelerator);
  const rate = Number(settings['load.rate'] ?? rates[isEmulated ? 'emulated' : 'native']);
  // `rate` is in KiB/s. Choose the size so that there is about one call per second.
  const kib = Math.min(maxKibPerCall, fileKib * Math.ceil(rate / fileKib));
  return { kind, command: command(kib), intervalMs: (1000 * kib) / rate, bytes: 1024 * kib };
}
