import type { WriterData } from '../../probe.ts';
import type { DatabaseServers } from '../../results/measurement.ts';
import { round } from '../../run/observe/journal.ts';
import { formatRecord } from '../../run/writers/written-records.ts';
import { InfrastructureError } from '../../util/errors.ts';
import { pause } from '../../util/time/wait.ts';
import type { Course, OnClient, OwnTable } from '../clients/usage.ts';
import { answeringServersOf, nameOf, type Surroundings } from './answering-servers.ts';
import { askHosts, hostStatesOf, stateLimitMs, type Answer, type Limits } from './ask-hosts.ts';
import { complaintAbout } from './complaints.ts';
import { withFarewell, type Database, type Host, type StateQueries, type Statements } from './database.ts';
import type { FirstLook } from './first-look.ts';
import { parseServerState, separatePrimariesOf, type HostState, type ServerState } from './server-state.ts';
import { tableCreation } from './table-removal.ts';

export interface TablePlace extends FirstLook {
  database: Database;
  hosts: readonly Host[];
  sql: Statements;
  site: OnClient;
  primaryFile: string;
}

/** What the writer has printed besides its operations. */
interface WriterNotes {
  turns: { operation: number; server: ServerState }[];
  avoided: ServerState[];
  /** The commits that got no answer. They may exist all the same. */
  unanswered: number[];
}

/** A proxy may change the server with every commit. Of more turns than this, the first ones and the last count. */
const maxTurns = 50;
/** A cluster manager may be about to demote a second primary, a view may be spreading, or a server starting. */
const splitSettlesMs = 4000;
const lookAgainAfterMs = 2000;

/** Follows the servers that have lab's table, from the first commit to the read-back. */
export function ownTable(place: TablePlace): OwnTable {
  const { database, hosts, sql, site, queries, before, primaryFile } = place;
  const notes: WriterNotes = { turns: [], avoided: [], unanswered: [] };
  let after: HostState[] | undefined;
  let reader: ServerState | undefined;
  const lastServer = (): ServerState | undefined => notes.turns.at(-1)?.server;
  const known = (): ServerState[] =>
    [...before.map(({ server }) => server), lastServer()].flatMap((each) => each ?? []);
  const surroundings = (course: Course = { beganMs: 0, hasNameChanged: false }): Surroundings => ({
    before,
    after: after ?? [],
    isLocal: database.endpoints.every(({ host }) => /^(?:127\.[\d.]+|::1|localhost)$/.test(host)),
    ...course,
  });
  const removeAtEnd = (completeProcess?: string): void => {
    const formerServers = formerServersOf(notes, surroundings());
    site.removeAtEnd(
      tableCreation({
        database,
        hosts,
        sql,
        known: known(),
        stateSql: queries.state,
        primaryFile,
        completeProcess,
        formerServers,
      }),
    );
  };
  const ask = (signal: AbortSignal): Promise<Answer[]> => {
    const question = { known: known(), stateSql: queries.state, logins: hosts.map(({ login }) => login) };
    return askHosts(site.machine, question, { timeoutMs: stateLimitMs, signal });
  };
  removeAtEnd();

  return {
    name: sql.table,
    onWriterLine: (line) => {
      const turnsBefore = notes.turns.length;
      noteLine(notes, line);
      // If the client reboots, the cleanup has only what lab knows.
      if (notes.turns.length > turnsBefore) removeAtEnd();
    },
    askHosts: async (signal) => {
      removeAtEnd();
      for (let waitedMs = 0; ; waitedMs += lookAgainAfterMs) {
        after = hostStatesOf(hosts, await ask(signal));
        removeAtEnd();
        const separate = separatePrimariesOf(after);
        const isSettled = separate.length === 0 && !after.some(({ refuses }) => refuses === true);
        if (isSettled || waitedMs >= (database.demotesWithinMs ?? splitSettlesMs)) return separate;
        await pause(lookAgainAfterMs, signal);
      }
    },
    primaries: async (signal) =>
      (await ask(signal)).flatMap(({ server }) =>
        server?.role === 'primary' ? server.address.replace(/:\d+$/, '') : [],
      ),
    read: async (limits) => {
      const inOrder = readingOrder(hosts, after ?? [], lastServer());
      const answer = await readRows(place, known(), inOrder, limits);
      reader = answer.server;
      return answer.isDone ? answer.output : '';
    },
    noteNoLoss: ({ client }, rows) => {
      if (notes.unanswered.every((n) => rows.includes(formatRecord(client, n)))) removeAtEnd(reader?.process);
    },
    servers: (written, course) => serversOf(notes, written, surroundings(course), after !== undefined),
    cautions: (written) => [
      ...standbyCautions(written, database),
      ...avoidedCautions(notes.avoided, surroundings(), database),
      ...rightCautions(written, queries),
    ],
  };
}

