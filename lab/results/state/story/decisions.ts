import type { TimelineEvent } from '../../timeline.ts';
import { reasonOf, type Quote } from '../../log-lines.ts';
import { listed } from '../../../util/counted.ts';
import { unlessThrows } from '../../../util/errors.ts';
import { isActive, runningServers } from '../cluster-state.ts';
import {
  quotesOf,
  before,
  clientsStillWrite,
  lastEventMs,
  lastTriggerMs,
  matches,
  nextMs,
  managerActivity,
  isServed,
  hadService,
  stateAt,
  after,
  type Pattern,
} from './find-events.ts';
import { longWaitMs, type StoryLine, type Run, type Describer } from './story-line.ts';
import {
  settingOf,
  settingsOf,
  settingNames,
  isFenceDevice,
  citeLines,
  possibly,
  joinNotes,
  matchingTimers,
} from './name-settings.ts';
import { metaOf, restartedMs, blamedUntilMs } from './resources.ts';

/** The scheduler logs all actions of a decision within this time. */
const sameMs = 50;

const resourcesIn = (lines: readonly TimelineEvent[]): string[] => [
  ...new Set(lines.flatMap(({ resource }) => resource ?? [])),
];

/** Reports a decision to stop or restart resources that have not failed. The scheduler logs each action on its own line. */
const decided: Describer = ({ atMs, shows, text }, run) => {
  const all = run.events.filter((each) => each.shows === shows && Math.abs(each.atMs - atMs) < sameMs);
  if (all[0]?.text !== text) return [];
  return all.some(({ action }) => action === 'restart') ? reportRestart(all, run) : reportStop(all, run);
};

/** Quotes the problems that the scheduler has logged with a decision, and then the decision. */
const reasonsOf = (decision: TimelineEvent, run: Run): Quote[] => [
  ...quotesOf(run, decision.node, [decision.atMs - sameMs, decision.atMs], { program: /scheduler|pengine/ }),
  reasonOf(decision),
];

function reportRestart(all: readonly TimelineEvent[], run: Run): StoryLine[] {
  const restarts = all.filter(({ action }) => action === 'restart');
  const [first] = restarts;
  if (first === undefined) return [];
  const previous = before(run, first.atMs - sameMs, managerActivity, { text: first.text });
  if (previous?.text === first.text) return [];
  const isRecovery = all.some(({ action }) => action === 'recover');
  const text = `Pacemaker ${isRecovery ? 'also ' : ''}decides to restart ${listed(resourcesIn(restarts), 5)}`;
  const setting =
    first.value && citeLines(run, new RegExp(`\\b(?:group|order|clone)\\b.* ${first.value}(?![\\w-])`));
  return [
    {
      atMs: first.atMs,
      text,
      category: 'step',
      setting,
      quotes: reasonsOf(first, run),
      stopsService: !isRecovery && all.every(({ action }) => action !== 'promote'),
    },
  ];
}

function reportStop(all: readonly TimelineEvent[], run: Run): StoryLine[] {
  const others = resourcesIn(all.filter(({ action }) => action !== 'stop' && action !== 'demote'));
  const stops = all.filter(({ resource = '' }) => !others.includes(resource));
  const [first] = stops;
  if (first === undefined) return [];
  const { atMs, shows } = first;
  // Ignore a decision that only concerns a standby, or that repeats the decision that stopped the service.
  const isRelevant = isServed(run, atMs)
    ? nextMs(run, atMs, { kind: 'resource-stopping', node: runningServers(stateAt(run, atMs), isActive) }) <
      nextMs(run, atMs, { kind: 'resource-stopping' }) + 1000
    : before(run, atMs - sameMs, { shows, action: 'stop' }, { kind: 'peer-dead' })?.shows !== shows;
  const standbys = isServed(run, atMs) ? runningServers(stateAt(run, atMs), (each) => !isActive(each)) : [];
  if (!isRelevant || stops.every(({ server = '' }) => standbys.includes(server))) return [];
  const toMs = Math.min(...resourcesIn(stops).map((each) => restartedMs(each, atMs, run)));
  // The wait begins when the last stop has ended. Ignore stops that follow a later fault or operator command.
  const commandMs = lastTriggerMs(run, toMs);
  const fromMs = Math.max(
    atMs,
    lastEventMs(run, commandMs > atMs + longWaitMs ? commandMs : toMs, {
      kind: ['resource-stopped', 'resource-failed', 'fence-confirmed'],
    }),
  );
  // If other resources are being moved, report the stop only if the service address had to wait for the stopped ones to restart.
  const matters =
    others.length === 0 || (toMs < Infinity && nextMs(run, atMs, { kind: 'address-added' }) > toMs);
  if (!matters || toMs - fromMs < longWaitMs || isServed(run, toMs)) return [];
  const text = `Pacemaker ${isServed(run, atMs) ? 'stops the service and plans no start' : 'plans no start of the service'} on another server`;
  // Search the settings only (no `statements`): timers in the user's scripts and systemd units cannot delay the scheduler.
  const timer = matchingTimers({ ...run, twin: run.twin && { ...run.twin, statements: [] } }, atMs, toMs);
  const fatal = after(run, atMs - sameMs, { shows: 'fatal-failure', resource: resourcesIn(stops) });
  const resource = fatal !== undefined && fatal.atMs <= atMs ? fatal.resource : undefined;
  const setting = resource
    ? `Pacemaker regards an error of ${resource} as permanent`
    : joinNotes(possibly(suspectedSettings(run, first, all, stops)), timer);
  // Pacemaker often schedules the start only after a promotion, so a missing start is normally a weak explanation (`isVague`).
  // Treat it as certain if the start was scheduled 5 s or more after the promotion, or if the address went to a different server.
  const planned = stops.map(({ resource }) => nextMs(run, atMs, { shows, action: 'start', resource }));
  const plannedMs = Math.max(...planned.filter((ms) => ms < nextMs(run, atMs, { kind: 'address-added' })));
  const promotion = after(run, atMs, { kind: 'promoted' });
  const holder = after(run, atMs, { kind: 'address-added' })?.node ?? promotion?.node;
  const isVague = !promotion || (plannedMs - promotion.atMs < longWaitMs && holder === promotion.node);
  const span = isVague ? { fromMs: atMs, toMs } : { fromMs, toMs: plannedMs };
  // End the wait early if Pacemaker restarts on the node that made the decision.
  span.toMs = Math.min(span.toMs, nextMs(run, atMs, { shows: 'manager-begun', node: first.node }));
  const waits = [{ ...span, because: text, isVague }];
  return [{ atMs, text, category: 'trouble', setting, quotes: reasonsOf(first, run), waits, resource }];
}

