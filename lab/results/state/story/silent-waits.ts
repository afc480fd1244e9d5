import { inSeconds } from '../../figures.ts';
import type { Period } from '../../timeline.ts';
import { hasAddress, isActive, isInSync, isPrimary, runningServers } from '../cluster-state.ts';
import { busyMs } from '../history.ts';
import {
  before,
  begunMsOf,
  clientsStillWrite,
  lastEventMs,
  matches,
  nextMs,
  quotesOf,
  stateAt,
  lastTriggerMs,
  managerActivity,
  after,
  type Pattern,
} from './find-events.ts';
import { longWaitMs, type StoryLine, type Run } from './story-line.ts';
import {
  definitionOf,
  citeLines,
  managerOf,
  possibly,
  matchingTimers,
  msOf,
  settingNames,
  settingOf,
  joinNotes,
} from './name-settings.ts';

const refusalText = 'refuses connections';

/** Returns true if a client's error is a server's reply rather than a timeout. EIO is excluded: soft NFS mounts return it on timeout. */
export const isServerError = (error: string | null | undefined): error is string =>
  typeof error === 'string' && !/^E(?:TIMEDOUT|HOSTUNREACH|NETUNREACH|IO)$/.test(error);

/** Returns how most requests of a client failed, e.g. `refuses connections`; undefined if they only timed out. */
function commonestFailure(
  run: Run,
  server: string,
  client: string,
  { startMs, endMs }: Period,
): string | undefined {
  const { error = [], endMs: ends = [] } = run.clients.find(({ name }) => name === client)?.samples ?? {};
  const errors = error.filter((_, n) => (ends[n] ?? 0) > startMs && (ends[n] ?? 0) < endMs).sort();
  const commonest = errors[Math.floor(errors.length / 2)];
  if (isServerError(commonest) && errors.filter((each) => each === commonest).length > errors.length / 2)
    return commonest === 'ECONNREFUSED' ? refusalText : `writes fail with ${commonest}`;
  // An NFS client hides a refused connection from the application and retries every 3 s, so look at the network events.
  const refused = { kind: 'connection-refused', node: server, subject: client } as const;
  const isRefused =
    nextMs(run, startMs, refused) < startMs + longWaitMs &&
    lastEventMs(run, endMs, refused) > endMs - longWaitMs;
  return isRefused ? refusalText : undefined;
}

/** The approximate maximum of sequential disk requests per write: data, journal, DRBD metadata and their flushes, for two clients. */
const maxRequests = 15;

/** Returns the machine with a `slow-disk` fault, if its disk was in use throughout the wait and its latency can explain the wait. */
function slowDiskIn(run: Run, { startMs, endMs }: Period): string | undefined {
  const fault = before(run, startMs + 1000, { kind: 'fault-injected', subject: 'slow-disk' });
  if (fault?.node === undefined || !(endMs - startMs <= maxRequests * Number(fault.value))) return undefined;
  const { node, atMs, subject } = fault;
  const server = stateAt(run, endMs - 1000).servers[node];
  const isUsed = server === undefined || isActive(server) || Object.values(server.replicas).some(isInSync);
  return isUsed && nextMs(run, atMs, { kind: 'fault-lifted', node, subject }) > endMs - 1500
    ? node
    : undefined;
}

type Outage = Period & { client: string; service: string | undefined };

/** The settings that let a cluster notice that its clients are unreachable, by cluster manager. */
const linkWatchers = {
  heartbeat: 'ping and ipfail in ha.cf',
  pacemaker: 'a ping resource',
  keepalived: 'track_interface',
};

/** Matches the agent in the definition of a resource for crmsh, for pcs or in XML. */
const agentPattern = /(?:(?:^primitive|create) \S+ (?:\S+:)?| type=")([^\s"]+)/;