function noteLine({ turns, avoided, unanswered }: WriterNotes, line: string): void {
  const [, kind, operation, state = ''] = /^([PXU])(?: (\d+))?(?: (.*))?$/.exec(line) ?? [];
  if (kind === 'U') unanswered.push(Number(operation));
  const server = kind === undefined ? undefined : parseServerState(state);
  if (server === undefined) return;
  if (kind === 'X') avoided.push(server);
  else turns[Math.min(turns.length, maxTurns - 1)] = { operation: Number(operation), server };
}

/** The server that got the last commit comes first, because a former primary would lack it. */
function readingOrder(
  hosts: readonly Host[],
  after: readonly HostState[],
  last: ServerState | undefined,
): Host[] {
  const rankOf = (host: Host): number => {
    const server = after[hosts.indexOf(host)]?.server;
    if (server?.role !== 'primary') return 2;
    return server.process === last?.process ? 0 : 1;
  };
  return hosts.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** A standby may only be behind, so its rows prove no loss. A primary without the table has lost them all. */
async function readRows(
  { site, queries, sql, database }: TablePlace,
  known: readonly ServerState[],
  hosts: readonly Host[],
  limits: Limits,
): Promise<Answer> {
  const answers: Answer[] = [];
  for (const { login } of hosts) {
    const question = {
      known,
      stateSql: queries.state,
      sql: withFarewell(sql.read, database),
      onlyReads: true,
      logins: [login],
    };
    answers.push(...(await askHosts(site.machine, question, limits)));
    const answer = answers.at(-1);
    if (answer?.server?.role !== 'primary') continue;
    if (answer.isDone || sql.noTable.test(answer.output)) return answer;
    throw new InfrastructureError(complaintAbout([answer], database));
  }
  throw new InfrastructureError(complaintAbout(answers, database));
}

function serversOf(
  notes: WriterNotes,
  written: WriterData | undefined,
  known: Surroundings,
  hasAsked: boolean,
): DatabaseServers {
  const turns = notes.turns.flatMap(({ operation, server }) => {
    const sample = written?.samples[operation];
    return sample === undefined ? [] : { server, fromMs: round(sample.endMs) };
  });
  return {
    answering: answeringServersOf(turns, known),
    hosts: known.before.map(({ host, server }, n) => ({
      host,
      before: server?.role ?? null,
      after: known.after[n]?.server?.role ?? null,
      ...(known.after[n]?.refuses === true && { refusedLogin: true }),
    })),
    separatePrimaries: hasAsked ? separatePrimariesOf(known.after) : null,
  };
}

/** Returns the servers that were replaced, and that the URL does not lead to. Those of one cluster catch up. */
function formerServersOf({ turns }: WriterNotes, known: Surroundings): string[] {
  const answering = answeringServersOf(
    turns.map(({ server }) => ({ server, fromMs: 0 })),
    known,
  );
  const hosts = known.before.length > 1 ? known.before.map(({ host }) => host) : [];
  return answering.flatMap(({ name, identity }, n) => {
    const { process, data, timeline } = turns[n]?.server ?? {};
    const last = turns.at(-1)?.server;
    const isReplaced =
      answering[n + 1]?.change === 'takeover' || data !== last?.data || timeline !== last?.timeline;
    const isSameServer = process === last?.process || answering[n + 1]?.change === 'restart';
    return isReplaced && !isSameServer && !hosts.includes(name) ? `${name} (${identity})` : [];
  });
}

function standbyCautions(written: WriterData | undefined, { findingPrimary }: Database): string[] {
  if (written?.samples.at(-1)?.error !== 'EROFS' || findingPrimary === undefined) return [];
  return [`${written.client} only reached a standby at the end; ${findingPrimary}.`];
}

function rightCautions(written: WriterData | undefined, { grant }: StateQueries): string[] {
  if (written?.samples.some(({ error }) => error === 'ENORIGHT') !== true) return [];
  return [
    `A server did not show whether it replicates, so lab sent it no commit, which counts as an outage. Grant that on every server: ${grant}.`,
  ];
}

function avoidedCautions(
  avoided: readonly ServerState[],
  known: Surroundings,
  { hints }: Database,
): string[] {
  const latest = new Map(avoided.map((server) => [nameOf(server, known), server]));
  return [...latest].map(([name, { role, process }]) => {
    if (role === 'primary')
      return `${name} accepted writes, but lacked lab's rows from the last primary, so it may be a former one. lab sent it no commit then, but your applications may have. lab needs to see those rows there, or its promotion.`;
    const lastRole = known.after.find(({ server }) => server?.process === process)?.server?.role ?? role;
    const start = `${name} accepted writes while it was a replica. lab sent it no commit then, but your applications may have.`;
    return lastRole === 'stopped-replica'
      ? `${start} Its replication was stopped; ${hints.stoppedReplica}.`
      : start;
  });
}
