import { reasonOf } from '../../../software/log-lines.ts';
import { before, longWaitMs, managerActivity, nextMs } from '../../evidence/events.ts';
import { around, quotesOf } from '../../evidence/quotes.ts';
import { settingOf } from '../../evidence/settings.ts';
import type { Describer, Describers } from '../../story/story-line.ts';
import { stoppedItself } from '../../story/servers.ts';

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

export const pacemakerDescribers: Describers = {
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
  'fencing-given-up': ({ server }) => ({ text: `Pacemaker gives up fencing ${server}`, category: 'trouble' }),
  'heard-of-own-fencing': stoppedItself((node) => `Pacemaker on ${node} hears of its own fencing, and exits`),
  'incompatible-with-dc': (event) => ({
    text: `Pacemaker on ${event.node} cannot rejoin and exits, because its version is incompatible with the DC's`,
    category: 'serious',
    quotes: [reasonOf(event)],
  }),
};