/** Says why the cluster manager has not noticed an outage; undefined if one of its checks did fail. */
function blindSpotOf(run: Run, { startMs, endMs }: Period, requestsHang: boolean): string | undefined {
  const manager = managerOf(run);
  const failedCheck = before(run, endMs, { shows: ['monitor-failed', 'monitor-result', 'check-failed'] });
  if (manager === undefined || failedCheck !== undefined) return undefined;
  if (before(run, endMs - 1000, managerActivity, { shows: 'unmanaged' })?.shows === 'unmanaged')
    return 'possibly maintenance mode, in which no monitor runs';
  // Suspect a monitor whose interval exceeds the outage, but only if the logs mention its agent.
  const clues = run.events
    .filter(({ atMs }) => Math.abs(atMs - startMs) < longWaitMs)
    // The removal of an address counts as a mention of IPaddr2.
    .map(({ kind, text }) => (kind === 'address-removed' ? 'IPaddr2' : text))
    .join();
  const rareMonitors = settingNames(run, '*.monitor.interval').filter((name) => {
    const id = name.replace(/\..*/, '');
    const agent = agentPattern.exec(definitionOf(run, id)?.text ?? '')?.[1];
    return msOf(name, run.settings[name]) > endMs - startMs && agent !== undefined && clues.includes(agent);
  });
  if (rareMonitors.length === 1 && !requestsHang)
    return `no monitor fails; possibly ${settingOf(run, rareMonitors) ?? ''}`;
  const hasUnits = requestsHang && citeLines(run, / systemd:/) !== undefined;
  return {
    heartbeat: 'heartbeat does not monitor resources',
    pacemaker: `no monitor fails${hasUnits ? '; a systemd monitor only checks that the unit is active' : ''}`,
    keepalived: ['no vrrp_script fails', citeLines(run, /^script /) ?? []].flat().join(': '),
  }[manager];
}

/** Reports a fault that began with the outage and kept the clients waiting until its end; undefined if there is none. */
function lastingFault(
  run: Run,
  outage: Outage,
  time: Period,
  server: string,
): { text: string; toMs: number; setting: string | undefined } | undefined {
  const fault = [time, outage]
    .map(({ startMs }) =>
      after(run, startMs - 1500, (each) => each.kind === 'fault-injected' && each.atMs < startMs + 1000),
    )
    .find((each) => each !== undefined);
  if (fault === undefined) return undefined;
  const { node, subject, atMs } = fault;
  const toMs = nextMs(run, atMs, { kind: 'fault-lifted', node, subject });
  const cutsOffServer = node === server && ['link-cut', 'interface-down'].includes(subject ?? '');
  // After a cut link, let the outage outlast the fault by up to the fault's own length, because of TCP back-off.
  const isCause = cutsOffServer
    ? toMs > time.endMs - 1500 && outage.endMs > toMs && outage.endMs - toMs < toMs - atMs + longWaitMs
    : atMs > time.startMs - 1500 && Math.abs(toMs - time.endMs) < 1500;
  const manager = managerOf(run);
  const setting = cutsOffServer
    ? manager && `${linkWatchers[manager]} can detect this`
    : subject === 'disk-stall' && node === server
      ? (settingOf(run, ['drbd.disk-timeout']) ?? 'without disk-timeout, DRBD waits for its disk for ever')
      : possibly(subject === 'slow-disk' ? settingOf(run, ['http.timeoutSeconds']) : undefined);
  return isCause ? { text: `the fault lasts for ${inSeconds(toMs - atMs)}`, toMs, setting } : undefined;
}

/** Says why a client did not reconnect: its FIN stayed unanswered, or it reset its own attempt, as for a half-open connection (RFC 9293, 3.5.1). */
export function connectionTrouble(
  run: Run,
  { client }: Outage,
  { startMs, endMs }: Period,
): string | undefined {
  const sent = run.events.filter(
    ({ node, kind, atMs }) =>
      node === client && kind.startsWith('connection-') && atMs > startMs && atMs < endMs,
  );
  if (
    sent.length > 2 &&
    sent.every(({ kind, text }) => kind === 'connection-closed' && text === sent[0]?.text)
  )
    return `${client} keeps trying to close its old connection instead of opening a new one`;
  const resetMs = lastEventMs(run, endMs - 1000, { kind: 'connection-reset', node: client });
  const attemptMs = lastEventMs(run, resetMs, { kind: 'connection-attempt', node: client });
  if (attemptMs < startMs || resetMs - attemptMs > 100) return undefined;
  return `${client} resets its attempt to connect; possibly the server still has an old connection from that port`;
}

