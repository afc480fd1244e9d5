import { isOf } from '../../results/log-lines.ts';
import type { TimelineEvent } from '../../results/timeline.ts';
import { isPrimary } from '../cluster-state.ts';
import {
  after,
  before,
  downAfter,
  longMs,
  quotesOf,
  serverAt,
  settingOf,
  type Run,
  type Teller,
  type Wait,
} from './happening.ts';

/** An action that succeeds after this time is no part of a clean takeover, even on emulated machines. */
const verySlowMs = 30_000;

const hasFailed = ({ kind, shows }: TimelineEvent): boolean =>
  kind === 'resource-failed' || shows === 'script-failed';

/** Returns the event that ends an action. heartbeat reports only failures, so there the next thing that it does counts. */
function endOf(begun: TimelineEvent, run: Run): TimelineEvent | undefined {
  const isOver = ({ kind, node, subject }: TimelineEvent): boolean =>
    'deadtime' in run.settings
      ? kind === 'takeover-begun' ||
        (node === begun.node && /^(?:resource-|takeover-|release-|serving)/.test(kind))
      : node === begun.node && subject === begun.subject && /^resource-(?:started|stopped)/.test(kind);
  const isOwn = ({ node, subject, resource }: TimelineEvent): boolean =>
    node === begun.node && (subject ?? resource) === begun.subject;
  return after(run, begun, (event) => isOver(event) || (hasFailed(event) && isOwn(event)));
}

/** Returns when a resource next began a start or promotion that worked, on any server. */
function restartedMs(resource: string, since: TimelineEvent, run: Run, action?: string): number {
  const works = (event: TimelineEvent): boolean => {
    if (event.kind !== 'resource-starting' || event.subject !== resource) return false;
    const end = endOf(event, run);
    return event.action === (action ?? event.action) && (end === undefined || !hasFailed(end));
  };
  return after(run, since, works)?.atMs ?? Infinity;
}

/** Names the time limit of an operation of Pacemaker. */
function limitOf(run: Run, resource: string, action: string, ms: number | undefined): string | undefined {
  const own = Object.keys(run.settings).filter(
    (name) => name.startsWith(`${resource}.${action}`) && name.endsWith('.timeout'),
  );
  const logged = ms === undefined ? undefined : `timeout=${ms / 1000}s of the operation`;
  return (
    (own.length > 1 ? undefined : settingOf(run, own.length > 0 ? own : ['op_defaults.timeout'])) ?? logged
  );
}

/** Names a meta attribute of a resource: its own, or else that of a group, a clone or rsc_defaults. */
function metaOf(run: Run, resource: string, name: string): string | undefined {
  const all = Object.keys(run.settings).filter((each) => each.endsWith(`.${name}`));
  const isResource = (id: string): boolean =>
    run.events.some(({ subject }) => subject === id) ||
    Object.keys(run.settings).some((each) => each.startsWith(`${id}.monitor`));
  const inherited = all.filter((each) => !isResource(each.slice(0, -name.length - 1)));
  return settingOf(run, [`${resource}.${name}`, ...inherited]);
}

/** Returns the place of a resource in the user's files, as far as its settings show it. */
function placeOf({ twin }: Run, resource: string): string | undefined {
  const [first] = Object.entries(twin?.lines ?? {})
    .flatMap(([name, place]) => (name.startsWith(`${resource}.`) ? place : []))
    .sort((a, b) => a.line - b.line);
  return first && `${resource} (${first.file}:${first.line})`;
}

