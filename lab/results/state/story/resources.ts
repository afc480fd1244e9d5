import { inSeconds } from '../../figures.ts';
import { isAboutResource, reasonOf } from '../../log-lines.ts';
import type { TimelineEvent } from '../../timeline.ts';
import { busyMs } from '../history.ts';
import { isPrimary, runningServers } from '../cluster-state.ts';
import {
  after,
  before,
  clientsStillWrite,
  nextDownMs,
  hadService,
  isServed,
  lastEventMs,
  matches,
  nextMs,
  quotesOf,
  serverAt,
  stateAt,
  lastTriggerMs,
  type Pattern,
} from './find-events.ts';
import { longWaitMs, type StoryLine, type Run, type Describer, type Wait } from './story-line.ts';
import {
  definitionOf,
  isOff,
  citeLines,
  managerOf,
  settingNames,
  settingOf,
  settingsOf,
  matchingTimers,
  joinNotes,
  msOf,
} from './name-settings.ts';

/** An action that takes this long counts as trouble even if it succeeds. Not even emulated machines are normally this slow. */
const verySlowMs = 30_000;

const hasFailed = ({ kind, shows }: TimelineEvent): boolean =>
  kind === 'resource-failed' || shows === 'script-failed';

/** Returns the event that ends an action. heartbeat reports only failures, so its next step is taken as the end. */
function endOf({ atMs, node, subject }: TimelineEvent, run: Run): TimelineEvent | undefined {
  const ends: Pattern[] =
    managerOf(run) === 'heartbeat'
      ? [
          { kind: 'takeover-begun' },
          (each) => each.node === node && /^(?:resource-|takeover-|release-|serving)/.test(each.kind),
        ]
      : [{ node, subject, kind: ['resource-started', 'resource-stopped', 'resource-failed'] }];
  return after(run, atMs, ...ends, { node, resource: subject, shows: 'script-failed' });
}

/** Returns when the next successful start or promotion of a resource began, on any server. */
export function restartedMs(subject: string, sinceMs: number, run: Run, action?: string): number {
  return nextMs(run, sinceMs, (event) => {
    if (!matches(event, { kind: 'resource-starting', subject, action: action ?? event.action })) return false;
    const end = endOf(event, run);
    return end === undefined || !hasFailed(end);
  });
}

/**
 * Returns the end of the wait to blame on a failure at `sinceMs`: normally `atMs`, when the resource starts again. If a slow
 * takeover led up to that start, returns the time of the promotion instead, because the failure did not cause the slowness.
 */
export function blamedUntilMs(atMs: number, sinceMs: number, run: Run): number {
  const last = before(run, atMs, { kind: 'promoted' }, hasFailed);
  if (last?.kind !== 'promoted' || last.atMs < sinceMs || atMs === Infinity) return atMs;
  return busyMs(run.history, last.atMs, atMs) > Math.max(longWaitMs, 0.8 * (atMs - last.atMs))
    ? last.atMs
    : atMs;
}

/** Cites the timeout of a Pacemaker operation, from the settings or else from the log (`ms`). */
function timeoutOf(run: Run, resource: string, action: string, ms: number | undefined): string | undefined {
  const own = settingNames(run, `${resource}.${action}*.timeout`);
  const logged = ms === undefined ? undefined : `timeout=${ms / 1000}s of the operation`;
  return (
    (own.length > 1 ? undefined : settingOf(run, own.length > 0 ? own : ['op_defaults.timeout'])) ?? logged
  );
}

const onFailOf = (run: Run, resource: string, action: string): string | undefined =>
  settingOf(run, [...settingNames(run, `${resource}.${action}*.on-fail`), 'op_defaults.on-fail']);

/** Cites a resource's meta attribute, falling back to the value set on a group, a clone or rsc_defaults. */
export function metaOf(run: Run, resource: string, name: string): string | undefined {
  const isResource = (id: string): boolean =>
    run.events.some(({ subject }) => subject === id) || settingNames(run, `${id}.monitor*`).length > 0;
  const inherited = settingNames(run, `*.${name}`).filter(
    (each) => !isResource(each.slice(0, -name.length - 1)),
  );
  return settingOf(run, [`${resource}.${name}`, ...inherited]);
}

