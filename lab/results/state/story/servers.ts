import { withoutSecrets } from '../../../util/secrets.ts';
import { inSeconds } from '../../figures.ts';
import { hasFault, isActive, runningServers } from '../cluster-state.ts';
import {
  after,
  before,
  begunMsOf,
  lastEventMs,
  nextMs,
  nextDownMs,
  quotesOf,
  serverAt,
  stateAt,
  lastTriggerMs,
  managerActivity,
  isServed,
  hadService,
} from './find-events.ts';
import { longWaitMs, type Run, type Describer } from './story-line.ts';
import {
  citeLines,
  detectionMs,
  managerOf,
  settingNames,
  settingOf,
  settingsOf,
  joinNotes,
  matchingTimers,
} from './name-settings.ts';

const faultWords: Readonly<Partial<Record<string, readonly [injected: string, healed?: string]>>> = {
  'power-off': ['loses power', 'has power again'],
  halt: ['is halted', 'is switched on again'],
  reset: ['is reset'],
  reboot: ['reboots'],
  freeze: ['is paused', 'resumes'],
};

const fault: Describer = ({ kind, node, subject, shows, atMs, text }, run) => {
  const known = Object.hasOwn(faultWords, subject) ? faultWords[subject] : undefined;
  const isInjected = kind === 'fault-injected';
  const words = known?.[isInjected ? 0 : 1];
  // Several faults of one kind can be active, e.g. on two cables. The text of a repair says which one ends.
  const healed = run.events.find((each) => each.kind === 'fault-injected' && text === `${each.text} ends`);
  // Report only the last `fault-lifted` of a series: a flapping link emits one each time it comes back.
  const next = after(run, atMs, { node, subject, kind: ['fault-lifted', 'fault-injected'] });
  const isStillFlapping = !isInjected && healed === undefined && next?.kind === 'fault-lifted';
  if (isStillFlapping || shows === 'ended-by-cluster' || (known !== undefined && words === undefined))
    return [];
  const other = isInjected
    ? `“${text}” begins`
    : `“${(healed ?? before(run, atMs, { kind: 'fault-injected', node, subject }))?.text ?? subject}” ends`;
  return [
    {
      text: words === undefined ? `the fault ${other}` : `${node} ${words}`,
      category: isInjected ? 'trigger' : 'repair',
    },
  ];
};

const operatorCommand: Describer = (event, run) => {
  const { node, title = '', command = '' } = event;
  const line = `# ${withoutSecrets(command).replace(/\s+/g, ' ')}`;
  const quotes = [{ node, program: '', text: line, isTrouble: false, times: 1 }];
  const atMs = begunMsOf(run, event);
  const next = after(run, atMs, managerActivity);
  const unblocksCluster =
    (next?.kind === 'resource-starting' || next?.kind === 'takeover-begun') && next.atMs - atMs < longWaitMs;
  const fromMs = before(run, atMs, managerActivity)?.atMs ?? atMs;
  const waits = unblocksCluster
    ? [{ fromMs, toMs: atMs, because: 'the cluster starts nothing until an operator acts', isVague: true }]
    : [];
  return [{ atMs, text: title, category: 'trigger', quotes, waits }];
};

/** Estimates when a server fell silent: at the last fault, command, fencing or self-reset, or else at the start of the run. */
const silentSince = (run: Run, atMs: number): number =>
  Math.max(lastTriggerMs(run, atMs), lastEventMs(run, atMs, { kind: ['fenced', 'reset-itself'] }));