/** Tells of a start, stop, promotion or demotion that was slow, failed or never ended. */
const action: Teller = (begun, run) => {
  const { node, subject, atMs, kind, action = kind === 'resource-starting' ? 'start' : 'stop' } = begun;
  const isStop = kind === 'resource-stopping';
  const downMs = downAfter(run, node, atMs);
  const end = [endOf(begun, run)].find((each) => each !== undefined && each.atMs <= downMs);
  const endMs = end?.atMs ?? Math.min(downMs, run.events.at(-1)?.atMs ?? atMs);
  const [isFailed, isSlow] = [end !== undefined && hasFailed(end), endMs - atMs >= longMs];
  if (!isFailed && !isSlow) return [];
  // The last script of heartbeat has no visible end, but its effect has.
  const server = serverAt(run, node, endMs);
  if (!isFailed && 'deadtime' in run.settings && server && (isStop ? !isPrimary(server) : server.serves))
    return [];

  const what = `the ${action.replace(/ote$/, 'otion')} of ${subject} on ${node}`;
  const quotes = quotesOf(run, node, [atMs, endMs + 100], { resource: subject });
  const [first] = quotes.filter(
    (each) => isOf(subject, each.program, each.text) && (isSlow || each.isTrouble),
  );
  const reason = first === undefined ? '' : ` (“${first.text}”)`;
  const start = { text: `${node} begins to ${action} ${subject}`, quotes, setting: placeOf(run, subject) };
  if (!isFailed) {
    const took = end === undefined ? 'does not end' : `takes ${((endMs - atMs) / 1000).toFixed(1)} s`;
    const waits = [{ fromMs: atMs, toMs: end ? endMs : downMs, because: `${what} ${took}${reason}` }];
    const weight = endMs - atMs >= verySlowMs || end === undefined ? 'trouble' : 'step';
    return [
      { ...start, weight, waits },
      ...(end ? [{ atMs: endMs, text: `${what} ends`, weight: 'step' as const }] : []),
    ];
  }
  const text = `${what} ${end?.timedOut === true ? 'times out' : 'fails'}`;
  const because = text + reason;
  // Pacemaker starts nothing until the server that cannot stop is fenced.
  const fenced = after(
    run,
    { atMs: endMs },
    ({ kind: next, subject: who }) => next === 'fence-confirmed' && who === node,
  );
  const waits: Wait[] = [
    { fromMs: atMs, toMs: endMs, because, phase: isStop ? 'failed-stop' : 'failed-start' },
    isStop && fenced !== undefined && fenced.atMs <= restartedMs(subject, begun, run)
      ? { fromMs: endMs, toMs: fenced.atMs, because, phase: 'fence' }
      : { fromMs: endMs, toMs: restartedMs(subject, begun, run, isStop ? undefined : action), because },
  ];
  const setting = end?.timedOut === true ? limitOf(run, subject, action, end.ms) : undefined;
  const failure = { atMs: endMs, text, weight: isStop ? 'serious' : 'trouble', waits } as const;
  return isSlow
    ? [
        { ...start, weight: 'step' },
        { ...failure, setting },
      ]
    : [{ ...failure, quotes, setting: setting ?? start.setting }];
};

/** Tells when Pacemaker first notices a failed resource. The scheduler repeats the line with each decision. */
const monitor: Teller = (event, run) => {
  const { resource = '', server = '', timedOut, ms = 0, atMs, text: line } = event;
  if (before(run, event, ({ text }) => text === line) !== undefined) return [];
  const text =
    timedOut === true
      ? `the monitor of ${resource} on ${server} times out`
      : `the resource ${resource} has failed on ${server}, which only its next monitor finds`;
  const intervals = Object.keys(run.settings).filter(
    (name) => name.startsWith(`${resource}.monitor`) && name.endsWith('.interval'),
  );
  const setting = timedOut === true ? limitOf(run, resource, 'monitor', ms) : settingOf(run, intervals);
  // Until Pacemaker reacts to anything else, clients wait for the monitor.
  const reaction = before(run, event, ({ kind }) =>
    /^(?:resource-|token-lost|peer-dead|fence|replication-lost)/.test(kind),
  );
  const isTrigger = ({ kind }: TimelineEvent): boolean => kind === 'fault-injected' || kind === 'order';
  const sinceMs = before(run, event, isTrigger)?.atMs ?? 0;
  const isFirst = reaction === undefined || reaction.atMs < sinceMs;
  const quotes = quotesOf(run, server, [Math.max(sinceMs, atMs - 60_000 - ms), atMs], { resource });
  const waits: Wait[] = isFirst ? [{ fromMs: sinceMs, toMs: atMs, because: text, phase: 'monitor' }] : [];
  const again = after(
    run,
    event,
    ({ kind, subject }) => kind === 'resource-starting' && subject === resource,
  );
  const restart = {
    atMs: again?.atMs ?? 0,
    text: `Pacemaker restarts ${resource} on the same server`,
    weight: 'step',
  } as const;
  const isInPlace =
    again?.node === server &&
    serverAt(run, server, again.atMs)?.failed === false &&
    !before(run, again, (each) => each.kind === 'fenced' && each.atMs > atMs);
  return [
    { text, weight: 'trouble', setting, quotes, stopsService: true, waits },
    ...(isInPlace ? [{ ...restart, setting: metaOf(run, resource, 'migration-threshold') }] : []),
  ];
};

