import type { TimelineEvent } from '../../results/timeline.ts';
import { withoutSecrets } from '../../util/secrets.ts';
import { hasFault, isActive, serversThat } from '../cluster-state.ts';
import {
  after,
  before,
  longMs,
  quotesOf,
  serverAt,
  settingOf,
  stateAt,
  type Run,
  type Teller,
} from './happening.ts';

const faultWords: Readonly<Partial<Record<string, readonly [injected: string, healed?: string]>>> = {
  'power-off': ['loses power', 'has power again'],
  halt: ['is halted', 'is switched on again'],
  reset: ['is reset'],
  reboot: ['reboots'],
  freeze: ['is paused', 'resumes'],
};

const fault: Teller = (event, run) => {
  const { kind, node, subject, shows } = event;
  const known = Object.hasOwn(faultWords, subject) ? faultWords[subject] : undefined;
  const isInjected = kind === 'fault-injected';
  const words = known?.[isInjected ? 0 : 1];
  if (shows === 'ended-by-cluster' || (known !== undefined && words === undefined)) return [];
  const isOwn = (each: TimelineEvent): boolean =>
    each.kind === 'fault-injected' && each.node === node && each.subject === subject;
  const other = isInjected
    ? `“${event.text}” begins`
    : `“${before(run, event, isOwn)?.text ?? subject}” ends`;
  return [
    {
      text: words === undefined ? `the fault ${other}` : `${node} ${words}`,
      weight: isInjected ? 'trigger' : 'repair',
    },
  ];
};

/** Returns since when a server has been silent: its last fault or fencing, or else the beginning of the run. */
const silentSince = (run: Run, event: TimelineEvent): number =>
  before(run, event, ({ kind }) => /^(?:fault-injected|order|fenced|reset-itself)$/.test(kind))?.atMs ?? 0;

const peerDead: Teller = (event, run) => {
  const { node, subject, atMs } = event;
  const peer = serverAt(run, subject, atMs);
  if (subject === node || peer === undefined || peer.declaredDead) return [];
  const fromMs = silentSince(run, event);
  const isTimeout =
    'deadtime' in run.settings ||
    (before(run, event, ({ kind }) => kind === 'token-lost')?.atMs ?? -1) > fromMs;
  if (!isTimeout) return [{ text: `${subject} has left the cluster`, weight: 'detail' }];
  // After a boot, other timers count.
  const setting =
    serverAt(run, node, atMs)?.joining === 'alone' ? undefined : settingOf(run, ['deadtime', 'token']);
  const isAlive =
    peer.power === 'up' &&
    !before(run, event, (each) => each.kind === 'shutdown-begun' && each.node === subject);
  return [
    {
      text: `${node} declares ${subject} dead${isAlive ? `, although ${subject} runs` : ''}`,
      weight: 'step',
      setting,
      stopsService: isAlive && isActive(peer),
      quotes: isAlive ? quotesOf(run, node, [fromMs, atMs]) : [],
    },
  ];
};

/** Returns the delay of the fence device that acted on a server, or else its slowness. */
function delayOf(run: Run, event: TimelineEvent & { subject: string }): string | undefined {
  const delayed = before(
    run,
    event,
    ({ shows, server }) => shows === 'fence-delayed' && server === event.subject,
  );
  const names = ['pcmk_delay_base', 'pcmk_delay_max'].map((name) => `${delayed?.resource ?? ''}.${name}`);
  return settingOf(
    run,
    Number(run.settings['fence.actSeconds']) > 0 ? [...names, 'fence.actSeconds'] : names,
  );
}

const fenced: Teller = (event, run) => {
  const { node, subject, atMs } = event;
  const state = stateAt(run, atMs);
  const victim = state.servers[subject];
  // A fault on another running server may be a cut between the two.
  const isHealthy = victim?.power === 'up' && !victim.failed && serversThat(state, hasFault).length === 0;
  const decided = before(run, event, ({ shows, server }) => shows === 'to-be-fenced' && server === subject);
  const fromMs = decided?.atMs ?? atMs;
  const because = `fencing of ${subject} takes ${((atMs - fromMs) / 1000).toFixed(1)} s`;
  return [
    {
      text: `${node} fences ${subject}${isHealthy ? ', which has no fault' : ''}`,
      weight: isHealthy ? 'serious' : 'step',
      setting: delayOf(run, event),
      quotes: victim?.power === 'up' ? quotesOf(run, decided?.node ?? node, [fromMs, fromMs]) : [],
      stopsService: victim !== undefined && victim.power === 'up' && isActive(victim),
      waits: [{ fromMs, toMs: atMs, because }],
    },
  ];
};

const fenceFailed: Teller = (event, run) => {
  const { node, subject, atMs, timedOut } = event;
  const text = `fencing of ${subject} ${timedOut === true ? 'times out' : 'fails'}`;
  const fromMs =
    before(run, event, ({ shows, server }) => shows === 'to-be-fenced' && server === subject)?.atMs ?? atMs;
  const over = after(
    run,
    event,
    (each) => /^(?:fence-confirmed|peer-active)$/.test(each.kind) && each.subject === subject,
  );
  const limits = Object.keys(run.settings).filter((name) => /\.pcmk_(?:reboot|off)_timeout$/.test(name));
  const limit =
    timedOut === true ? settingOf(run, [...limits, 'property.stonith-timeout'], '60s') : undefined;
  const setting = [limit, delayOf(run, event)].filter((each) => each !== undefined).join(', ');
  const waits = [{ fromMs, toMs: over?.atMs ?? Infinity, because: text }];
  return [
    {
      text,
      weight: 'serious',
      setting,
      quotes: quotesOf(run, node, [fromMs + 1, atMs], { program: /fence|stonith/i }),
      waits,
    },
  ];
};