const peerDead: Describer = ({ node, subject, atMs }, run) => {
  const peer = serverAt(run, subject, atMs);
  if (subject === node || peer === undefined || peer.declaredDead) return [];
  const fromMs = silentSince(run, atMs);
  const isTimeout = managerOf(run) === 'heartbeat' || lastEventMs(run, atMs, { kind: 'token-lost' }) > fromMs;
  // Detect a clean shutdown: heartbeat declares the peer dead even if it handed over the service long before.
  const hasShutDown =
    lastEventMs(run, atMs, { kind: 'shutdown-begun', node: subject }) >
    lastEventMs(run, atMs, { kind: 'manager-started', node: subject });
  const hasLeft = hasShutDown && hadService(run, node, atMs);
  if (!isTimeout || hasLeft) return [{ text: `${subject} has left the cluster`, category: 'detail' }];
  // Different timers apply to a peer that has not been seen since startup, so no timer is cited in that case.
  const begunMs = lastEventMs(run, atMs, { shows: 'manager-begun', node }, { kind: 'manager-started', node });
  const neverSawPeer =
    serverAt(run, node, atMs)?.joining === 'alone' ||
    serverAt(run, subject, begunMs)?.power === 'down' ||
    (managerOf(run) === 'heartbeat' &&
      lastEventMs(run, atMs, { kind: 'peer-active', node, subject }) < begunMs);
  const consensus =
    managerOf(run) === 'pacemaker' ? `then ${settingOf(run, ['consensus']) ?? 'consensus'}` : undefined;
  const setting = neverSawPeer ? undefined : joinNotes(settingsOf(run, ['deadtime', 'token']), consensus);
  // A server that was down while the timer ran is rightly declared dead, even if it has booted again since.
  const wasDown = nextDownMs(run, subject, atMs - (detectionMs(run.settings) ?? 0)) < atMs;
  const isAlive = peer.power === 'up' && !hasShutDown && !wasDown;
  return [
    {
      text: `${node} declares ${subject} dead${isAlive ? `, although ${subject} runs` : ''}`,
      category: 'step',
      setting,
      stopsService: isAlive && isActive(peer),
      quotes: isAlive ? quotesOf(run, node, [fromMs, atMs]) : [],
    },
  ];
};

/** Reports a long delay between the start of a cluster manager and the takeover. After a boot, the boot phases cover this instead. */
const managerBegun: Describer = ({ node, atMs, resource = '' }, run) => {
  const toMs = nextMs(run, atMs, {
    kind: ['peer-dead', 'takeover-begun', 'became-master', 'resource-starting'],
  });
  const hasBooted = serverAt(run, node, atMs)?.joining !== null && resource !== 'keepalived';
  const isServiceDown = !isServed(run, atMs + 2 * longWaitMs) && !isServed(run, toMs);
  if (hasBooted || toMs === Infinity || toMs - atMs < 2 * longWaitMs || !isServiceDown) return [];
  if (resource === 'keepalived' && after(run, atMs, { kind: 'became-master' })?.node !== node) return [];
  const text = `${resource} on ${node} has just started, and does not take over for ${inSeconds(toMs - atMs)}`;
  const waits = [{ fromMs: atMs, toMs, because: text, isVague: true }];
  const setting =
    nextMs(run, atMs, { shows: 'no-dc-found' }) < toMs
      ? (settingOf(run, ['property.dc-deadtime'], '20s') ?? 'dc-deadtime')
      : (citeLines(run, 'vrrp_startup_delay', node) ?? matchingTimers(run, atMs, toMs, node));
  return [{ text, category: 'trouble', setting, waits }];
};

/** Names the delays of the fence device that acted on a server, and `fence.actSeconds` if the device is set to be slow. */
function fenceDelaysOf(run: Run, server: string, atMs: number): string | undefined {
  const device = before(run, atMs, { shows: 'fence-delayed', server })?.resource;
  const delays = [`${device}.pcmk_delay_base`, `${device}.pcmk_delay_max`, 'property.priority-fencing-delay'];
  const isSlow = Number(run.settings['fence.actSeconds']) > 0;
  return settingsOf(run, [...(device === undefined ? [] : delays), ...(isSlow ? ['fence.actSeconds'] : [])]);
}

