import { isAboutResource, isLogFile, reasonOf, templateOf, type Quote } from '../../software/log-lines.ts';
import { reportsTrouble } from '../../software/trouble.ts';
import { isPrimary } from '../../results/state/cluster-state.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { after, between, type Pattern } from './events.ts';
import { quotesOf } from './quotes.ts';
import type { Run } from './run.ts';
import { nextDownMs, serverAt, type Span } from './states.ts';

/** A start, stop, promotion or demotion of a resource. */
export interface Action extends Span {
  operation: string;
  isStop: boolean;
  resource: string;
  server: string;
  begun: TimelineEvent;
  /** Undefined if the action was still running when its server went down, or when the run ended. */
  end: TimelineEvent | undefined;
  hasFailed: boolean;
}

const cache = new WeakMap<object, Action[]>();

/** Returns the actions of the cluster manager in the order in which they began. */
export function actionsOf(run: Run): Action[] {
  const begun = (): TimelineEvent[] =>
    between(run, 0, Infinity, { kind: ['resource-starting', 'resource-stopping'] });
  return cache.getOrInsertComputed(run.events, () =>
    begun().flatMap((event) => actionBegunBy(event, run) ?? []),
  );
}

function actionBegunBy(begun: TimelineEvent, run: Run): Action | undefined {
  const { node: server = '', subject: resource = '', atMs, kind } = begun;
  const isStop = kind === 'resource-stopping';
  const downMs = nextDownMs(run, server, atMs);
  const next = after(run, atMs, ...endsOf(begun, run));
  const end = next !== undefined && next.atMs <= downMs ? next : undefined;
  const hasFailed = end?.kind === 'resource-failed' || end?.shows === 'script-failed';
  const toMs = end?.atMs ?? Math.min(downMs, run.events.at(-1)?.atMs ?? atMs);
  const operation = begun.action ?? (isStop ? 'stop' : 'start');
  const action = { fromMs: atMs, toMs, operation, isStop, resource, server, begun, end, hasFailed };
  return isLastScript(action, run) ? { ...action, toMs: atMs, end: begun } : action;
}

/** If the manager does not log the end of each action, its next step is taken as the end. */
function endsOf({ node, subject }: TimelineEvent, { manager }: Run): Pattern[] {
  if (manager.logsOfResources !== 'begin')
    return [{ node, subject, kind: ['resource-started', 'resource-stopped', 'resource-failed'] }];
  return [
    { node, resource: subject, shows: ['script-failed', 'script-succeeded'] },
    { kind: 'takeover-begun' },
    (each) => each.node === node && /^(?:resource-|takeover-|release-|serving)/.test(each.kind),
  ];
}

/** No step follows the last script of such a manager. If that script has had its effect, its length is not known. */
function isLastScript({ server, toMs, isStop, begun, end, hasFailed }: Action, run: Run): boolean {
  const state = serverAt(run, server, toMs);
  const isEndKnown = hasFailed || end?.kind === begun.kind || end?.shows === 'script-succeeded';
  if (run.manager.logsOfResources !== 'begin' || isEndKnown || state === undefined) return false;
  return isStop ? !isPrimary(state) : state.serves;
}

/** Returns when the next successful start of a resource began, on any server; Infinity if there was none. */
export function restartedMs(run: Run, resource: string, sinceMs: number, operation?: string): number {
  const restart = actionsOf(run).find(
    (each) =>
      each.fromMs > sinceMs &&
      each.resource === resource &&
      !each.isStop &&
      !each.hasFailed &&
      each.operation === (operation ?? each.operation),
  );
  return restart?.fromMs ?? Infinity;
}

/** Returns e.g. `the promotion of disk on nfs01`. */
export function actionInWords({ operation, resource, server }: Action): string {
  return `the ${operation.replace(/ote$/, 'otion')} of ${resource} on ${server}`;
}

/**
 * Returns what was logged during an action. For a success, the last second is left out, because the final
 * message explains nothing.
 */
export function quotesOfAction(action: Action, run: Run): Quote[] {
  const { fromMs, toMs, server, resource, hasFailed } = action;
  const overcome = overcomeProblemsOf(action, run);
  const all = quotesOf(run, { fromMs, toMs: toMs + 100 }, { server, resource, without: overcome });
  if (hasFailed || all.some(({ isTrouble }) => isTrouble)) return all;
  const early = quotesOf(run, { fromMs, toMs: toMs - 1000 }, { server, resource });
  return early.length === 0 ? all : early;
}

/**
 * Returns the problems that an agent logged once, and then continued with its next step. They are not what it
 * was waiting for when it timed out.
 */
function overcomeProblemsOf(action: Action, run: Run): TimelineEvent[] {
  if (action.end?.timedOut !== true) return [];
  const ofAgent = ownLinesOf(action, run).filter((line) => !isLogFile(reasonOf(line).program));
  const kinds = [...Map.groupBy(ofAgent, ({ text }) => templateOf(text)).values()];
  const lastStep = kinds.findLastIndex(([first]) => !reportsTrouble(first));
  return kinds.filter((same, n) => n < lastStep && same.length === 1 && reportsTrouble(same[0])).flat();
}

/** Returns the lines that a resource's agent or program logged during an action. */
export function ownLinesOf({ fromMs, toMs, server, resource }: Action, run: Run): TimelineEvent[] {
  return between(run, fromMs, toMs, { kind: 'log', node: server }).filter((line) => {
    const { program, text } = reasonOf(line);
    return isLogFile(program) || isAboutResource(resource, program, text);
  });
}

/**
 * Returns what a resource's program or agent gave as the reason. A line that an agent repeats usually says what
 * it is waiting for.
 */
export function reasonAmong(quotes: readonly Quote[], resource: string): string | undefined {
  const own = quotes.filter(
    ({ program, text, isExitReason }) => isExitReason === true || isAboutResource(resource, program, text),
  );
  const [first] = quotes;
  if (first?.isTrouble === true && isLogFile(first.program)) return first.text;
  return (own.find(({ times }) => times > 2) ?? own[0])?.text;
}