/** Cites the line that defines a resource, if the record has it. */
function placeOf(run: Run, resource: string): string | undefined {
  const found = definitionOf(run, resource);
  return found && `${resource} (${found.file}:${found.line})`;
}

/** Says that DRBD cannot be promoted, if each of a server's replicas is connected to a primary at all of these times. */
function primaryPeer(run: Run, node: string, timesMs: readonly number[]): string | undefined {
  const isBlocked = timesMs.flatMap((ms) =>
    Object.entries(serverAt(run, node, ms)?.replicas ?? {}).map(
      ([name, { connection, primary }]) =>
        connection === 'Connected' &&
        !primary &&
        runningServers(stateAt(run, ms), ({ replicas }) => replicas[name]?.primary === true).length > 0,
    ),
  );
  return isBlocked.length > 0 && isBlocked.every(Boolean) ? 'DRBD is still primary on the peer' : undefined;
}

/** Reports a start, stop, promotion or demotion that was slow, failed or never ended. */
const action: Describer = (begun, run) => {
  const { node, subject, atMs, kind, action = kind === 'resource-starting' ? 'start' : 'stop' } = begun;
  const isStop = kind === 'resource-stopping';
  const downMs = nextDownMs(run, node, atMs);
  const end = [endOf(begun, run)].find((each) => each !== undefined && each.atMs <= downMs);
  const endMs = end?.atMs ?? Math.min(downMs, run.events.at(-1)?.atMs ?? atMs);
  const [isFailed, isSlow] = [end !== undefined && hasFailed(end), endMs - atMs >= longWaitMs];
  if (!isFailed && !isSlow) return [];
  // heartbeat does not log the end of its last script, so treat the action as finished if it has had its effect.
  const server = serverAt(run, node, endMs);
  const isLast = managerOf(run) === 'heartbeat' && end?.kind !== kind;
  if (!isFailed && isLast && server && (isStop ? !isPrimary(server) : server.serves)) return [];

  const what = `the ${action.replace(/ote$/, 'otion')} of ${subject} on ${node}`;
  const all = quotesOf(run, node, [atMs, endMs + 100], { resource: subject });
  // For a slow but successful action, prefer lines from before its last second: the final success message explains nothing.
  const early = quotesOf(run, node, [atMs, endMs - 1000], { resource: subject });
  const quotes = isFailed || early.length === 0 || all.some(({ isTrouble }) => isTrouble) ? all : early;
  // Prefer a message that the agent repeats, because it usually says what the agent is waiting for.
  const [first] = quotes
    .toSorted((a, b) => Number(b.times > 2) - Number(a.times > 2))
    .filter((each) => isAboutResource(subject, each.program, each.text) && (isSlow || each.isTrouble));
  const reason = first === undefined ? '' : ` (“${first.text}”)`;
  const start = { text: `${node} begins to ${action} ${subject}`, quotes, setting: placeOf(run, subject) };
  if (!isFailed) {
    const took = end === undefined ? 'does not end' : `takes ${inSeconds(endMs - atMs)}`;
    const waits = [{ fromMs: atMs, toMs: end ? endMs : downMs, because: `${what} ${took}${reason}` }];
    const category = endMs - atMs >= verySlowMs || end === undefined ? 'trouble' : 'step';
    const setting = matchingTimers(run, atMs, endMs, node);
    return [
      { ...start, category, waits, resource: action === 'promote' ? undefined : subject },
      ...(end ? [{ atMs: endMs, text: `${what} ends`, category: 'step' as const, setting }] : []),
    ];
  }
  const text = `${what} ${end?.timedOut === true ? 'times out' : 'fails'}`;
  const because = text + reason;
  // After a failed stop, count the time until the server is fenced as `fence`: Pacemaker starts nothing before then.
  const fencedMs = nextMs(run, endMs, { kind: 'fence-confirmed', subject: node });
  const isFenced = isStop && fencedMs < Infinity && fencedMs <= restartedMs(subject, atMs, run);
  // If no server ever starts this resource again, the clients wait for the next takeover instead.
  const againMs = restartedMs(subject, atMs, run, isStop ? undefined : action);
  const retriedMs =
    againMs < Infinity || isServed(run, endMs) ? againMs : nextMs(run, endMs, { kind: 'takeover-begun' });
  const waits: Wait[] = [
    { fromMs: atMs, toMs: endMs, because, phase: isStop ? 'failed-stop' : 'failed-start' },
    isFenced
      ? { fromMs: endMs, toMs: fencedMs, because, phase: 'fence' }
      : { fromMs: endMs, toMs: blamedUntilMs(retriedMs, endMs, run), because },
  ];
  const isRetried = action === 'start' && isOff(run, 'property.start-failure-is-fatal');
  const isPromotion = subject === 'drbddisk' && !isStop;
  const setting = joinNotes(
    isPromotion ? primaryPeer(run, node, [atMs, endMs]) : undefined,
    isRetried ? settingOf(run, ['property.start-failure-is-fatal']) : undefined,
    end?.timedOut === true ? timeoutOf(run, subject, action, end.ms) : undefined,
    onFailOf(run, subject, action) ??
      (isStop && !isFenced ? settingOf(run, ['property.stonith-enabled']) : undefined),
  );
  // For a failed start, cite the resource's group: the resource may be listed before one that it depends on.
  const group = isStop
    ? undefined
    : citeLines(run, new RegExp(`^group .* ${subject.replace(/\W/g, '.')}(?: |$)`));
  const failure = {
    atMs: endMs,
    text,
    category: isStop ? 'serious' : 'trouble',
    waits,
    resource: subject,
  } as const;
  return isSlow
    ? [
        { ...start, category: 'step', quotes: early.length > 0 ? quotes : [] },
        { ...failure, setting, quotes: early.length > 0 ? [] : quotes },
      ]
    : [{ ...failure, quotes, setting: setting ?? joinNotes(start.setting, group) }];
};