/** Tells that Pacemaker keeps a resource off a server, until an operator or failure-timeout clears its failures. */
const barred: Teller = (event, run) => {
  const { resource = '', server = '' } = event;
  const failure = before(run, event, (each) =>
    each.shows === 'monitor-failed'
      ? each.server === server
      : each.kind === 'resource-failed' && each.node === server,
  );
  if (failure === undefined || failure.action === 'stop' || failure.action === 'demote') return [];
  const isSame = (each: TimelineEvent): boolean => each.shows === 'barred' && each.server === server;
  if (before(run, event, (each) => isSame(each) && each.resource === resource) !== undefined) return [];
  const setting =
    failure.action === 'start'
      ? settingOf(run, ['property.start-failure-is-fatal'], 'true')
      : metaOf(run, resource, 'migration-threshold');
  const text = `Pacemaker bans ${resource} from ${server} after its failure`;
  const waits = [{ fromMs: event.atMs, toMs: restartedMs(resource, event, run), because: text }];
  return [{ text, weight: 'trouble', setting, waits }];
};

/** Tells of the first error of a file system. Its replica has the same errors. */
const fileSystem: Teller = (event, run) => {
  const { node, resource = '', atMs, shows } = event;
  if (before(run, event, (each) => each.shows === shows) !== undefined) return [];
  const stopped = after(run, { atMs: atMs - 1000 }, (each) => each.shows === 'fs-stopped');
  if (shows === 'fs-errors' && (stopped?.atMs ?? Infinity) < atMs + 1000) return [];
  const quotes = quotesOf(run, node, [atMs - 1000, atMs + 1000], { program: /^(?:EXT4|XFS)/ });
  if (shows === 'fs-errors')
    return [{ text: `the file system on ${resource} of ${node} has errors`, weight: 'serious', quotes }];
  const text = `the file system on ${resource} of ${node} refuses writes after an error`;
  const isOver = ({ kind }: TimelineEvent): boolean => kind === 'unmounted' || kind === 'mounted';
  const toMs = after(run, event, isOver)?.atMs ?? Infinity;
  const noticed = after(run, event, (each) => each.shows === 'monitor-failed')?.atMs ?? Infinity;
  const setting =
    'token' in run.settings && noticed > toMs
      ? 'a monitor only tests writes with OCF_CHECK_LEVEL=20'
      : undefined;
  return [{ text, weight: 'serious', setting, quotes, waits: [{ fromMs: atMs, toMs, because: text }] }];
};

/** What resources and their agents did, by the kind of an event or by what it shows. */
export const ofResources: Record<string, Teller> = {
  'resource-starting': action,
  'resource-stopping': action,
  'monitor-failed': monitor,
  barred,
  'failure-expired': ({ resource = '', server = '' }, run) => [
    {
      text: `the failure of ${resource} on ${server} expires`,
      weight: 'step',
      setting: metaOf(run, resource, 'failure-timeout'),
    },
  ],
  'takeover-failed': ({ node }) => [{ text: `${node} gives up its takeover`, weight: 'trouble' }],
  'fs-errors': fileSystem,
  'fs-stopped': fileSystem,
};