const fenced: Describer = ({ node, subject, atMs }, run) => {
  const state = stateAt(run, atMs);
  const victim = state.servers[subject];
  // Call the victim healthy only if no running server has a fault and no command (`order`) ran: either may cause a partition.
  const isHealthy =
    victim?.power === 'up' &&
    !victim.failed &&
    runningServers(state, hasFault).length === 0 &&
    !before(run, atMs, { kind: 'order' });
  const decided = before(run, atMs, { shows: 'to-be-fenced', server: subject });
  const fromMs = decided?.atMs ?? atMs;
  const because = `fencing of ${subject} takes ${inSeconds(atMs - fromMs)}`;
  return [
    {
      text: `${node} fences ${subject}${isHealthy ? ', which has no fault' : ''}`,
      category: isHealthy ? 'serious' : 'step',
      setting: fenceDelaysOf(run, subject, atMs),
      quotes: [
        ...(victim?.power === 'up' ? quotesOf(run, decided?.node ?? node, [fromMs, fromMs]) : []),
        ...quotesOf(run, node, [fromMs + 1, atMs], { program: /^pacemaker-fenced/ }),
      ],
      stopsService: victim?.power === 'up' && isActive(victim),
      endsRunningServer: victim?.power === 'up',
      waits: [{ fromMs, toMs: atMs, because }],
    },
  ];
};

const fenceFailed: Describer = ({ node, subject, atMs, timedOut, text: logged }, run) => {
  const text = `fencing of ${subject} ${timedOut === true ? 'times out' : 'fails'}`;
  const fromMs = before(run, atMs, { shows: 'to-be-fenced', server: subject })?.atMs ?? atMs;
  const toMs = nextMs(run, atMs, { kind: ['fence-confirmed', 'peer-active'], subject });
  const limits = ['reboot', 'off'].flatMap((action) => settingNames(run, `*.pcmk_${action}_timeout`));
  const limit =
    timedOut === true ? settingOf(run, [...limits, 'property.stonith-timeout'], '60s') : undefined;
  const hosts = (run.twin?.statements ?? []).flatMap(
    ({ text }) => /pcmk_host_(?:list|map)=(?:"[^"]*"|\S+)/.exec(text) ?? [],
  );
  // Blame the host lists only if the audit found `no-fencing` too, because a device without a list may cover the server.
  const hasNoDevice = run.twin?.findings?.some(({ id }) => id === 'no-fencing') === true;
  const name = /Peer (\S+) was/.exec(logged)?.[1];
  const listed = hosts.flatMap((each) => each.toLowerCase().split(/[^\w.-]+/));
  const isUnlisted =
    hasNoDevice && hosts.length > 0 && name !== undefined && !listed.includes(name.toLowerCase());
  const unlisted = isUnlisted ? `${name} is not in ${[...new Set(hosts)].join(' or ')}` : undefined;
  const setting = joinNotes(limit, fenceDelaysOf(run, subject, atMs), unlisted);
  const quotes = quotesOf(run, node, [fromMs + 1, atMs], { program: /fence|stonith/i });
  return [{ text, category: 'serious', setting, quotes, waits: [{ fromMs, toMs, because: text }] }];
};

/** Reports that Pacemaker considers a server fenced. With SBD, this is the only evidence: there is no `fenced` event. */
const fenceConfirmed: Describer = ({ subject, atMs }, run) => {
  const last = before(run, atMs, { kind: ['fenced', 'fence-confirmed'], subject });
  if (last !== undefined && atMs - last.atMs < 1000) return [];
  if (last?.kind === 'fenced')
    return [{ text: `Pacemaker confirms the fencing of ${subject}`, category: 'detail' }];
  const wait = settingOf(run, ['sbd.msgwait', 'property.stonith-watchdog-timeout']);
  const setting = joinNotes(wait, fenceDelaysOf(run, subject, atMs));
  return [{ text: `the cluster regards ${subject} as fenced`, category: 'step', setting }];
};

/** Names a DRBD handler that is still running, if it is one of those that are meant to halt or reboot the server. */
function runningHandler(run: Run, node: string, atMs: number): string | undefined {
  const resource = ['pri-on-incon-degr', 'pri-lost', 'pri-lost-after-sb', 'local-io-error'];
  const last = before(run, atMs, { node, resource, shows: ['handler-called', 'handler-ended'] });
  if (last?.shows !== 'handler-called' || nextDownMs(run, node, last.atMs) < atMs) return undefined;
  return `while DRBD runs its handler ${citeLines(run, last.resource ?? '', node) ?? last.resource ?? ''}`;
}

