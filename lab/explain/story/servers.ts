import { hasFault, runningServers } from '../../results/state/cluster-state.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';
import { after, before, lastMs, lastTriggerMs, longWaitMs, nextMs } from '../evidence/events.ts';
import { falseAlarmBefore } from '../evidence/false-alarm.ts';
import { quotesOf } from '../evidence/quotes.ts';
import type { Run } from '../evidence/run.ts';
import { citeLines, settingOf } from '../evidence/settings.ts';
import { nextDownMs, serverAt, servingAt, stateAt } from '../evidence/states.ts';
import type { Describer, Describers } from './story-line.ts';
import { fencingsInReturn } from '../../results/events/mutual-fencing.ts';
import type { FaultEffects } from '../../results/events/fault-effects.ts';

const powerWords: Record<NonNullable<FaultEffects['power']>, { begins: string; ends?: string }> = {
  off: { begins: 'loses power', ends: 'has power again' },
  halted: { begins: 'is halted', ends: 'is switched on again' },
  reset: { begins: 'is reset' },
  rebooted: { begins: 'reboots' },
  frozen: { begins: 'is paused', ends: 'resumes' },
};

const faultInjected: Describer = ({ node, effects, text, atMs }, run) => {
  // This is how lab starts a server that fencing has left off.
  const last = before(run, atMs, { kind: ['fenced', 'powered-on', 'peer-active'], subject: node });
  const isOff = last?.action === 'off' && serverAt(run, node, atMs - 1)?.power === 'down';
  if (effects?.power === 'off' && isOff) return undefined;
  const words = effects?.power && powerWords[effects.power];
  return {
    text: words === undefined ? `the fault “${text}” begins` : `${node} ${words.begins}`,
    category: 'trigger',
  };
};

const faultLifted: Describer = ({ node, subject, effects, shows, atMs, text }, run) => {
  const words = effects?.power && powerWords[effects.power];
  if (shows === 'ended-by-cluster') return undefined;
  if (words !== undefined)
    return words.ends === undefined
      ? undefined
      : { text: `${node} ${words.ends}`, category: 'repair', prepares: node };
  // Several faults of one kind can be active, e.g. on two cables. The text of a repair begins with the title
  // of its fault.
  const injected = { kind: 'fault-injected', node, subject } as const;
  const healed = before(run, atMs, (each) => each.kind === injected.kind && text === `${each.text} ends`);
  // A flapping link reports each time that it comes back. The story only shows the last time.
  const isStillFlapping =
    healed === undefined &&
    after(run, atMs, { node, subject, kind: ['fault-lifted', 'fault-injected'] })?.kind === 'fault-lifted';
  if (isStillFlapping) return undefined;
  return {
    text: `the fault “${(healed ?? before(run, atMs, injected))?.text ?? subject}” ends`,
    category: 'repair',
  };
};

const operatorCommand: Describer = ({ node, title = '', command = '' }, { measurement }) => {
  // The command of lab measure runs on this host.
  if (measurement?.command) return { text: `lab runs “${command}”`, category: 'trigger' };
  const text = `# ${withoutSecrets(command).replace(/\s+/g, ' ')}`;
  return {
    text: title,
    category: 'trigger',
    quotes: [{ node, program: '', text, isTrouble: false, times: 1 }],
  };
};

/** Returns when a server may have fallen silent: at the last fault, command, fencing or reset. */
const silentSinceMs = (run: Run, atMs: number): number =>
  Math.max(lastTriggerMs(run, atMs), lastMs(run, atMs, { kind: ['fenced', 'reset-itself'] }));

const peerDead: Describer = ({ node, subject, atMs, source }, run) => {
  const peer = serverAt(run, subject, atMs);
  if (subject === node || peer === undefined || peer.declaredDead) return undefined;
  const fromMs = silentSinceMs(run, atMs);
  const isTimeout =
    run.manager.alwaysWaitsForTimeout === true ||
    lastMs(run, atMs, { kind: 'token-lost' }) > fromMs ||
    source === 'kernel';
  // Such a manager declares its peer dead even if that has shut down and handed the service over.
  const hasShutDown =
    before(run, atMs, { kind: ['shutdown-begun', 'manager-started'], node: subject })?.kind ===
    'shutdown-begun';
  if (!isTimeout || (hasShutDown && servingAt(run, atMs).includes(node)))
    return { text: `${subject} has left the cluster`, category: 'detail' };
  const setting = settingOf(run, ['deadtime', 'token']);
  const fencing = after(run, atMs, { kind: 'fenced', node, subject });
  const alarm = fencing && falseAlarmBefore(run, fencing);
  if (fencing !== undefined && alarm?.declared.atMs === atMs) {
    const text = `${node} declares ${subject} dead, although ${subject} ${alarm.isAfterPause ? 'was' : 'is'} only paused`;
    return { text, category: 'step', setting, isNeeded: true, leadsTo: fencing };
  }
  // A server that was down while the timer ran is rightly declared dead, even if it has booted since.
  const wasDown = nextDownMs(run, subject, atMs - (run.cluster.detectionMs ?? 0) - longWaitMs) < atMs;
  if (peer.power !== 'up' || hasShutDown || wasDown)
    return { text: `${node} declares ${subject} dead`, category: 'step', prepares: node };
  const quotes = quotesOf(run, { fromMs, toMs: atMs }, { server: node });
  return {
    text: `${node} declares ${subject} dead, although ${subject} runs`,
    category: 'step',
    setting,
    quotes,
    prepares: node,
  };
};