/** Reports when Pacemaker first notices a failed resource. The scheduler repeats the line with each decision. */
const monitorFailed: Describer = (event, run) => {
  const { resource = '', server = '', timedOut, ms = 0, atMs: decidedMs } = event;
  // Compare the lines without the clone instance number (`:0`), which can change between decisions.
  const keyOf = ({ text }: TimelineEvent): string => text.replace(/:\d+ on /, ' on ');
  if (before(run, decidedMs, (each) => each.shows === event.shows && keyOf(each) === keyOf(event))) return [];
  // If the scheduler ran long after the monitor failed, use the time of the monitor's result instead.
  const result = before(run, decidedMs, { shows: ['monitor-result', 'monitor-failed'], resource, server });
  const isLate = result?.shows === 'monitor-result' && decidedMs - result.atMs > longWaitMs;
  const atMs = isLate ? result.atMs : decidedMs;
  const sinceMs = lastTriggerMs(run, atMs);
  // Cite the monitor's interval only if the clients stopped writing between the last fault or command and now.
  const wasBlocked = !clientsStillWrite(run, atMs) && (sinceMs === 0 || clientsStillWrite(run, sinceMs));
  const text =
    timedOut === true
      ? `the monitor of ${resource} on ${server} times out`
      : `the resource ${resource} has failed on ${server}`;
  const because =
    wasBlocked && timedOut !== true ? `${text}, which only its next monitor operation detects` : text;
  const intervals = settingNames(run, `${resource}.monitor*.interval`);
  const timer =
    timedOut === true
      ? timeoutOf(run, resource, 'monitor', ms)
      : settingsOf(run, wasBlocked ? intervals : []);
  // The clients were waiting for the monitor only if the cluster has reacted to nothing else since the last fault or command.
  const reactedMs = lastEventMs(run, atMs, ({ kind }) =>
    /^(?:resource-|token-lost|peer-dead|fence|replication-lost)/.test(kind),
  );
  const quotes = quotesOf(run, server, [Math.max(sinceMs, atMs - 60_000 - ms), atMs], { resource });
  const longestMs = Math.max(...intervals.map((name) => msOf(name, run.settings[name])));
  const fromMs = Math.max(sinceMs, longestMs > 0 ? atMs - longestMs - ms - longWaitMs : 0);
  const stopsService = [sinceMs, atMs].some((each) => hadService(run, server, each));
  const waits: Wait[] =
    stopsService && reactedMs < sinceMs ? [{ fromMs, toMs: atMs, because, phase: 'monitor' }] : [];
  const setting = joinNotes(timer, onFailOf(run, resource, 'monitor'));
  const failedMs = result?.shows === 'monitor-result' ? result.atMs : atMs;
  const lines: StoryLine[] = [
    { atMs: failedMs, text, category: 'trouble', setting, quotes, stopsService, waits, resource },
  ];
  if (isLate) lines.push(lateReaction(run, atMs, decidedMs));
  const again = after(run, atMs, { kind: 'resource-starting', subject: resource });
  const isInPlace =
    again?.node === server &&
    serverAt(run, server, again.atMs)?.failed === false &&
    nextMs(run, atMs, { kind: 'fenced' }, { kind: 'order' }) >= again.atMs;
  if (!isInPlace) return lines;
  const restart = `Pacemaker restarts ${resource} on the same server`;
  const threshold = metaOf(run, resource, 'migration-threshold');
  return [...lines, { atMs: again.atMs, text: restart, category: 'step', setting: threshold }];
};