/** With SBD, no power switch reports the fencing, so only this event shows it. */
const fenceConfirmed: Teller = (event, run) => {
  const { subject } = event;
  const last = before(
    run,
    event,
    (each) => /^(?:fenced|fence-confirmed)$/.test(each.kind) && each.subject === subject,
  );
  if (last !== undefined && event.atMs - last.atMs < 1000) return [];
  if (last?.kind === 'fenced')
    return [{ text: `Pacemaker confirms the fencing of ${subject}`, weight: 'detail' }];
  const setting = settingOf(run, ['sbd.msgwait', 'property.stonith-watchdog-timeout']);
  return [{ text: `the cluster takes ${subject} for fenced`, weight: 'step', setting }];
};

/** Tells of a server that ends its own work, with its last words. */
const ended =
  (words: (node: string) => string): Teller =>
  (event, run) => {
    const { node, atMs, kind } = event;
    if (before(run, event, (each) => each.kind === kind && each.node === node && kind === 'kernel-crashed'))
      return [];
    const setting = kind === 'reset-itself' ? settingOf(run, ['sbd.watchdogTimeout']) : undefined;
    const quotes = quotesOf(run, node, [kind === 'log' ? atMs : silentSince(run, event), atMs]);
    return [{ text: words(node), weight: 'serious', setting, quotes, stopsService: true }];
  };

const withoutQuorum: Teller = (event, run) => {
  const { node, atMs, shows } = event;
  const isOwn = (each: TimelineEvent): boolean =>
    each.node === node && (each.shows === shows || each.kind === 'quorum-acquired');
  const toMs =
    after(run, event, (each) => each.kind === 'quorum-acquired' && each.node === node)?.atMs ?? Infinity;
  const waitsForAll = shows === 'waits-for-all';
  if (toMs - atMs < longMs || (waitsForAll && before(run, event, isOwn)?.shows === shows)) return [];
  // Pacemaker may take a while to report the quorum that a server has with its running peer.
  if (waitsForAll && toMs - atMs < 6 * longMs && serversThat(stateAt(run, atMs), isActive).length > 0)
    return [];
  const implied = settingOf(run, ['two_node']);
  const setting = waitsForAll
    ? (settingOf(run, ['wait_for_all']) ?? (implied && `${implied} implies wait_for_all`))
    : settingOf(run, ['property.no-quorum-policy'], 'stop');
  const text = waitsForAll
    ? `${node} has no quorum until it has seen every other server`
    : `${node} loses quorum`;
  const waits = [{ fromMs: atMs, toMs, because: text }];
  const quotes = quotesOf(run, node, [atMs, atMs + 1]);
  return [{ text, weight: 'trouble', setting, quotes, stopsService: !waitsForAll, waits }];
};

/** What the scenario did to the servers, and what their cluster manager decided. */
export const ofServers: Record<string, Teller> = {
  'fault-injected': fault,
  'fault-lifted': fault,
  order: (event, run) => {
    const { node, title = '', command = '', text } = event;
    const quotes = [
      {
        node,
        program: '',
        text: `# ${withoutSecrets(command).replace(/\s+/g, ' ')}`,
        isTrouble: false,
        times: 1,
      },
    ];
    const { atMs } = before(run, event, (each) => each.kind === 'step' && each.text === text) ?? event;
    const isWork = ({ source, kind }: TimelineEvent): boolean => source === 'cluster' && kind !== 'log';
    const [last, next] = [before(run, { atMs }, isWork), after(run, { atMs }, isWork)];
    const isAwaited =
      /^(?:resource-starting|takeover-begun)$/.test(next?.kind ?? '') && (next?.atMs ?? 0) - atMs < longMs;
    const wait = {
      fromMs: last?.atMs ?? atMs,
      toMs: atMs,
      because: 'the cluster starts nothing until an operator acts',
    };
    return [{ atMs, text: title, weight: 'trigger', quotes, waits: isAwaited ? [wait] : [] }];
  },
  'peer-dead': peerDead,
  fenced,
  'fence-failed': fenceFailed,
  'fence-confirmed': fenceConfirmed,
  'kernel-crashed': ended((node) => `the kernel of ${node} crashes`),
  'halted-itself': ended((node) => `${node} halts itself`),
  'reset-itself': ended((node) => `${node} resets itself`),
  'heard-of-own-fencing': ended((node) => `Pacemaker on ${node} hears of its own fencing, and exits`),
  'manager-restarting': ({ node, atMs }, run) => [
    {
      text: `heartbeat on ${node} restarts itself`,
      weight: 'trouble',
      quotes: quotesOf(run, node, [atMs - 30_000, atMs], { program: /^heartbeat/ }),
    },
  ],
  'quorum-lost': withoutQuorum,
  'waits-for-all': withoutQuorum,
};