const fenced: Describer = ({ node, subject, atMs, action }, run) => {
  const inReturn = fencingsInReturn(run.events);
  if (inReturn.some((each) => each.node === node && each.atMs === atMs)) {
    const result = action === 'off' ? 'stays off' : 'reboots';
    const text = `${node} fences ${subject} too, because its request had reached the device; ${subject} ${result}`;
    return { text, category: 'serious', endsRunningServer: true };
  }
  // The first of two such fencings is no routine step either.
  const next = after(run, atMs, { kind: 'fenced', node: subject, subject: node });
  if (next !== undefined && inReturn.includes(next))
    return { text: `${node} fences ${subject}`, category: 'trouble', endsRunningServer: true };
  const state = stateAt(run, atMs);
  const victim = state.servers[subject];
  const isRunning = victim?.power === 'up';
  // A fault on any server, or any command, may have caused a partition.
  const isHealthy =
    isRunning &&
    !victim.failed &&
    runningServers(state, hasFault).length === 0 &&
    !before(run, atMs, { kind: 'order' });
  const text = `${node} fences ${subject}${isHealthy ? ', which has no fault' : ''}`;
  return {
    text,
    category: isHealthy ? 'serious' : 'step',
    endsRunningServer: isRunning,
    isNeeded: isRunning,
  };
};

/** With SBD, no power is switched, so this is the only sign of a fencing. */
const fenceConfirmed: Describer = ({ subject, atMs }, run) => {
  const last = before(run, atMs, { kind: ['fenced', 'fence-confirmed'], subject });
  if (last !== undefined && atMs - last.atMs < 1000) return undefined;
  return last?.kind === 'fenced'
    ? { text: `${run.manager.title} confirms the fencing of ${subject}`, category: 'detail' }
    : { text: `the cluster regards ${subject} as fenced`, category: 'step' };
};

/**
 * Names a handler of DRBD that is still running, if it is one of those that are meant to halt or reboot the
 * server.
 */
function runningHandler(run: Run, node: string, atMs: number): string | undefined {
  const resource = ['pri-on-incon-degr', 'pri-lost', 'pri-lost-after-sb', 'local-io-error'];
  const last = before(run, atMs, { node, resource, shows: ['handler-called', 'handler-ended'] });
  if (last?.shows !== 'handler-called' || nextDownMs(run, node, last.atMs) < atMs) return undefined;
  return `while DRBD runs its handler ${citeLines(run, last.resource ?? '', node) ?? last.resource ?? ''}`;
}

export function stoppedItself(words: (node: string) => string): Describer {
  return ({ node, atMs, kind }, run) => {
    if (kind === 'kernel-crashed' && before(run, atMs, { kind, node })) return undefined;
    const fromMs = kind === 'log' ? atMs : silentSinceMs(run, atMs);
    const quotes = quotesOf(run, { fromMs, toMs: atMs }, { server: node });
    return { text: words(node), category: 'serious', setting: runningHandler(run, node, atMs), quotes };
  };
}

const quorumLost: Describer = ({ node, atMs }, run) =>
  nextMs(run, atMs, { kind: 'quorum-acquired', node }) - atMs < longWaitMs
    ? undefined
    : { text: `${node} loses quorum`, category: 'trouble' };

export const serverDescribers: Describers = {
  'fault-injected': faultInjected,
  'fault-lifted': faultLifted,
  order: operatorCommand,
  'powered-on': ({ text, subject }) => ({ text, category: 'step', prepares: subject }),
  'contact-lost': ({ text }) => ({ text, category: 'step' }),
  'server-rebooted': ({ text, node }) => ({ text, category: 'step', prepares: node }),
  'contact-regained': ({ text }) => ({ text, category: 'detail' }),
  'peer-dead': peerDead,
  fenced,
  'fence-failed': ({ subject, timedOut }) => ({
    text: `fencing of ${subject} ${timedOut === true ? 'times out' : 'fails'}`,
    category: 'serious',
  }),
  'fence-confirmed': fenceConfirmed,
  'kernel-crashed': stoppedItself((node) => `the kernel of ${node} crashes`),
  'halted-itself': stoppedItself((node) => `${node} halts itself`),
  'reset-itself': stoppedItself((node) => `${node} resets itself`),
  'quorum-lost': quorumLost,
};
