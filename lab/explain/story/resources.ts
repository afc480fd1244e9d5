import { inSeconds } from '../../results/figures.ts';
import { reasonOf } from '../../software/log-lines.ts';
import { actionInWords, actionsOf, quotesOfAction, type Action } from '../evidence/actions.ts';
import { before, longWaitMs, managerActivity, nextMs } from '../evidence/events.ts';
import { holdersClause } from '../evidence/holders.ts';
import { around, quotesOf } from '../evidence/quotes.ts';
import type { Run } from '../evidence/run.ts';
import { settingOf } from '../evidence/settings.ts';
import { lengthOf } from '../evidence/states.ts';
import type { Describer, Describers, StoryLine } from './story-line.ts';

/** Tells each start, stop, promotion or demotion that was slow, failed or never ended. */
export function actionLines(run: Run): StoryLine[] {
  return actionsOf(run).flatMap((action) => [
    ...(lengthOf(action) >= longWaitMs ? [beginning(action)] : []),
    ...(ending(action, run) ?? []),
  ]);
}

function beginning({ fromMs, begun, server, operation, resource, end }: Action): StoryLine {
  const text = `${server} begins to ${operation} ${resource}${end === undefined ? ', which does not end' : ''}`;
  return { atMs: fromMs, event: begun, text, category: end === undefined ? 'trouble' : 'step', resource };
}

function ending(action: Action, run: Run): [StoryLine] | undefined {
  const { toMs: atMs, end: event, resource, hasFailed, isStop } = action;
  if (hasFailed) {
    const text = `${actionInWords(action)} ${event?.timedOut === true ? 'times out' : 'fails'}${holdersClause(action, run)}`;
    return [
      {
        atMs,
        event,
        text,
        category: isStop ? 'serious' : 'trouble',
        resource,
        quotes: quotesOfAction(action, run),
      },
    ];
  }
  if (event === undefined || lengthOf(action) < longWaitMs) return undefined;
  return [
    { atMs, text: `${actionInWords(action)} ends after ${inSeconds(lengthOf(action))}`, category: 'step' },
  ];
}

/**
 * A server reports each failed monitor once. The scheduler repeats it with each decision, and is only told if
 * that report is missing.
 */
const monitorFailed: Describer = ({ resource = '', server = '', shows, text, atMs }, run) => {
  const decision = { shows: 'monitor-failed', resource, server } as const;
  const isTold =
    shows === 'monitor-result'
      ? nextMs(run, atMs - 1, decision) === Infinity
      : before(run, atMs, { shows: 'monitor-result', resource, server }, { text }) !== undefined;
  if (isTold) return undefined;
  const isTimeout = nextMs(run, atMs - 1, { resource, server, timedOut: true }) < atMs + longWaitMs;
  const what = isTimeout
    ? `the monitor of ${resource} on ${server} times out`
    : `the resource ${resource} has failed on ${server}`;
  const quotes = quotesOf(run, around(atMs, 1000, 100), { server, resource }).filter(
    ({ isTrouble }) => isTrouble,
  );
  return { text: what, category: 'trouble', resource, quotes };
};

/** Pacemaker repeats this with each decision. After a failed stop, the server is fenced instead. */
const barred: Describer = ({ resource = '', server = '', atMs, shows }, run) => {
  const failure = before(
    run,
    atMs,
    { shows: 'monitor-failed', server },
    { kind: 'resource-failed', node: server },
  );
  const isRepeated = before(run, atMs, { shows, server, resource }) !== undefined;
  if (failure === undefined || failure.action === 'stop' || failure.action === 'demote' || isRepeated)
    return undefined;
  return { text: `Pacemaker bans ${resource} from ${server} after its failure`, category: 'trouble' };
};

/** Resources clear their attributes when they stop, so a change right after an action is not told. */
const attributeChanged: Describer = ({ atMs, resource = '', server = '', value = '' }, run) => {
  if ((before(run, atMs, managerActivity)?.atMs ?? -Infinity) > atMs - 1000) return undefined;
  const isBad = /^(?:0$|red|yellow|-)/.test(value);
  return {
    text: `the attribute ${resource} of ${server} becomes ${value}`,
    category: isBad ? 'trouble' : 'step',
  };
};

export const resourceDescribers: Describers = {
  'monitor-result': monitorFailed,
  'monitor-failed': monitorFailed,
  barred,
  'attribute-changed': attributeChanged,
  'probe-failed': ({ resource = '', ...event }) => ({
    text: `the probe of ${resource} on ${event.node} fails`,
    category: 'step',
    quotes: [reasonOf(event)],
    resource,
  }),
  unmanaged: ({ atMs, shows, resource }, run) =>
    before(run, atMs, managerActivity, { shows })?.shows === shows
      ? undefined
      : { text: `Pacemaker leaves ${resource} unmanaged`, category: 'step', isNeeded: true },
  'transition-failed': () => ({ text: 'Pacemaker cannot carry out its plan', category: 'trouble' }),
  'joins-in-standby': ({ node }) => ({
    text: `${node} joins in standby mode`,
    category: 'step',
    setting: 'PCMK_node_start_state',
  }),
  'failure-expired': ({ resource = '', server = '' }, run) => ({
    text: `the failure of ${resource} on ${server} expires`,
    category: 'step',
    setting: settingOf(run, [`${resource}.failure-timeout`, 'rsc_defaults.failure-timeout']),
  }),
};
