import { callIntervalMs, firstCalls, timedCalls } from '../../results/clients/call-interval.ts';
import { ownClientName } from '../../results/clients/own-client.ts';
import { newRecovery, noteOperation } from '../../results/clients/recovery.ts';
import type { Sample } from '../../results/clients/stall.ts';
import { runApplications, type Applications } from '../../run/writers/applications.ts';
import type { RepeatedCommand } from '../../run/writers/caller.ts';
import type { Settings } from '../../stack.ts';
import { applicationDefaults } from '../../stack/application-settings.ts';
import { HostError, TimeoutError, ignoring } from '../../util/errors.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { waitFor, type PollResult } from '../../util/time/wait.ts';
import { isWriting, pathOn, type Client } from './client.ts';
import { lifetimeSeconds, type WorkingClient } from './workloads.ts';

/** The user's own command on every client, if there is one. */
export interface OwnClient {
  applications: Applications;
  /** Waits until it has shown how long its calls take. @throws InfrastructureError if it never succeeds */
  start(signal: AbortSignal, keepOutput: RepeatedCommand['keepOutput']): Promise<void>;
  /**
   * Returns the callers whose failures can be put down to the fault, because they have worked steadily so far.
   * @throws HostError if one has not, and its client has no other target
   */
  steadyCallers(): WorkingClient[];
}

const firstCallsWithinMs = 10_000;

export function ownClientOn(clients: readonly Client[], settings: Settings, runStartMs: number): OwnClient {
  const intervalMs = Number(settings['client.intervalMs'] ?? applicationDefaults.intervalMs);
  const callers = ('client.command' in settings ? clients : []).map((client) => {
    const recovery = newRecovery(intervalMs);
    const durationsMs: number[] = [];
    const onSample = (sample: Sample): void => {
      noteOperation(recovery, sample);
      if (sample.error !== null || durationsMs.length >= timedCalls) return;
      durationsMs.push(sample.endMs - sample.startMs);
      recovery.intervalMs = callIntervalMs(intervalMs, durationsMs);
    };
    const job = { ...jobOf(client, settings), intervalMs, onSample };
    return { client, recovery, durationsMs, job };
  });
  const jobs = callers.map(({ job }) => job);
  const applications = runApplications(placeOn(clients, jobs), settings, runStartMs);
  const poll = (): PollResult<true> =>
    callers.every(({ durationsMs }) => durationsMs.length >= firstCalls)
      ? { done: true, value: true }
      : { done: false, state: '' };
  return {
    applications,
    start: async (signal, keepOutput) => {
      await applications.start(signal, keepOutput);
      const limits = { timeoutMs: firstCallsWithinMs, everyMs: 100, signal };
      await waitFor('the first calls', poll, limits).catch(ignoring(TimeoutError));
    },
    steadyCallers: () =>
      callers.flatMap(({ client, recovery }, n) => {
        const writer = applications.writers[n];
        if (writer !== undefined && !recovery.troubles.some(({ hasFailures }) => hasFailures))
          return { name: ownClientName(client.name), client, writer: Object.assign(writer, { recovery }) };
        if (client.program !== undefined) return [];
        throw new HostError(
          `your client failed now and then on ${client.name}, although nothing was broken`,
          'it must work steadily before the measurement begins',
        );
      }),
  };
}

function placeOn(clients: readonly Client[], jobs: RepeatedCommand[]): Parameters<typeof runApplications>[0] {
  const clientNamed = (name: string): Client => {
    const client = clients.find((each) => each.name === name);
    if (client === undefined) throw new RangeError(`there is no client ${name}`);
    return client;
  };
  return {
    machine: (name) => clientNamed(name).machine,
    jobs,
    install: () => Promise.resolve(),
    prepareVerification: async (name, succeeded, signal) => {
      const { keeper, machine } = clientNamed(name);
      const file = `${keeper.folder}/succeeded`;
      await machine.exec(`cat >${shellQuote(file)}`, { input: succeeded, signal });
      return file;
    },
  };
}

function jobOf(client: Client, settings: Settings): Omit<RepeatedCommand, 'intervalMs'> {
  const { name, address, endpoints, keeper } = client;
  const [endpoint] = endpoints;
  return {
    kind: 'own',
    client: name,
    command: String(settings['client.command']),
    folder: keeper.workingFolder,
    lifetimeSeconds,
    environment: {
      LAB_CLIENT: name,
      ...(address !== undefined && { LAB_ADDRESS: address }),
      ...(endpoint !== undefined && { LAB_PORT: endpoint.port }),
      ...(isWriting(client) && { LAB_DIRECTORY: pathOn(client, client) }),
    },
  };
}
