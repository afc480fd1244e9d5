import type { RunningWriter } from '../../probe.ts';
import { newRecovery, noteOperation, type Recovery } from '../../results/clients/recovery.ts';
import type { Journal } from '../../run/observe/journal.ts';
import { runApplications, type Applications } from '../../run/writers/applications.ts';
import type { RepeatedCommand } from '../../run/writers/caller.ts';
import { clientProgram, hostHeaderOf } from '../../run/writers/client-program.ts';
import { watchLock, type LockWatch } from '../../run/writers/lock-watch.ts';
import { allocatedSectors } from '../../run/writers/start-writer.ts';
import { parseSample, startWriterProgram, type WriterProgram } from '../../run/writers/writer.ts';
import type { Settings } from '../../stack.ts';
import { applicationDefaults } from '../../stack/application-settings.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { requestTimeoutMs } from '../targets.ts';
import { longestMeasurementMs } from '../when-to-end.ts';
import { isNfs, workloadOn } from './mounts.ts';
import { clientScript, isWriting, pathOn, type Client, type WritingClient } from './prepare-client.ts';
import { recordsFile } from './read-back.ts';

/** The keeper ends the programs. This limit only has to be longer than any measurement. */
const lifetimeSeconds = (2 * longestMeasurementMs) / 1000;
/** These answers of a web server show how it answers when healthy. A measurement begins only after them. */
const firstAnswers = 20;

export const intervalMsOf = (settings: Settings): number => Number(settings['probe.intervalMs']);

/** A writer that also shows whether its client has recovered. Those times are on the client's clock. */
export type FollowedWriter = RunningWriter & { recovery: Recovery };

export async function startWriterOn(
  client: Client,
  settings: Settings,
  runStartMs: number,
): Promise<FollowedWriter> {
  const intervalMs = intervalMsOf(settings);
  const recovery = newRecovery(intervalMs);
  const onLine = (line: string): void => {
    const sample = parseSample(line);
    if (sample !== undefined) noteOperation(recovery, sample);
  };
  const program = { ...programOf(client), intervalMs, lifetimeSeconds, onLine };
  const writer = await startWriterProgram(
    { machine: () => client.machine },
    client.name,
    program,
    runStartMs,
  );
  return Object.assign(writer, { recovery });
}

function programOf(client: Client): Omit<WriterProgram, 'intervalMs'> {
  const { target, serviceAddress = '' } = client;
  if (isWriting(client)) {
    const { mount, isDirect } = client.folder;
    return {
      program: clientProgram('file-writer', { isDirect, skipsMissed: true }),
      path: pathOn(client, client, recordsFile),
      extraArguments: [workloadOn(mount) === 'block-append' ? allocatedSectors : 0],
    };
  }
  if (target.kind !== 'address') throw new RangeError(`${client.name} has no folder`);
  const { protocol, host, port } = target;
  return {
    program: clientProgram('connection-probe', { skipsMissed: true }),
    path: '',
    extraArguments: [
      protocol,
      serviceAddress,
      port,
      requestTimeoutMs,
      hostHeaderOf(host, port),
      firstAnswers,
    ],
  };
}

/** Starts the lock test, on a file in the folder of the holder. */
export async function startLockTest(
  holder: WritingClient,
  contender: WritingClient,
  at: { runStartMs: number; signal: AbortSignal },
): Promise<LockWatch> {
  const path = pathOn(holder, holder, 'lock');
  // A write lock needs a file that is open for writing.
  if (holder.folder.user !== contender.folder.user)
    await holder.machine.exec(`umask 0; : >${shellQuote(path)}`, { signal: at.signal });
  return await watchLock(
    { machine: holder.machine, path },
    { machine: contender.machine, path: pathOn(contender, holder, 'lock') },
    at,
  );
}

/** Runs the user's own command on every client, if there is one. */
export function ownClientOn(
  clients: readonly Client[],
  settings: Settings,
  runStartMs: number,
): Applications {
  const clientNamed = (name: string): Client => {
    const client = clients.find((each) => each.name === name);
    if (client === undefined) throw new RangeError(`there is no client ${name}`);
    return client;
  };
  const succeededFile = (name: string): string => `${clientNamed(name).keeper.folder}/succeeded`;
  const place = {
    machine: (name: string) => clientNamed(name).machine,
    jobs: 'client.command' in settings ? clients.map((client) => ownJobOf(client, settings)) : [],
    install: () => Promise.resolve(),
    prepareVerification: async (name: string, succeeded: string, signal: AbortSignal) => {
      const file = succeededFile(name);
      await clientNamed(name).machine.exec(`cat >${shellQuote(file)}`, { input: succeeded, signal });
      return file;
    },
  };
  return runApplications(place, settings, runStartMs);
}

function ownJobOf(client: Client, settings: Settings): RepeatedCommand {
  const { name, target, serviceAddress, keeper } = client;
  return {
    kind: 'own',
    client: name,
    command: String(settings['client.command']),
    intervalMs: Number(settings['client.intervalMs'] ?? applicationDefaults.intervalMs),
    folder: keeper.workingFolder,
    lifetimeSeconds,
    environment: {
      LAB_CLIENT: name,
      ...(serviceAddress !== undefined && { LAB_ADDRESS: serviceAddress }),
      ...(target.kind === 'address' && { LAB_PORT: target.port }),
      ...(isWriting(client) && { LAB_DIRECTORY: pathOn(client, client) }),
    },
  };
}

/** The program looks this often, so a connection may have been made this much later than its event says. */
const connectionCheckMs = 200;

/** Notes when the client of an NFS mount connects again. That tells its own retries from a grace period. */
export function watchConnections({ name, folder, keeper }: Client, journal: Journal): void {
  if (folder === undefined || !isNfs(folder.mount)) return;
  const onLine = (line: string, hostMs: number): void => {
    const event = { source: 'probe', kind: 'connection-accepted', subject: name } as const;
    journal.noteDatedBy({ ...event, text: `the NFS server answers ${name} on a new connection` }, () => ({
      hostMs: keeper.monotonicClock.toHost(Number(line))?.hostMs ?? hostMs,
      uncertaintyMs: connectionCheckMs,
    }));
  };
  keeper.start(clientScript('nfs-connections.pl', folder.mount.escapedPoint), { onLine });
}
