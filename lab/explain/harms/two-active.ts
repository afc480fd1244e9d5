import { highest } from '../../results/figures.ts';
import { reasonOf } from '../../software/log-lines.ts';
import { overlapsOf, splitsOf, type Overlap } from '../../results/cluster/overlaps.ts';
import type { RunRecord } from '../../results/record.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { before, between, longWaitMs, nextMs } from '../evidence/events.ts';
import { blocks, type Packet } from '../evidence/firewall.ts';
import { addressesOf, differencesAt, inspectionsDuring } from '../evidence/inspections.ts';
import { runOf, type Run } from '../evidence/run.ts';
import { firstCause, type HarmCause } from './harm.ts';
import { withoutRejectedMessage } from '../../software/heartbeat/log.ts';
import { knownManagers } from '../../software/managers.ts';

export type TwoActiveCause = HarmCause<
  'firewall' | 'messages-rejected' | 'manager-killed' | 'booted-without-contact' | 'lost-contact'
>;

/** The longest time in which two servers were primary, or else in which both had the service address. */
export interface TwoActive extends Overlap {
  /** Why the second server took over; undefined if that is not known. */
  cause: TwoActiveCause | undefined;
}

interface Takeover {
  run: Run;
  overlap: Overlap;
  first: string;
  second: string;
  /** When the second server concluded that the first was gone. */
  decidedMs: number;
}

export function twoActiveOf(record: RunRecord): TwoActive | undefined {
  const longest = (overlaps: Overlap[]): Overlap | undefined =>
    highest(overlaps, ({ fromMs, toMs }) => toMs - fromMs);
  const overlap =
    longest(splitsOf(record)) ?? longest(overlapsOf(record.tenures).filter(({ of }) => of === 'address'));
  if (overlap === undefined) return undefined;
  const run = runOf(record);
  const [first, second] = overlap.holders;
  const decisions = [
    { kind: 'peer-dead', node: second, subject: first },
    { kind: 'became-master', node: second },
  ] as const;
  // A decision may be logged after its effect. But one that follows an earlier one only repeats it.
  const decision =
    between(run, overlap.fromMs - longWaitMs, overlap.fromMs, ...decisions).at(-1) ??
    before(run, overlap.fromMs + longWaitMs, ...decisions);
  const cause =
    decision &&
    firstCause([blockedByFirewall, messagesRejected, managerKilled, lostContact], {
      run,
      overlap,
      first,
      second,
      decidedMs: decision.atMs,
    });
  return { ...overlap, cause };
}

function blockedByFirewall({ run, overlap, first, second }: Takeover): TwoActiveCause | undefined {
  const traffic = run.manager.heartbeats;
  const [inspection] = inspectionsDuring({ ...run, startMs: overlap.fromMs, endMs: overlap.toMs });
  if (traffic === undefined || inspection === undefined) return undefined;
  const [sources = [], own = []] = [first, second].map((server) => addressesOf(inspection.machines[server]));
  // Without the addresses, an earlier rule that lets the peer pass would be overlooked.
  if (sources.length === 0 || own.length === 0) return undefined;
  const packet = {
    protocols: traffic.protocols,
    destinationPorts: traffic.ports,
    sources,
    destinations: [...own, '224.0.0.18'],
  };
  const ways: [string, Packet][] = [
    [second, { ...packet, direction: 'input' }],
    [first, { ...packet, direction: 'output' }],
  ];
  const added = differencesAt(inspection, run).filter(
    ({ topic, change }) => topic === 'firewall' && change === 'added',
  );
  for (const [server, each] of ways) {
    const rule = added.find(
      ({ machine, line }) => machine === server && blocks(line, each, inspection.machines[server]?.firewall),
    );
    if (rule !== undefined)
      return {
        id: 'firewall',
        server,
        because: `a new firewall rule on ${server} blocks ${traffic.title} from ${first} (${rule.line})`,
      };
  }
  return undefined;
}

/** The second server logs that it discards what its peer sends. */
function messagesRejected({ run, first, second, decidedMs }: Takeover): TwoActiveCause | undefined {
  const [line] = between(run, decidedMs - (run.cluster.detectionMs ?? longWaitMs), decidedMs, {
    shows: 'message-rejected',
    node: second,
  });
  return (
    line && {
      id: 'messages-rejected',
      server: second,
      because: `${second} rejects the messages of ${first}`,
      reason: withoutRejectedMessage(reasonOf(line).text),
    }
  );
}

/** Returns the faults of the scenario that were in effect on some servers when the second one took over. */
function activeFaults({ run, decidedMs }: Takeover, servers: readonly string[]): TimelineEvent[] {
  const isActive = ({ node, subject, atMs }: TimelineEvent): boolean =>
    nextMs(run, atMs, { kind: 'fault-healed', node, subject }) > decidedMs;
  return between(run, 0, decidedMs, { kind: 'fault-injected', node: servers }).filter(isActive);
}

/** The programs that tell the peer that a server is alive. */
const senders = knownManagers.flatMap(({ heartbeats }) => heartbeats?.sender ?? []);

/** A cluster manager that is killed or stopped by a signal falls silent, and leaves its resources running. */
function managerKilled(takeover: Takeover): TwoActiveCause | undefined {
  const { first, second } = takeover;
  const faults = activeFaults(takeover, [first]);
  const program = senders.find((name) => faults.some(({ effects }) => effects?.kills === name));
  return program === undefined
    ? undefined
    : {
        id: 'manager-killed',
        server: second,
        because: `${program} on ${first} fell silent, but its resources kept running`,
      };
}

/** A server that takes over within this time after its boot has never heard its peer. */
const afterBootMs = 15_000;

/** Returns the server that a one-way fault keeps from hearing the other; undefined for any other fault. */
function deafServerOf({ node, effects }: TimelineEvent, { first, second }: Takeover): string | undefined {
  if (effects?.direction === undefined) return undefined;
  if (effects.direction === 'in') return node;
  return node === first ? second : first;
}

/** One server missed the other while a fault of the scenario kept them apart. */
function lostContact(takeover: Takeover): TwoActiveCause | undefined {
  const { run, first, second, decidedMs } = takeover;
  const faults = activeFaults(takeover, [first, second]).filter(({ effects }) => effects?.silences);
  const fault = faults.at(-1);
  if (fault === undefined) return undefined;
  const during = faults.length === 1 ? `the fault “${fault.text}”` : 'the faults of the scenario';
  if (faults.every((each) => deafServerOf(each, takeover) === first))
    return {
      id: 'lost-contact',
      server: first,
      because: `${first} did not hear ${second} during ${during}, and kept the service when ${second} took over`,
    };
  const hasJustBooted = run.history.some(
    ({ event, before: was }) =>
      event.atMs > Math.max(fault.atMs, decidedMs - afterBootMs) &&
      event.atMs <= decidedMs &&
      was.servers[second]?.power === 'booting',
  );
  const { takeoverInPause, takeoverAtBoot } = run.manager.remedies;
  if (!hasJustBooted)
    return {
      id: 'lost-contact',
      server: second,
      because: `${second} did not hear ${first} during ${during}`,
      remedy: fault.effects?.power === 'frozen' ? takeoverInPause : undefined,
    };
  return {
    id: 'booted-without-contact',
    server: second,
    because: `${second} booted during ${during}, and did not hear ${first}`,
    remedy: takeoverAtBoot,
  };
}
