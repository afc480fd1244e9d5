import { WallClock } from '../../machines/wall-clock.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import type { Journal } from '../../run/observe/journal.ts';
import type { MonitorEvent } from '../../stack.ts';
import { guestProgram } from '../../util/programs/guest-program.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';
import { openLink, type Dialogue } from '../access/link.ts';
import { startFailure } from '../access/unreachable.ts';
import { asSyslogLine, parseJournalEntry, type JournalEntry } from './journal-entry.ts';
import type { JournalReader } from './journal-events.ts';
import type { Monitors } from './monitors.ts';
import type { ServerFacts } from './server-facts.ts';
import { shellOf, type ServerAccess } from './server-machine.ts';
import type { ServerLog } from './server-log.ts';

/** A server whose journal and monitors lab reads. */
export interface FollowedServer {
  facts: ServerFacts;
  readonly isAnswering: boolean;
  /** Its boots, in the order in which lab saw them. */
  readonly boots: readonly Boot[];
  /** How many entries of its journal could not be read. */
  readonly unreadableEntries: number;
  stop(): Promise<void>;
}

/** One boot of a server. Its clock may be off by another amount after each. */
export interface Boot {
  id: string;
  clock: WallClock;
  /** How far its wall clock was ahead of this computer's when lab connected. */
  aheadMs: number;
  /** When lab first connected: the time since the boot, and the wall clock's time of the boot. */
  seenAfterMs: number;
  bootedAtMs: number;
  /** The time since the boot of the latest entry that lab has. */
  latestEntryMs: number;
  /** True if its journal could still be read after the next boot. */
  hasSurvived: boolean;
}

export interface FollowOptions {
  access: ServerAccess;
  journal: Journal;
  log: ServerLog;
  monitors: Monitors;
  readEntry: JournalReader;
}

/** A line without a time stamp describes the state at most this long before it arrives. */
const arrivalUncertaintyMs = 100;

/**
 * An operation that this server orders on another is dated this much earlier than its clock allows. The two
 * clocks may be off in opposite directions, and its result must not come first.
 */
const orderUncertainties = 2;