/** Reports a late reaction to a failed monitor. Pacemaker waits for all running actions first, even of unrelated resources. */
function lateReaction(run: Run, fromMs: number, toMs: number): StoryLine {
  const ended = before(run, toMs, { kind: ['resource-started', 'resource-stopped', 'resource-failed'] });
  const isBusy = ended !== undefined && toMs - ended.atMs < 1000;
  const text = `Pacemaker does not react ${isBusy ? `while it is busy with ${ended.subject ?? ''}` : 'at once'}`;
  const setting = isBusy ? undefined : matchingTimers(run, fromMs, toMs);
  const waits: Wait[] = [{ fromMs, toMs, because: text, phase: 'decide', isVague: !isBusy }];
  return { atMs: fromMs, text, category: 'trouble', setting, waits };
}

/** Reports that haresources differs between the servers: the group taken over has extra or reordered entries. */
const differentGroup: Describer = ({ node, subject, atMs, value = '' }, run) => {
  const { node: peer = node, value: released = value } =
    before(run, atMs, { kind: 'release-begun', subject }) ?? {};
  const entries = value.split(' ').filter((each) => !released.split(' ').includes(each));
  const isReordered = value !== released && value.length === released.length;
  const difference = entries.join(' ') || (isReordered && `the order ${value.replace(/::\S*/g, '')}`);
  if (!difference || peer === node) return [];
  return [{ text: `haresources of ${node} has ${difference}, unlike that of ${peer}`, category: 'step' }];
};

