import type { Advice } from '../results/advice.ts';
import type { ClusterFacts } from '../results/cluster/cluster-facts.ts';
import type { Topic } from '../results/cluster/inspection.ts';
import type { EventKind } from '../results/events/event-kinds.ts';
import type { MonitorEvent } from '../stack.ts';

/**
 * What is true of a cluster manager in every cluster. Rules, advice, scenarios and measurements go by these facts,
 * and never by its name. A fact that is absent does not hold, or is not known.
 */
export interface ManagerProgram extends Detection, Resources, Journal, Commands {
  /** Its name in records, and that of its systemd unit. */
  name: ClusterFacts['manager'];
  /** Its name in a sentence. */
  title: string;
  /** What an inspection can learn from it about the whole cluster. */
  clusterTopics: readonly Topic[];
  remedies: Remedies;
}

/** How it notices that a server is gone. */
interface Detection {
  /** The messages by which its servers show that they are alive, with their default ports. */
  heartbeats?: {
    title: string;
    /** The process that sends them. */
    sender: string;
    /** The name and the number of their IP protocol. */
    protocols: readonly string[];
    ports: readonly number[];
    /** The setting that decides how long they may be missing. */
    setting: string;
  };
  /** The first event after a server's silence. `became-master`: it keeps no list of members, and logs no loss. */
  detectionEndsWith?: 'peer-dead' | 'became-master';
  /** It declares a server dead only after a timeout, even if that server has left cleanly. */
  alwaysWaitsForTimeout?: true;
  /** Set if a standby also waits for a timer after a clean release: for this share of the detection time at most. */
  handoverShare?: number;
  /** It also fences a server that is still a member, e.g. after a failed stop. */
  fencesMembers?: true;
}

/** How it starts and watches the parts of a service. */
interface Resources {
  /**
   * What its log shows of their starts and stops. `begin`: each ends, at the latest, when the next begins.
   * `takeover`: only that a server takes over, and then a script of the user does the rest.
   */
  logsOfResources: 'begin-and-end' | 'begin' | 'takeover' | 'nothing';
  /** It starts them all in one sequence. A step that hangs holds up the rest, and one that fails ends it for good. */
  runsOneSequence?: true;
  /** It first calculates where each is to run, which is a phase of a takeover. */
  hasScheduler?: true;
  /** On a server that joins, it asks the agent of each whether it runs. */
  probesResources?: true;
  /** What it calls its periodic test of a service; null if it has none. */
  healthCheck?: string | null;
  /** It moves the service away from a server whose replica has lost its disk. */
  avoidsDisklessServer?: true;
  /** What makes it fail back, if no setting of a run shows that. */
  failsBackBy?: string;
}

/** What the journal of a real server shows of it. */
interface Journal {
  /** @param line in the format of syslog; it may be from any program */
  eventsIn(program: string, line: string): MonitorEvent<EventKind>[];
  /** Returns the operation that one server orders on another with this message. */
  orderIn?(
    program: string,
    message: string,
  ): { kind: EventKind; subject: string; server: string } | undefined;
  /** It logs the result of each attempt to fence. */
  logsFencing?: true;
}

/** A command, and what it prints once something holds. */
export interface Poll {
  command: string;
  prints: RegExp;
}

/** The commands that scenarios need, beyond those that a stack describes. */
interface Commands {
  hasAllMembers?(serverCount: number): Poll;
  /** In maintenance mode, the cluster software can restart while the service runs. */
  maintenance?: Record<'begin' | 'restart' | 'end', string> & { hasRejoined: Poll };
}

/** What to change against each problem. */
interface Remedies {
  twoActive?: Advice;
  /** A takeover with a replica that is not up to date. */
  oldData?: Advice;
  /** A server keeps the service although its clients cannot reach it. */
  lostClients?: Advice;
  /** A server takes over from one that has only paused. */
  takeoverInPause?: Advice;
  /** A server takes over right after its boot, before it can hear its peer. */
  takeoverAtBoot?: Advice;
  /** A client misses the ARP announcement of the new server. */
  missedAnnouncement?: Advice;
  /** The address moves, but the old server stays primary. */
  addressWithoutData?: Advice;
  /** A file system refuses writes, and no health check notices that. */
  unnoticedReadOnly?: Advice;
  /** A server cannot rejoin, because the others run an incompatible version. */
  incompatibleVersion?: Advice;
  /** A server cannot be fenced, with or without an attempt of a device. */
  failedFencing?: (server: string, wasTried: boolean) => Advice;
  /** A stop or a health check hangs, and so delays the takeover. */
  hangingOperation?: Advice;
}
