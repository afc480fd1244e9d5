import { makeRun } from '../run/make-run.ts';
import { startJournal } from '../run/observe/journal.ts';
import type { MadeRun } from '../run/record/save-record.ts';
import { untilAllWrite, untilOnSchedule } from '../run/writers/writer-waits.ts';
import { awaitAll } from '../util/concurrent.ts';
import { formatDuration } from '../util/time/duration.ts';
import { pause } from '../util/time/wait.ts';
import { lockPairOf } from './clients/lock-pair.ts';
import { findReaders } from './clients/find-readers.ts';
import { isWriting, type Client } from './clients/client.ts';
import { ownClientOn } from './clients/own-client.ts';
import { watchNames } from './clients/watch-names.ts';
import { watchPauses } from './clients/watch-pauses.ts';
import { visitClient, type Visit } from './clients/visit.ts';
import {
  intervalMsOf,
  startLockTest,
  startWriterOn,
  watchConnections,
  type WorkingClient,
} from './clients/workloads.ts';
import { clientOutputIn, type ClientOutput } from './command/client-output.ts';
import { outputCautions } from './command/output-cautions.ts';
import type { Running } from './conclude.ts';
import type { Measured } from './measured-storage.ts';
import { realSite, waitForOperator, type RealSite } from './real-site.ts';
import { mountCautions } from './record/cautions.ts';
import type { LocalFolders, MeasureRequest, Operator } from './request.ts';
import { readServerFacts, type ServerFacts } from './servers/server-facts.ts';
import { serverMachine } from './servers/server-machine.ts';
import { serverWatch, type ServerWatch } from './servers/watch-servers.ts';

/** The machines of a measurement, once lab has shown that it can use them. */
interface Prepared extends Pick<Running, 'readers'> {
  clients: Client[];
  serverFacts: ServerFacts[];
  testsLock: boolean;
}

export type MeasuredCluster = MadeRun & { measured: Measured };

/**
 * Measures a real cluster while the operator breaks it. However that ends, lab then removes what it has put
 * on the clients.
 * @throws HostError or InfrastructureError if the measurement cannot begin; InterruptedError if it is
 *   abandoned
 */
export async function measureCluster(
  request: MeasureRequest,
  operator: Operator,
  folders: LocalFolders,
): Promise<MeasuredCluster> {
  const { progress } = operator;
  const visits: Visit[] = [];
  let servers: ServerWatch | undefined;
  const leave = async (): Promise<string[]> => {
    const leaving = visits.splice(0).map((visit) => visit.leave());
    const [, ...leftovers] = await Promise.all([servers?.stop(), ...leaving]);
    return leftovers.flat();
  };
  let site: RealSite | undefined;
  let clientOutput: ClientOutput | undefined;
  try {
    const prepared = await progress.step('check the machines', () => prepare(request, visits, operator));
    const measured = { clients: prepared.clients, servers: request.servers };
    await folders.prepareResults(measured);
    const commandFolder = request.command.length > 0 ? await folders.makePrivate(measured) : undefined;
    if ('client.command' in request.settings)
      clientOutput = clientOutputIn(commandFolder ?? (await folders.makePrivate(measured)));
    for (const caution of mountCautions(prepared.clients)) progress.note(caution);
    const journal = startJournal();
    for (const client of prepared.clients) watchPauses(client, journal);
    servers = serverWatch(request.access, prepared.serverFacts, prepared.clients, journal);
    const running = await startMeasuring(request, prepared, { journal, servers, clientOutput }, operator);
    await writeForRpo(request, operator);
    site = realSite({ request, operator, running, commandFolder, clientOutput, leave });
    return { ...(await makeRun(site, waitForOperator, { progress, signal: operator.abandon })), measured };
  } catch (error) {
    for (const leftover of await leave()) progress.note(leftover);
    for (const caution of outputCautions(site?.faultCommand() ?? null, clientOutput?.file))
      operator.warn(caution);
    throw error;
  }
}

/**
 * Reaches every machine before it creates anything.
 * @param visits gets each client as soon as lab is on it
 */
async function prepare(request: MeasureRequest, visits: Visit[], operator: Operator): Promise<Prepared> {
  const signal = operator.abandon;
  const { access, targets, servers, offlineSeconds } = request;
  const serverFacts = await awaitAll(
    servers.map((server) => readServerFacts(server, serverMachine(access, server), signal)),
  );
  const inOrder = await awaitAll(
    targets.map(async (target) => {
      const visit = await visitClient(access, target, offlineSeconds, signal);
      visits.push(visit);
      return visit;
    }),
  );
  const announce = (text: string): void => {
    operator.warn(text);
  };
  const clients = await awaitAll(inOrder.map((visit) => visit.prepare(signal, announce)));
  return {
    clients,
    readers: await findReaders(clients.filter(isWriting), signal),
    serverFacts,
    testsLock: true,
  };
}

const onScheduleWithinMs = 10_000;
const firstWritesWithinMs = 30_000;
/** `untilAllWrite` waits for this many writes. */
const firstWrites = 20;

/** Follows the servers and starts the writers, and returns once all clients work. */
export async function startMeasuring(
  { settings }: MeasureRequest,
  { clients, readers, serverFacts, testsLock }: Prepared,
  {
    journal,
    servers,
    clientOutput,
  }: Pick<Running, 'journal' | 'servers'> & { clientOutput?: ClientOutput | undefined },
  { progress, abandon: signal }: Pick<Operator, 'progress' | 'abandon'>,
): Promise<Running> {
  const { runStartMs } = journal;
  if (serverFacts.length > 0) await progress.step('look at the healthy servers', () => servers.start(signal));
  const pair = lockPairOf(readers);
  const lock =
    testsLock && 'holder' in pair
      ? await progress.step('lock a file', () =>
          startLockTest(pair.holder, pair.contender, { runStartMs, signal }),
        )
      : undefined;
  return await progress.step('wait until the clients work', async () => {
    const working: WorkingClient[] = [];
    for (const client of clients) {
      watchConnections(client, journal);
      watchNames(client, journal);
      if (client.program !== undefined)
        working.push({
          name: client.name,
          client,
          writer: await startWriterOn(client, settings, runStartMs),
        });
    }
    const ownClient = ownClientOn(clients, settings, runStartMs);
    await ownClient.start(signal, clientOutput?.keep);
    const writers = working.map(({ writer }) => writer);
    const intervalMs = intervalMsOf(settings);
    // A writer that stays late is not waited for. The check of the measurement will say so.
    const late = await untilOnSchedule(writers, intervalMs, signal, onScheduleWithinMs);
    if (late === undefined)
      journal.note({ source: 'lab', kind: 'schedule-kept', text: 'the writers are on schedule' });
    await untilAllWrite(writers, { timeoutMs: firstWritesWithinMs + firstWrites * intervalMs, signal });
    const { applications } = ownClient;
    const callers = ownClient.steadyCallers();
    return { journal, clients, writers: working, callers, readers, servers, lock, applications };
  });
}

const longestLeadSeconds = 300;

/**
 * A loss that includes the first write may reach back further. So the fault command waits until a loss within
 * the RPO would not.
 */
async function writeForRpo(
  { rpoSeconds = 0, command }: MeasureRequest,
  { progress, abandon }: Operator,
): Promise<void> {
  const leadSeconds = Math.min(rpoSeconds, longestLeadSeconds);
  if (command.length > 0 && leadSeconds > 0)
    await progress.step(
      `write for ${formatDuration(Math.ceil(leadSeconds))} more before the fault, to cover the RPO`,
      () => pause(1000 * leadSeconds, abandon),
    );
}