/** Follows a server until it is stopped, through broken connections and reboots. @throws HostError */
export async function followServer(
  facts: ServerFacts,
  { access, journal, log, monitors, readEntry }: FollowOptions,
  signal: AbortSignal,
): Promise<FollowedServer> {
  const { name: node, destination } = facts;
  const boots: Boot[] = [];
  let cursor = '';
  let unreadableEntries = 0;
  let monitorsBeganMs = -Infinity;
  const complaints = new Set<string>();

  const noteEvent = (
    { guestMs, ...event }: MonitorEvent & { node: string },
    boot: Boot,
    arrivedMs: number,
    earliestMs = -Infinity,
  ): void => {
    const arrival = { hostMs: arrivedMs, uncertaintyMs: arrivalUncertaintyMs };
    const text = withoutSecrets(event.text);
    journal.noteDatedBy({ ...event, kind: event.kind as EventKind, text }, () => {
      const { hostMs, uncertaintyMs } =
        (guestMs === undefined ? undefined : boot.clock.toHost(guestMs, arrivedMs)) ?? arrival;
      const earlierMs = event.node === node ? 0 : orderUncertainties * uncertaintyMs;
      return { hostMs: Math.max(earliestMs, hostMs - earlierMs), uncertaintyMs: uncertaintyMs + earlierMs };
    });
  };
  const takeEntry = (received: JournalEntry, arrivedMs: number): void => {
    const boot = boots.find(({ id }) => id === received.boot);
    if (boot === undefined) return;
    if (boot === boots.at(-1)) cursor = received.cursor;
    else if (!isNewAfterReboot(received, boot)) return;
    boot.latestEntryMs = received.sinceBootMs;
    const entry = boot === boots[0] ? received : onClockOfToday(received, boot);
    const { bootedAtMs, seenAfterMs } = boots[0] ?? boot;
    for (const event of readEntry(entry, facts, bootedAtMs + seenAfterMs))
      noteEvent({ ...event, guestMs: entry.loggedMs }, boot, arrivedMs);
    log.add(node, asSyslogLine(node, entry), () => boot.clock.toHost(entry.loggedMs, arrivedMs)?.hostMs);
  };
  const noteContact = (kind: EventKind, text: string, hostMs: number): void => {
    journal.note({ source: 'lab', node, subject: node, kind, text }, hostMs);
  };
  const takeLineOfMonitor = (line: string, boot: Boot, hostMs: number): void => {
    const complaint = monitors.complaintIn(line);
    if (complaint === undefined)
      for (const event of monitors.parse(line))
        noteEvent({ ...markedIfFound(event), node }, boot, hostMs, monitorsBeganMs);
    else if (!complaints.has(complaint.about)) {
      complaints.add(complaint.about);
      const text = withoutSecrets(complaint.text);
      journal.note({ source: 'lab', node, subject: complaint.about, kind: 'monitor-broken', text }, hostMs);
    }
  };

  const dialogue: Dialogue = {
    words: shellOf(access),
    program: () => followProgram([boots.at(-1)?.id ?? '', cursor, ...monitors.commands]),
    onReady: ([id = '', uptimeSeconds, wallMs], hostMs) => {
      monitorsBeganMs = hostMs;
      const isFirst = boots.length === 0;
      if (id !== boots.at(-1)?.id) {
        const boot = newBoot(id, 1000 * Number(uptimeSeconds), Number(wallMs));
        boots.push(boot);
        cursor = '';
        if (!isFirst) noteContact('server-rebooted', `${node} boots`, hostMs - boot.seenAfterMs);
      }
      if (!isFirst) noteContact('contact-regained', `lab reaches ${node} again`, hostMs);
    },
    onClock: (reading) => boots.at(-1)?.clock.add(reading),
    onLine: (line, hostMs) => {
      const boot = boots.at(-1);
      if (boot === undefined) return;
      if (!line.startsWith('{')) {
        takeLineOfMonitor(line, boot, hostMs);
        return;
      }
      const entry = parseJournalEntry(line);
      if (entry === undefined) unreadableEntries += 1;
      else takeEntry(entry, hostMs);
    },
    onLost: (heardMs) => {
      noteContact('contact-lost', `${node} stops answering lab`, heardMs);
    },
    refusal: (end) => startFailure(destination, shellOf(access), end),
  };
  const link = await openLink(access, destination, dialogue, signal);
  return {
    facts,
    boots,
    get isAnswering() {
      return link.isAnswering;
    },
    get unreadableEntries() {
      return unreadableEntries;
    },
    stop: async () => {
      // A server that has only just fallen silent has not been given up yet.
      if (link.isSilent) dialogue.onLost?.(link.heardMs);
      await link.close();
    },
  };
}

function followProgram(args: readonly string[]): string {
  const script = guestProgram(new URL('follow.sh', import.meta.url));
  return `set -- ${args.map(shellQuote).join(' ')}\n${script}`;
}

function newBoot(id: string, seenAfterMs: number, wallMs: number): Boot {
  const bootedAtMs = wallMs - seenAfterMs;
  const aheadMs = wallMs - Date.now();
  return {
    id,
    clock: new WallClock(),
    aheadMs,
    seenAfterMs,
    bootedAtMs,
    latestEntryMs: 0,
    hasSurvived: false,
  };
}

/**
 * After a reboot, the end of the previous journal is read again. Notes that it exists, and skips what lab
 * has.
 */
function isNewAfterReboot({ sinceBootMs }: JournalEntry, boot: Boot): boolean {
  boot.hasSurvived = true;
  return sinceBootMs > boot.latestEntryMs;
}

/**
 * NTP often sets the clock between a boot and lab's login. So an entry from that time is dated by the time
 * since the boot, as if the clock had been right.
 */
function onClockOfToday(entry: JournalEntry, { seenAfterMs, bootedAtMs }: Boot): JournalEntry {
  if (entry.sinceBootMs >= seenAfterMs) return entry;
  const stepMs = bootedAtMs + entry.sinceBootMs - entry.receivedMs;
  return { ...entry, loggedMs: entry.loggedMs + stepMs };
}

/** When a monitor starts, it reports the state that it finds. That must not be taken for a change. */
function markedIfFound(event: MonitorEvent): MonitorEvent {
  return event.guestMs === undefined && event.source === 'kernel' ? { ...event, shows: 'as-found' } : event;
}