/** Reports that a server crashed, halted or reset itself, or that its Pacemaker exited, and quotes its last log lines. */
const stoppedItself =
  (words: (node: string) => string): Describer =>
  ({ node, atMs, kind }, run) => {
    if (kind === 'kernel-crashed' && before(run, atMs, { kind, node })) return [];
    // SBD also resets a server at once, without its watchdog, when another server asks for that through the disk.
    const mayBeRequested =
      'sbd.msgwait' in run.settings && before(run, atMs, { shows: 'to-be-fenced', server: node });
    const watchdog =
      kind === 'reset-itself' && !mayBeRequested ? settingOf(run, ['sbd.watchdogTimeout']) : undefined;
    const setting = runningHandler(run, node, atMs) ?? watchdog;
    const quotes = quotesOf(run, node, [kind === 'log' ? atMs : silentSince(run, atMs), atMs]);
    return [
      { text: words(node), category: 'serious', setting, quotes, stopsService: hadService(run, node, atMs) },
    ];
  };

const withoutQuorum: Describer = ({ node, atMs, shows }, run) => {
  const acquired = { kind: 'quorum-acquired', node } as const;
  const waitsForAll = shows === 'waits-for-all';
  // Only Pacemaker reports quorum, and its start may be delayed. Corosync's wait is over once all peers see the server as a member.
  const peers = Object.keys(stateAt(run, atMs).servers).filter((name) => name !== node);
  const joinsMs = peers.map((peer) => nextMs(run, atMs, { kind: 'peer-active', node: peer, subject: node }));
  const [acquiredMs, joinedMs] = [nextMs(run, atMs, acquired), Math.max(...joinsMs)];
  const toMs = waitsForAll && peers.length > 0 && joinedMs < acquiredMs - longWaitMs ? joinedMs : acquiredMs;
  const isRepeat = waitsForAll && before(run, atMs, { node, shows }, acquired)?.shows === shows;
  if (toMs - atMs < longWaitMs || isRepeat) return [];
  // If the peer is serving, ignore a short wait: Pacemaker may just be slow to report quorum.
  if (waitsForAll && toMs - atMs < 6 * longWaitMs && isServed(run, atMs)) return [];
  const isPair = peers.length === 1 && settingNames(run, 'qdevice.*').length === 0;
  const implied = settingOf(run, ['two_node']);
  const setting = waitsForAll
    ? (settingOf(run, ['wait_for_all']) ??
      (implied === undefined ? "Corosync's wait_for_all" : `${implied} implies wait_for_all`))
    : joinNotes(
        settingOf(run, ['auto_tie_breaker']),
        isPair ? settingOf(run, ['two_node'], '0') : undefined,
        settingOf(run, ['property.no-quorum-policy'], 'stop'),
      );
  const text = waitsForAll
    ? `${node} has no quorum until it has seen every other server`
    : `${node} loses quorum`;
  const waits = [{ fromMs: atMs, toMs, because: text }];
  const quotes = quotesOf(run, node, [atMs, atMs + 1]);
  return [{ text, category: 'trouble', setting, quotes, stopsService: hadService(run, node, atMs), waits }];
};

/** The story lines for faults, commands, membership and fencing, keyed by an event's `shows` or `kind`. */
export const serverDescribers: Record<string, Describer> = {
  'fault-injected': fault,
  'fault-lifted': fault,
  order: operatorCommand,
  'powered-on': ({ text }) => [{ text, category: 'step' }],
  'manager-begun': managerBegun,
  'peer-dead': peerDead,
  fenced,
  'fence-failed': fenceFailed,
  'fence-confirmed': fenceConfirmed,
  'kernel-crashed': stoppedItself((node) => `the kernel of ${node} crashes`),
  'halted-itself': stoppedItself((node) => `${node} halts itself`),
  'reset-itself': stoppedItself((node) => `${node} resets itself`),
  'heard-of-own-fencing': stoppedItself((node) => `Pacemaker on ${node} hears of its own fencing, and exits`),
  'manager-restarting': ({ node, atMs }, run) => [
    {
      text: `heartbeat on ${node} restarts itself`,
      category: 'trouble',
      quotes: quotesOf(run, node, [atMs - 30_000, atMs], { program: /^heartbeat/ }),
    },
  ],
  'quorum-lost': withoutQuorum,
  'waits-for-all': withoutQuorum,
};