/** Cites all settings that may have made the scheduler stop resources, because it does not log the actual reason. */
function suspectedSettings(
  run: Run,
  { atMs, node }: TimelineEvent,
  all: readonly TimelineEvent[],
  stops: readonly TimelineEvent[],
): string | undefined {
  if (before(run, atMs, { kind: ['quorum-lost', 'quorum-acquired'], node })?.kind === 'quorum-lost')
    return undefined;
  const others = all.filter((each) => !stops.includes(each));
  const hasShutdownLock = /^(?:true|on|yes|1)$/.test(String(run.settings['property.shutdown-lock']));
  if (hasShutdownLock && others.some(({ action }) => action === 'stop'))
    return settingOf(run, ['property.shutdown-lock']);
  const isUnhealthy = Object.keys(stateAt(run, atMs).servers).map((name) => {
    const isHealthEvent: Pattern = ({ resource = '', server }) =>
      server === name && resource.startsWith('#health');
    const health = before(run, atMs, isHealthEvent);
    return /^(?:red|yellow|-)/.test(health?.value ?? '');
  });
  const strategy = settingOf(run, ['property.node-health-strategy']);
  if (strategy !== undefined && isUnhealthy.every(Boolean)) return strategy;
  return joinNotes(
    bansOf(run, resourcesIn(stops)),
    settingsOf(run, ['property.placement-strategy', 'property.symmetric-cluster']),
    settingOf(run, ['property.placement-strategy']) && citeLines(run, / utilization /),
    isUnhealthy.includes(true) ? strategy : undefined,
    colocationsOf(run, stops, resourcesIn(others)),
  );
}