/** Lists the actions that Pacemaker ran during a wait; undefined unless they fill over 80% of the wait. */
function actionsIn(run: Run, { startMs, endMs }: Period): string | undefined {
  const actions = run.events
    .filter(
      ({ kind, atMs }) => /^resource-st(?:art|opp)ing$/.test(kind) && atMs > startMs - 1000 && atMs < endMs,
    )
    .map(
      ({ kind, action = kind === 'resource-starting' ? 'start' : 'stop', subject = '' }) =>
        `${action} ${subject}`,
    );
  const isBusy =
    managerOf(run) === 'pacemaker' && busyMs(run.history, startMs, endMs) > 0.8 * (endMs - startMs);
  return isBusy && actions.length > 0 ? [...new Set(actions)].join(', ') : undefined;
}

/**
 * Reports a long wait that no other story line explains, quoting what the servers logged meanwhile. The result has `waits` only
 * if a cause was found, e.g. a series of short Pacemaker actions, a missing address, or a server that rejects its clients.
 * @param unexplainedMs the unexplained part of `time`
 */
export function silentWait(run: Run, outage: Outage, time: Period, unexplainedMs: number): StoryLine {
  const { startMs, endMs } = time;
  const length = inSeconds(endMs - startMs);
  // If a command or a fault came just before the wait, quote the logs from that moment on.
  const triggerMs = lastTriggerMs(run, startMs + 1);
  const quoteRange = [triggerMs > startMs - longWaitMs ? triggerMs : startMs, endMs] as const;
  const logged = quotesOf(run, undefined, quoteRange);
  // If there is nothing to quote, use the logs of the previous operator command (`order`): its effect may have been delayed.
  const previous = before(run, triggerMs, { kind: 'order' });
  const quotes =
    logged.length > 0 || previous === undefined || previous.atMs < startMs - 6 * longWaitMs
      ? logged
      : quotesOf(run, previous.node, [begunMsOf(run, previous), previous.atMs + 1000]);
  const line = { atMs: startMs, category: 'trouble', quotes } as const;
  const explained = (text: string, toMs = endMs): StoryLine => ({
    ...line,
    text,
    waits: [{ fromMs: startMs, toMs, because: text }],
  });
  const actions = actionsIn(run, time);
  if (actions !== undefined)
    return { ...explained(`Pacemaker takes ${length} to ${actions}`), category: 'step', quotes: [] };

  const state = stateAt(run, endMs - 1000);
  const [server, other] = runningServers(
    state,
    (each) => isActive(each) || (isPrimary(each) && hasAddress(each)),
  );
  const isPartlyExplained = unexplainedMs < endMs - startMs;
  // When testing whether the manager was idle, ignore the start of the wait, where a takeover may still be finishing.
  const graceMs = unexplainedMs > 2 * longWaitMs ? longWaitMs : Number(isPartlyExplained) * 1000;
  const managerActs: Pattern = (each) => matches(each, managerActivity) && !each.kind.startsWith('link-');
  const nextActionMs = nextMs(run, endMs - unexplainedMs + graceMs, managerActs);
  const staysOnOneServer = server !== undefined && other === undefined && nextActionMs > endMs - 1000;
  const clients = run.clients.filter(({ service }) => service === outage.service);
  const servesOthers = clientsStillWrite({ ...run, clients }, endMs - 1000);
  const part = unexplainedMs < endMs - startMs - 100 ? `${inSeconds(unexplainedMs)} of ` : '';
  const text = `lab cannot explain ${part}the next ${length}${staysOnOneServer ? `, in which ${server} ${servesOthers ? `serves other clients, but not ${outage.client}` : 'keeps the service'}` : ''}`;
  const isLossy =
    before(run, endMs - 1000, { kind: ['fault-injected', 'fault-lifted'], subject: 'loss' })?.kind ===
    'fault-injected';
  const suspects = isLossy
    ? 'possibly the back-off of TCP after lost packets'
    : servesOthers
      ? 'check routes, firewalls and ARP entries'
      : joinNotes(possibly(citeLines(run, 'vrrp_strict', server)), blindSpotOf(run, outage, true));
  const setting =
    matchingTimers(run, startMs, endMs) ??
    (staysOnOneServer ? (connectionTrouble(run, outage, time) ?? suspects) : undefined);
  const unknown = { ...line, text, setting, isUnnoticed: staysOnOneServer };
  // If an operator command ran, the manager was idle and no problem was logged, quote progress messages, e.g. of a backup.
  const isAfterCommand = nextMs(run, startMs - longWaitMs, { kind: 'order' }) <= endMs;
  if (isAfterCommand && quotes.length === 0 && nextMs(run, quoteRange[0], managerActivity) > endMs)
    unknown.quotes = quotesOf(run, undefined, quoteRange, { resource: 'any' });
  const unnoticed = (text: string, toMs = endMs) => ({ ...explained(text, toMs), isUnnoticed: true });
  const [primary] = runningServers(state, isPrimary);
  const [holder, ...further] = runningServers(state, hasAddress);
  const lacksData = holder && further.length === 0 && !runningServers(state, isPrimary).includes(holder);
  const hasIdlePrimary = primary !== undefined && nextMs(run, startMs + 1000, managerActivity) > endMs - 1000;
  if (lacksData && hasIdlePrimary) {
    const apart = unnoticed(`${holder} has the service address, but ${primary} has the data`);
    return { ...apart, setting: possibly(citeLines(run, /^colocation \S+ \d/)) };
  }
  const removed = before(run, endMs - 1000, { kind: ['address-added', 'address-removed'] });
  // If the cluster manager was idle when the address disappeared, another program must have removed it.
  const hasVanished =
    hasIdlePrimary && lastEventMs(run, startMs + 1000, managerActivity) < (removed?.atMs ?? 0) - longWaitMs;
  // If the service is a virtual machine, the address belongs to that machine, and no server ever has it.
  const wasHeld = before(run, endMs, { kind: 'address-added' }) !== undefined;
  if (
    removed?.kind === 'address-removed' &&
    wasHeld &&
    holder === undefined &&
    (staysOnOneServer || hasVanished)
  ) {
    const gone = unnoticed(`no server has the service address ${removed.subject ?? ''}`);
    return { ...gone, setting: hasVanished ? blindSpotOf(run, outage, false) : undefined };
  }
  if (!staysOnOneServer) return unknown;

  const noReaction = 'the cluster neither restarts nor moves the service';
  const failure = commonestFailure(run, server, outage.client, time);
  const fault = lastingFault(run, outage, time, server);
  if (failure !== undefined) {
    const blindSpot = servesOthers
      ? `check the firewall and access rules for ${outage.client}`
      : blindSpotOf(run, outage, false);
    const isExportError = /ESTALE|EACCES|EPERM|EROFS/.test(failure) && 'nfs.mountOptions' in run.settings;
    const suspect = isExportError
      ? `check ${citeLines(run, /^\/\S* \S*\(|[ :]exportfs .*directory=/, server) ?? `the export and its file system on ${server}`}`
      : blindSpot;
    // Date the line from when the service was up, because the server may still have been starting it when the wait began.
    const servingMs = lastEventMs(run, startMs + longWaitMs, {
      kind: ['serving', 'first-reply'],
      node: server,
    });
    const atMs = Math.max(startMs, servingMs);
    const during = outage.endMs - endMs > longWaitMs ? `for ${inSeconds(endMs - atMs)} ` : '';
    return {
      ...unnoticed(
        `${server} ${servesOthers ? `serves other clients, but ${failure} for ${outage.client}` : `has the service but ${failure}`}, and ${during}${noReaction}`,
      ),
      atMs,
      setting: fault?.setting ?? suspect,
      isRefusing: failure === refusalText && !servesOthers,
    };
  }
  if (fault !== undefined)
    return { ...unnoticed(`${fault.text}, and ${noReaction}`, fault.toMs), setting: fault.setting };
  const slow = slowDiskIn(run, time);
  return slow === undefined
    ? unknown
    : unnoticed(`each write needs several requests to the slow disk of ${slow}`);
}