/** Reports a resource that heartbeat does not start during a takeover, although it was not running on that server. */
const skippedResources: Describer = ({ node, subject, atMs, value }, run) => {
  const end = after(run, atMs, hasFailed, { node, kind: ['takeover-complete', 'takeover-failed'] });
  const server = serverAt(run, node, atMs);
  if (value === undefined || end?.node !== node || !server || isPrimary(server)) return [];
  const toMs = nextMs(run, atMs, { kind: ['service-holder', 'connection-accepted'] });
  if (toMs - end.atMs < longWaitMs) return [];
  const scriptsIn = (group = ''): string[] => group.match(/(?<!\S)[a-z][\w.-]*/gi) ?? [];
  const own = scriptsIn(value);
  const released = scriptsIn(before(run, atMs, { kind: 'release-begun', subject })?.value);
  // If a script failed, check only the scripts before it, because heartbeat never reaches the rest.
  const reached = own.slice(0, own.indexOf(end.resource ?? '') + 1);
  const isComplete = end.kind === 'takeover-complete';
  return [...new Set(isComplete ? [...own, ...released] : reached.slice(0, -1))]
    .filter((script) => nextMs(run, atMs, { kind: 'resource-starting', node, subject: script }) > end.atMs)
    .map((script) => {
      const why = own.includes(script)
        ? 'probably because its status action reports it as running'
        : 'which is missing from its haresources';
      const text = `heartbeat on ${node} does not start ${script}, ${why}`;
      const isRefusing = isComplete && lastEventMs(run, toMs, { kind: 'connection-refused', node }) > atMs;
      const waits = isRefusing ? [{ fromMs: end.atMs, toMs, because: text }] : [];
      return {
        atMs: end.atMs,
        text,
        category: isRefusing || !isComplete ? 'trouble' : 'detail',
        setting: placeOf(run, script),
        resource: script,
        waits,
      };
    });
};

/** Reports only the first error of a file system, and its first mount with errors, because both replicas show the same errors. */
const fileSystem: Describer = (event, run) => {
  const { node, resource = '', atMs, shows } = event;
  const isMount = (each: TimelineEvent): boolean =>
    nextMs(run, each.atMs - 1000, { kind: 'mounted', node: each.node }) < each.atMs + 1000;
  if (before(run, atMs, (each) => each.shows === shows && (isMount(each) || !isMount(event))) !== undefined)
    return [];
  if (shows === 'fs-errors' && nextMs(run, atMs - 1000, { shows: 'fs-stopped' }) < atMs + 1000) return [];
  // Drop the repeat counts: the kernel keeps logging these lines, so a count over this short range would be too low.
  const quotes = quotesOf(run, node, [atMs - 1000, atMs + 1000], { program: /^(?:EXT4|XFS)/ }).map(
    (each) => ({ ...each, times: 1 }),
  );
  if (shows === 'fs-errors')
    return [{ text: `the file system on ${resource} of ${node} has errors`, category: 'serious', quotes }];
  const text = `the file system on ${resource} of ${node} refuses writes after an error`;
  const toMs = nextMs(run, atMs, { kind: ['unmounted', 'mounted'] });
  const isUnnoticed = managerOf(run) === 'pacemaker' && nextMs(run, atMs, { shows: 'monitor-failed' }) > toMs;
  const setting = isUnnoticed ? 'the monitor tests no writes without OCF_CHECK_LEVEL=20' : undefined;
  return [{ text, category: 'serious', setting, quotes, waits: [{ fromMs: atMs, toMs, because: text }] }];
};

/** The story lines for resources and their agents, keyed by an event's `shows` or `kind`. */
export const resourceDescribers: Record<string, Describer> = {
  'resource-starting': action,
  'resource-stopping': action,
  'monitor-failed': monitorFailed,
  'probe-failed': ({ resource = '', ...event }) => [
    {
      text: `the probe of ${resource} on ${event.node} fails`,
      category: 'step',
      quotes: [reasonOf(event)],
      resource,
    },
  ],
  'takeover-begun': (event, run) => [...differentGroup(event, run), ...skippedResources(event, run)],
  'takeover-failed': ({ node }) => [{ text: `${node} gives up its takeover`, category: 'trouble' }],
  'standby-requested': ({ node, subject, atMs, kind }, run) => {
    const last = before(run, atMs, { kind: ['takeover-failed', kind], node });
    const stoppedMs = lastEventMs(run, atMs, { kind: ['takeover-failed', 'resource-stopping'], node });
    const isAutomatic = last?.kind === 'takeover-failed' && Math.abs(atMs - stoppedMs - 32_000) < 2000;
    const [text, setting] = [`${node} asks to go standby`, 'heartbeat waits 30 s after its last stop'];
    return isAutomatic && subject === node ? [{ text, category: 'step', setting }] : [];
  },
  'fs-errors': fileSystem,
  'fs-stopped': fileSystem,
};