/** Cites the location constraints that ban these resources, or their group, from a server, by name or by pattern. */
function bansOf(run: Run, resources: readonly string[]): string | undefined {
  const groups = (run.twin?.statements ?? []).flatMap(({ text }) => {
    const [word, id = '', ...members] = text.split(' ');
    return word === 'group' && members.some((each) => resources.includes(each)) ? id : [];
  });
  const ids = [...resources, ...groups].filter((id) => !isFenceDevice(run, id));
  const test = (text: string): boolean => {
    const words = /(?<!co)location(.*)(?:-inf|avoids)/i.exec(text)?.[1]?.split(/[ "]/) ?? [];
    return words.some((word) => ids.some((id) => selects(word, id)));
  };
  return citeLines(run, { test });
}

/** Returns true if a word of a constraint is this id, or a `/pattern/` that matches it. A leading `!` inverts a pattern. */
function selects(word: string, id: string): boolean {
  const [, not, pattern] = /^\/(!)?(.+)\/$/.exec(word) ?? [];
  if (pattern === undefined) return word === id;
  return unlessThrows(() => new RegExp(pattern).test(id) === (not === undefined)) ?? false;
}

/** Cites colocations with a non-DRBD clone that stops on several servers, and -inf colocations with a `moved` resource. */
function colocationsOf(
  run: Run,
  stops: readonly TimelineEvent[],
  moved: readonly string[],
): string | undefined {
  const isClone = (id: string): boolean => stops.filter(({ resource }) => resource === id).length > 1;
  const patterns = [
    ...resourcesIn(stops).flatMap((id) => (isClone(id) ? `(?!.*(?:promoted|master)).*${id}` : [])),
    ...moved.map((id) => `(?=.*-inf).*[ "]${id}\\b`),
  ];
  return patterns[0] && citeLines(run, new RegExp(`colocation(?:${patterns.join('|')})`, 'i'));
}

/** Reports a changed node attribute (e.g. from a ping resource) if nothing else explains Pacemaker's next action. */
const attributeChanged: Describer = ({ atMs, resource = '', server = '', value = '' }, run) => {
  const next = after(run, atMs, managerActivity, { shows: 'monitor-failed' });
  if (next?.action === undefined || next.kind === 'log' || lastTriggerMs(run, next.atMs) > atMs + 500)
    return [];
  // Ignore a change just after an action of the cluster: resources clear their attributes when they stop.
  if (lastEventMs(run, atMs, managerActivity) > atMs - 1000) return [];
  const isDelayed =
    next.kind === 'resource-stopping' && next.atMs - atMs > longWaitMs && !clientsStillWrite(run, next.atMs);
  const delay = isDelayed
    ? (settingsOf(run, settingNames(run, '*.dampen')) ?? 'its dampen time, which each change restarts')
    : undefined;
  const setting = joinNotes(
    citeLines(run, resource),
    delay,
    resource.startsWith('#health') ? settingOf(run, ['property.node-health-strategy']) : undefined,
  );
  const text = `the attribute ${resource} of ${server} becomes ${value}`;
  const stopsService = next.kind === 'resource-stopping' && hadService(run, server, atMs);
  const because = `Pacemaker does not react at once to the attribute ${resource}`;
  const waits = isDelayed ? [{ fromMs: atMs, toMs: next.atMs, because, isVague: true }] : [];
  return [{ text, category: stopsService ? 'trouble' : 'step', setting, stopsService, waits }];
};

/** Reports an unmanaged resource once. Pacemaker repeats the message with each decision, and only logs it for promoted resources. */
const unmanaged: Describer = ({ atMs, shows, resource = '' }, run) => {
  if (before(run, atMs, managerActivity, { shows })?.shows === shows) return [];
  const text = `Pacemaker leaves ${resource} unmanaged`;
  const toMs = nextMs(run, atMs, managerActivity, { shows: 'monitor-failed' });
  const setting = 'maintenance-mode, maintenance or is-managed; others may be unmanaged too';
  const because = `${text}, and does not react to failures`;
  return [{ text, category: 'step', setting, waits: [{ fromMs: atMs, toMs, because, isVague: true }] }];
};

/** Reports that Pacemaker keeps a resource off a server, until an operator or failure-timeout clears its failures. */
const barred: Describer = ({ resource = '', server = '', atMs, shows }, run) => {
  const failure = before(
    run,
    atMs,
    { shows: 'monitor-failed', server },
    { kind: 'resource-failed', node: server },
  );
  if (failure === undefined || failure.action === 'stop' || failure.action === 'demote') return [];
  if (before(run, atMs, { shows, server, resource }) !== undefined) return [];
  const setting =
    failure.action === 'start'
      ? settingOf(run, ['property.start-failure-is-fatal'], 'true')
      : metaOf(run, resource, 'migration-threshold');
  // Look for a ban on another server in the same decision. The scheduler logs all current bans each time it runs.
  const banElsewhere: Pattern = (each) => matches(each, { shows, resource }) && each.server !== server;
  const other = before(run, atMs + sameMs, banElsewhere);
  const also =
    other !== undefined && other.atMs > atMs - sameMs ? ` (it is banned from ${other.server ?? ''} too)` : '';
  const text = `Pacemaker bans ${resource} from ${server} after its failure${also}`;
  const toMs = blamedUntilMs(restartedMs(resource, atMs, run), atMs, run);
  const waits = [{ fromMs: atMs, toMs, because: text }];
  return [{ text, category: 'trouble', setting, waits }];
};

/** Reports a deadlocked transition, in which every remaining action waits for another one. */
const transitionFailed: Describer = (event, run) => {
  const text = 'Pacemaker cannot carry out its plan';
  const setting = joinNotes('possibly a loop in the order of resources', citeLines(run, /^(?:group|order) /));
  const waits = [{ fromMs: event.atMs, toMs: nextMs(run, event.atMs, managerActivity), because: text }];
  return [{ text, category: 'trouble', setting, quotes: [reasonOf(event)], waits }];
};

/** The story lines for Pacemaker's decisions and their reasons, keyed by an event's `shows`. */
export const decisionDescribers: Record<string, Describer> = {
  decided,
  'attribute-changed': attributeChanged,
  unmanaged,
  barred,
  'transition-failed': transitionFailed,
  'joins-in-standby': ({ node }) => [
    { text: `${node} joins in standby mode`, category: 'step', setting: 'PCMK_node_start_state' },
  ],
  'failure-expired': ({ resource = '', server = '' }, run) => [
    {
      text: `the failure of ${resource} on ${server} expires`,
      category: 'step',
      setting: metaOf(run, resource, 'failure-timeout'),
    },
  ],
};
